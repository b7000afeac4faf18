// A replicated database: the role, timeline and lag of each instance, and what a failure would cost now.
import { html } from '../vendor/lit-html.js';
import { actionButton } from './command.js';
import { badge, table } from './widgets.js';

const KIB = 1024;
const ROLES = {
  primary: ['run', 'primary'], replica: ['rest', 'replica'], catching_up: ['motion', 'catching up'],
  copying: ['motion', 'copying'], rewinding: ['motion', 'rewinding'], creating: ['motion', 'creating'],
  waiting: ['motion', 'waiting'],
};

function size(text) {
  const bytes = Number(text);
  if (!bytes) return text === undefined ? '' : '0';
  return bytes < KIB * KIB ? `${Math.round(bytes / KIB)} KiB` : `${(bytes / KIB / KIB).toFixed(1)} MiB`;
}

// The resources of instances whose role is in the group, or that are in it themselves.
function databasesOf(group, groups) {
  const holds = (name) => group.resources.some((resource) => resource.name === name);
  return groups.flatMap((other) => other.resources).filter(({ name, nodes }) =>
    nodes.some(({ values }) => values?.elected_by && (holds(name) || holds(values.elected_by))));
}

function risk(primary) {
  if (!primary) return 'There is no primary now.';
  const loss = size(primary.values.loss_bytes);
  const failed = `If ${primary.node} failed now,`;
  if (primary.values.protected !== 'yes') return `${failed} the database would wait for it.`;
  return `${failed} a replica would take over, and ${loss === '0' ? 'nothing' : `about ${loss}`} would be lost.`;
}

function row(name, { node, message, values = {} }) {
  const label = `Make ${node} the primary`;
  const argv = ['cluster', 'database', 'switch', '-n', node, name];
  return [
    html`<b>${node}</b>`, badge(ROLES[values.role] ?? ['down', 'offline']), values.timeline ?? '',
    size(values.lag_bytes), `${message}${values.copied_percent ? `: ${values.copied_percent} %` : ''}`,
    values.role === 'replica' ? actionButton(label, { title: label, argv }) : '',
  ];
}

export const replicas = (group, groups) => databasesOf(group, groups).map(({ name, nodes }) => html`
  <section class="reasons replicas">
    <h2>Database ${name}</h2>
    <p class="lead">${risk(nodes.find(({ values }) => values?.role === 'primary'))}</p>
    ${table(['Node', 'Role', 'Timeline', 'Lag', 'Status', 'Action'], nodes.map((on) => row(name, on)))}
  </section>`);
