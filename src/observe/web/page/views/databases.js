// Databases: which node is the primary, how far behind are the replicas, and what would a failure cost now?
import { html } from '../vendor/lit-html.js';
import { count, fewNames, size } from '../core/words.js';
import { arcs } from '../parts/arcs.js';
import { actionButton } from '../parts/command.js';
import { backups } from '../parts/database_backups.js';
import { databaseFacts, logLink, serverLog } from '../parts/database_details.js';
import { operationNotice } from '../parts/database_operation.js';
import { databaseSlots } from '../parts/database_slots.js';
import { upgradeNotice } from '../parts/database_upgrade.js';
import { commandForm, eachLine, option } from '../parts/form.js';
import { forecastOf, isDatabase, primaryOf, risk, roleLook, switchButton } from '../parts/replicas.js';
import { badge, section } from '../parts/widgets.js';

function headline(databases) {
  const names = (test) => fewNames(databases.filter(test).map(({ name }) => name), 'database');
  const down = names((database) => !primaryOf(database));
  const alone = names((database) => !['safe', 'loses'].includes(forecastOf(database).code));
  if (down) return html`<h1 class="down">No primary for ${down}</h1>`;
  if (alone) return html`<h1 class="risk">A takeover is not assured for ${alone}</h1>`;
  return html`<h1>${databases.length ? `${count(databases.length, 'database')}, and a replica can take over` : 'No databases yet'}</h1>`;
}

function recopyButton(name, { node, values }) {
  const label = `Copy ${node} anew`;
  const argv = ['cluster', 'database', 'recopy', '-n', node, name];
  return values?.role && values.role !== 'primary' ? actionButton(label, { title: label, argv, role: 'admin' }) : '';
}

// An arc leads from the primary to each replica that follows it.
function picture({ name, nodes }) {
  const columnOf = (node) => nodes.findIndex((on) => on.node === node);
  const streams = nodes.map(({ values = {} }, to) => ({ from: columnOf(values.upstream), to, kind: values.role === 'replica' ? 'up' : 'idle' }));
  const column = (on) => {
    const { timeline, lag_bytes: lag, copied_percent: copied } = on.values ?? {};
    return html`
      <li class="column ${roleLook(on)[0]}">
        <h3>${on.node}</h3>
        ${badge(roleLook(on))}
        <small>${[timeline && `timeline ${timeline}`, lag && `lag ${size(lag)}`, copied && `${copied} % copied`].filter(Boolean).join(' · ')}</small>
        <small>${on.message}</small>
        <p>${logLink(name, on.node)}</p>
        <p>${switchButton(name, on)}</p>
        <p>${recopyButton(name, on)}</p>
      </li>`;
  };
  const edges = streams.filter(({ from, to }) => from >= 0 && from !== to);
  return html`<div class="graph"><div>${arcs(nodes.length, edges)}<ul class="columns">${nodes.map(column)}</ul></div></div>`;
}

// A dialog shows the dry run, and its button is the answer to the question of the command.
function peerButtons({ name, nodes }) {
  const has = (value) => nodes.some(({ values }) => values?.[value]);
  const button = (label, ...words) => actionButton(label, { title: `${label}: ${name}`, argv: ['cluster', 'database', ...words, name], role: 'admin' });
  if (has('peer')) return button('Promote', 'promote', '--yes');
  return has('follower') ? button('Hand over to the peer', 'handover') : '';
}

function database(resource, { status, explain }, route) {
  const { name, nodes } = resource;
  const role = nodes.find(({ values }) => values?.elected_by)?.values.elected_by;
  const group = status.groups.find(({ resources }) => resources.some((other) => other.name === role));
  const waits = primaryOf(resource) ? [] : explain[group?.name]?.waits ?? [];
  const logged = route.name === name && nodes.find(({ node }) => node === route.params.log);
  const button = (label, verb) => actionButton(label, { title: `${label}: ${name}`, argv: ['cluster', 'database', verb, name], role: 'admin' });
  return section(
    `Database ${name}`,
    html`
      <div class="row apart">
        <p class="lead">${risk(resource)}</p>
        <div class="row">${peerButtons(resource)}${button('Compare the copies', 'compare')}${button('Restart', 'restart')}${button('Remove', 'remove')}</div>
      </div>
      ${waits.map(({ what, cure }) => html`<p><b>Waits:</b> ${what}<br><span class="dim">Cure: ${cure}</span></p>`)}`,
    operationNotice(name, status),
    upgradeNotice(resource),
    databaseFacts(name),
    backups(resource),
    picture(resource),
    databaseSlots(resource),
    logged ? serverLog(name, logged.node) : '',
  );
}

const wizard = (isOpen) => commandForm({
  id: 'database',
  title: 'Make a database',
  isOpen,
  fields: [
    { name: 'name', label: 'Name', required: true },
    { name: 'kind', label: 'Server', choices: ['postgresql', 'mariadb'], help: 'It must be installed on each node.' },
    { name: 'address', label: 'Address for writers', help: 'A host name. It moves with the primary. None: clients name all nodes.' },
    { name: 'readers', label: 'Address for readers', help: 'A host name. Its clients go to the replicas.' },
    { name: 'health', label: 'Port for health checks', help: 'For a load balancer, such as 8008.' },
    { name: 'durability', label: 'Commits wait for a replica', choices: ['AUTO', 'WHILE_POSSIBLE', 'ALWAYS', 'ASYNC'],
      help: 'AUTO: always with three or more nodes. ASYNC: they do not wait.' },
    { name: 'nodes', label: 'Nodes', help: 'In order of preference, with commas. None: all nodes.' },
    { name: 'settings', label: 'Settings', lines: 2, help: 'One NAME=VALUE on each line.' },
  ],
  argv: ({ name, kind, address, readers, health, durability, nodes, settings }) => [
    'cluster', 'database', 'create', '-t', kind, ...option('--address', address), ...option('--readers', readers), ...option('-n', nodes),
    ...option('--health-port', health), ...(durability === 'AUTO' ? [] : ['-p', `Durability=${durability}`]),
    ...eachLine('-s', settings), name || 'NAME',
  ],
});

export default function databasesView(state, route) {
  const databases = state.status.groups.flatMap((group) => group.resources).filter(isDatabase);
  return html`${headline(databases)}${databases.map((resource) => database(resource, state, route))}${wizard(!databases.length)}`;
}
