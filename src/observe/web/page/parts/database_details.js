// How clients reach a database, how it is set up, and the log of each of its servers.
import { html } from '../vendor/lit-html.js';
import { cached, run, runJson } from '../core/api.js';
import { allResources, isAddress, listOf, valueOf } from '../core/config.js';
import { hasRole, link, store, update } from '../core/store.js';
import { roleNote } from './command.js';
import { loaded, output, table } from './widgets.js';

const LOG_LINES = '200';
const DURABILITIES = {
  ALWAYS: 'Commits always wait for a replica.',
  WHILE_POSSIBLE: 'Commits wait for a replica while there is one.',
  ASYNC: 'Commits wait for no replica.',
};

// "name=value;name=value", where a backslash protects the next character.
const settingsOf = (text) => (text.match(/(\\.|[^;\\])+/gs) ?? []).map((item) => item.replace(/\\(.)/gs, '$1').trim());

function connectionStrings(name) {
  const answer = cached(`connect ${name}`, store.state.last_commit, () => runJson('cluster', 'database', 'status', name));
  const row = (one) => [one.for, one.client, html`<code>${one.string}</code>`];
  return loaded(answer, ([{ connect = [] }]) => table(['For', 'Client', 'Connection string'], connect.map(row), 'There is none.'));
}

function facts(name, resources) {
  const named = (wanted) => resources.find((resource) => resource.name === wanted);
  const instances = named(name);
  if (!instances) return '';
  const hosts = (addresses) => addresses.flatMap((address) => listOf(address, 'HostnameList')).join(', ') || 'none';
  const roleGroup = named(valueOf(instances, 'Role'))?.group;
  const durability = valueOf(instances, 'Durability');
  const settings = settingsOf(valueOf(instances, 'Settings'));
  const writers = resources.filter((resource) => resource.group === roleGroup && isAddress(resource));
  return [table(['Address for writers', 'Address for readers', 'Port', 'Durability', 'Settings'], [[
    hosts(writers),
    hosts(listOf(instances, 'Network_resources_used').map(named).filter(Boolean)),
    valueOf(instances, 'Port_list').split('/')[0],
    html`<div>${durability}<br><span class="dim">${DURABILITIES[durability]}</span></div>`,
    settings.length ? html`<div>${settings.map((setting) => html`<code>${setting}</code><br>`)}</div>` : 'none',
  ]]), writers.length ? '' : connectionStrings(name)];
}

export const databaseFacts = (name) => loaded(allResources(), (resources) => facts(name, resources));

export const logLink = (name, node) => html`<a href=${link('databases', name, { log: node })}>Log of ${node}</a>`;

async function readLog(name, node) {
  const { ok, text } = await run(['cluster', 'database', 'log', '--deadline', '20', '--lines', LOG_LINES, '-n', node, name]);
  if (!ok) throw new Error(text);
  return text;
}

// It is read only on request, because each reading is a request to the whole cluster.
export function serverLog(name, node) {
  if (!hasRole('admin')) return html`<h3>Log of the server on ${node}</h3><p class="dim">${roleNote('admin')}</p>`;
  const answer = cached(`log ${name} ${node}`, 'once', () => readLog(name, node));
  return html`
    <div class="row apart">
      <h3>Log of the server on ${node}</h3>
      <button @click=${() => update(answer, { version: null })}>Refresh</button>
    </div>
    <div class="server-log">${loaded(answer, (text) => output(text || 'The log is empty.'))}</div>`;
}
