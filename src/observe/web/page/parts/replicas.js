// A replicated database: the role, timeline and lag of each instance, and what a failure would cost now.
import { html } from '../vendor/lit-html.js';
import { store } from '../core/store.js';
import { size } from '../core/words.js';
import { actionButton } from './command.js';
import { badge, table } from './widgets.js';

const ROLES = {
  primary: ['run', 'primary'], replica: ['rest', 'replica'], catching_up: ['motion', 'catching up'],
  copying: ['motion', 'copying'], rewinding: ['motion', 'rewinding'], creating: ['motion', 'creating'],
  waiting: ['motion', 'waiting'],
};

export const isDatabase = ({ type }) => /^PARHELION\.\w+_replica\b/.test(type);
export const roleLook = ({ values }) => ROLES[values?.role] ?? ['down', 'offline'];
export const primaryOf = ({ nodes }) => nodes.find(({ values }) => values?.role === 'primary');

// The resources of instances whose role is in the group, or that are in it themselves.
function databasesOf(group, groups) {
  const holds = (name) => group.resources.some((resource) => resource.name === name);
  return groups.flatMap((other) => other.resources).filter(({ name, nodes }) =>
    nodes.some(({ values }) => values?.elected_by && (holds(name) || holds(values.elected_by))));
}

export function risk(database) {
  const primary = primaryOf(database);
  if (!primary) return 'There is no primary now.';
  const loss = Number(primary.values.loss_bytes);
  const failed = `If ${primary.node} failed now,`;
  const hasRole = ({ resources }) => resources.some(({ name }) => name === primary.values.elected_by);
  const group = store.state.status.groups.find(hasRole);
  if (group?.suspended) return `${failed} no replica would take over, because ${group.name} is suspended.`;
  if (primary.values.protected !== 'yes') return `${failed} the database would wait for it.`;
  return `${failed} a replica would take over, and ${loss ? `about ${size(loss)}` : 'nothing'} would be lost.`;
}

export function switchButton(name, { node, values }) {
  const label = `Make ${node} the primary`;
  return values?.role === 'replica' ? actionButton(label, { title: label, argv: ['cluster', 'database', 'switch', '-n', node, name] }) : '';
}

function row(name, on) {
  const { timeline = '', lag_bytes: lag, copied_percent: copied } = on.values ?? {};
  return [html`<b>${on.node}</b>`, badge(roleLook(on)), timeline, size(lag), `${on.message}${copied ? `: ${copied} %` : ''}`, switchButton(name, on)];
}

export const replicas = (group, groups) => databasesOf(group, groups).map((database) => html`
  <section class="reasons replicas">
    <h2>Database ${database.name}</h2>
    <p class="lead">${risk(database)}</p>
    ${table(['Node', 'Role', 'Timeline', 'Lag', 'Status', 'Action'], database.nodes.map((on) => row(database.name, on)))}
  </section>`);
