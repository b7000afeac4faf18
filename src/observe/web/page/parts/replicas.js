// A replicated database: the role, timeline and lag of each instance, and what a failure would cost now.
import { html } from '../vendor/lit-html.js';
import { store } from '../core/store.js';
import { size } from '../core/words.js';
import { actionButton } from './command.js';
import { badge, table } from './widgets.js';

const ROLES = {
  primary: ['run', 'primary'], replica: ['rest', 'replica'], catching_up: ['motion', 'catching up'],
  copying: ['motion', 'copying'], rewinding: ['motion', 'rewinding'], creating: ['motion', 'creating'],
  upgrading: ['motion', 'upgrading'], waiting: ['motion', 'waiting'], standby_leader: ['run', 'standby leader'],
};

export const isDatabase = ({ type }) => /^PARHELION\.\w+_replica\b/.test(type);
export const roleLook = ({ values }) => ROLES[values?.role] ?? ['down', 'offline'];
export const primaryOf = ({ nodes }) => nodes.find(({ values }) => values?.role === 'primary' || values?.peer);

// The resources of instances whose role is in the group, or that are in it themselves.
function databasesOf(group, groups) {
  const holds = (name) => group.resources.some((resource) => resource.name === name);
  return groups.flatMap((other) => other.resources).filter(({ name, nodes }) =>
    nodes.some(({ values }) => values?.elected_by && (holds(name) || holds(values.elected_by))));
}

const NO_FORECAST = { code: 'unknown', text: 'There is no forecast now.' };
export const forecastOf = ({ name }) => store.state.databases?.[name] ?? NO_FORECAST;
export const risk = (database) => [forecastOf(database).text, forecastOf(database).exposure].filter(Boolean).join(' ');

export function lagText({ lag_bytes: bytes, lag_seconds: seconds } = {}) {
  return Number(seconds) ? `${Number(bytes) ? `${size(bytes)}, ` : ''}${seconds} s` : size(bytes);
}

export function switchButton(name, { node, values }) {
  const label = `Make ${node} the primary`;
  return values?.role === 'replica' ? actionButton(label, { title: label, argv: ['cluster', 'database', 'switch', '-n', node, name] }) : '';
}

function row(name, on) {
  const { timeline = '', copied_percent: copied } = on.values ?? {};
  return [html`<b>${on.node}</b>`, badge(roleLook(on)), timeline, lagText(on.values), `${on.message}${copied ? `: ${copied} %` : ''}`, switchButton(name, on)];
}

export const replicas = (group, groups) => databasesOf(group, groups).map((database) => html`
  <section class="reasons replicas">
    <h2>Database ${database.name}</h2>
    <p class="lead">${risk(database)}</p>
    ${table(['Node', 'Role', 'Timeline', 'Lag', 'Status', 'Action'], database.nodes.map((on) => row(database.name, on)))}
  </section>`);
