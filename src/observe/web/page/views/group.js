// Groups: why does a group run here and not there? With its resources, their output and their properties.
import { html } from '../vendor/lit-html.js';
import { cached, get } from '../core/api.js';
import { goTo, peers } from '../core/connection.js';
import { allGroups, groupLook, inStartOrder, machineOf, placesOf, resourceLook } from '../core/states.js';
import { hasRole, isLive, link, store, update } from '../core/store.js';
import { clock, list } from '../core/words.js';
import { arcs } from '../parts/arcs.js';
import { actionButton, roleNote } from '../parts/command.js';
import { commandForm, eachLine } from '../parts/form.js';
import { propertyEditor } from '../parts/properties.js';
import { replicas } from '../parts/replicas.js';
import { matching, searchBar } from '../parts/search.js';
import { servicesAndJobs } from '../parts/services.js';
import { badge, loaded, mark, output, table } from '../parts/widgets.js';

const VERDICTS = { here: ['run', 'is here'], next: ['motion', 'goes here'], could: ['rest', 'could take it'], not: ['down', 'may not'] };

const query = (path, version) => cached(path, version, () => get(path));
const commandOf = (group) => (group.isDeviceGroup ? 'cldevicegroup' : 'clresourcegroup');
const chip = (href, isCurrent, label) => html`<a class="chip" href=${href} aria-current=${isCurrent}>${label}</a>`;

function groupActions(group) {
  const button = (label, ...words) => actionButton(label, { title: `${label}: ${group.name}`, argv: [commandOf(group), ...words, group.name] });
  const runs = placesOf(group).length > 0;
  if (group.isDeviceGroup) return runs ? button('Take offline', 'offline') : button('Bring online', 'online');
  return [
    runs ? [button('Restart', 'restart'), button('Take offline', 'offline')] : button('Bring online', 'online', ...(group.managed ? [] : ['-eM'])),
    runs ? button('Remaster', 'remaster') : '',
    group.suspended ? button('Resume recovery', 'resume') : button('Suspend recovery', 'suspend'),
    actionButton('Delete', {
      title: `Stop and delete ${group.name}, with all its resources`,
      argv: ['clresourcegroup', 'delete', '-F', group.name],
      role: 'admin',
      onDone: () => location.assign(link('groups')),
    }),
  ];
}

// Resources of other groups that this one needs stand first.
function graph(group, dependencies, groups) {
  const needed = new Set(Object.values(dependencies).flatMap(Object.keys));
  const foreign = groups.filter((other) => other !== group)
    .flatMap((other) => other.resources.filter(({ name }) => needed.has(name)).map((resource) => ({ ...resource, owner: other.name })));
  const resources = [...foreign, ...inStartOrder(group.resources, dependencies)];
  const needs = (resource) => Object.entries(dependencies[resource.name] ?? {});
  const columnOf = (name) => resources.findIndex((resource) => resource.name === name);
  const edges = resources.flatMap((resource, to) => needs(resource).map(([name, kind]) => ({ from: columnOf(name), to, kind })));

  function column(resource) {
    const look = resourceLook(resource);
    const targets = needs(resource).map(([name, kind]) => (kind === 'strong' ? name : `${name} (${kind})`));
    const messages = new Set(resource.nodes.filter((on) => on.status !== 'OFFLINE').map((on) => on.message));
    return html`
      <li class="column ${look[0]}">
        <h3><a href=${link('groups', resource.owner ?? group.name, { resource: resource.name })}>${resource.name}</a></h3>
        ${badge(look)}
        <small>${resource.type}${resource.owner && `, in ${resource.owner}`}</small>
        <small>${[...messages].join(' ')}</small>
        <small>${targets.length ? `needs ${list(targets)}` : ''}</small>
      </li>`;
  }

  return html`
    <section class="graph">
      <h2>${resources.length ? 'Starts in this order' : 'The group has no resources'}</h2>
      <div>${arcs(resources.length, edges.filter(({ from }) => from >= 0))}<ol class="columns">${resources.map(column)}</ol></div>
    </section>`;
}

function nodeAction(group, { node, verdict }, config) {
  const severalPrimaries = config.properties.Maximum_primaries > 1;
  const button = (label, ...verb) => actionButton(label, { title: `${label}: ${group.name}`, argv: [commandOf(group), ...verb, '-n', node, group.name] });
  const isUnfit = group.findings?.some((finding) => finding.unfit && finding.node === node);
  if (verdict === 'could' && isUnfit && !severalPrimaries) return [button(`Move to ${node}`, 'switch'), button('Move by force', 'switch', '--force')];
  if (verdict === 'could') return severalPrimaries ? button(`Start on ${node}`, 'online') : button(`Move to ${node}`, 'switch');
  return verdict === 'here' && severalPrimaries ? button(`Stop on ${node}`, 'offline') : '';
}

function reasons(group, { nodes, outside }, config) {
  const rows = nodes.map((on) => [html`<b>${on.node}</b>`, badge(VERDICTS[on.verdict]), on.why, config && nodeAction(group, on, config)]);
  return html`
    <section class="reasons">
      <h2>${placesOf(group).length ? 'Why here, and why not there' : 'Why no node runs it'}</h2>
      ${table(['Node', 'Verdict', 'Reason', 'Action'], rows)}
      ${outside.length ? html`<small>Not in the Nodelist: ${list(outside)}.</small>` : ''}
    </section>`;
}

// Each node has only the output that was written there.
function outputText({ node, lines, elsewhere }) {
  const others = peers().filter((peer) => elsewhere.map(machineOf).includes(peer.node));
  return html`
    ${output(lines.join('\n') || `${node} has no output of this resource.`)}
    <p class="row">${others.map((peer) => html`<button @click=${() => goTo(peer)}>See its output on ${peer.node}</button>`)}</p>`;
}

function lastOutput({ name }) {
  if (!hasRole('admin')) return html`<section><h2>Last output of ${name}</h2><p class="dim">${roleNote('admin')}</p></section>`;
  const answer = query(`resources/${name}/output`, store.version);
  return html`
    <section class="last-output stack">
      <div class="row apart">
        <h2>Last output of ${name}${answer.value?.node && ` on ${answer.value.node}`}</h2>
        <button @click=${() => update(answer, { version: null })}>Refresh</button>
      </div>
      ${loaded(answer, outputText)}
    </section>`;
}

function resourceActions({ name, enabled, nodes }) {
  const button = (label, verb, role) => actionButton(label, { title: label, argv: ['clresource', verb, name], role });
  return [
    nodes.some((on) => on.state === 'STOP_FAILED') ? button(`Clear the failed stop of ${name}`, 'clear') : '',
    enabled ? button(`Disable ${name}`, 'disable') : [button(`Enable ${name}`, 'enable'), button(`Delete ${name}`, 'delete', 'admin')],
  ];
}

const newResource = (group, groups) => commandForm({
  id: 'resource',
  title: 'Add a resource',
  fields: [
    { name: 'name', label: 'Name', required: true },
    {
      name: 'type',
      label: 'Resource type',
      required: true,
      suggestions: [...new Set(groups.flatMap((other) => other.resources.map(({ type }) => type)))].sort(),
      help: 'It must be registered.',
    },
    { name: 'lines', label: 'Properties', lines: 2, help: 'One NAME=VALUE on each line.' },
  ],
  argv: ({ name, type, lines }) => ['clresource', 'create', '-g', group.name, '-t', type || 'TYPE', ...eachLine('-p', lines), name || 'NAME'],
});

function properties(group, config, resource) {
  const ofGroup = (reply) => reply.params.map((param) => ({ ...param, value: reply.properties[param.name] }));
  const ofResource = (reply) => [...reply.properties].sort((a, b) => b.extension - a.extension);
  return html`
    <section class="stack">
      <h2>Properties</h2>
      <div class="row apart">
        <nav class="row" aria-label="Properties of">
          ${chip(link('groups', group.name), !resource, 'The group')}
          ${group.resources.map(({ name }) => chip(link('groups', group.name, { resource: name }), name === resource?.name, name))}
        </nav>
        <div class="row">${resource && resourceActions(resource)}</div>
      </div>
      ${resource
        ? loaded(query(`resources/${resource.name}`, store.version), (reply) => propertyEditor('clresource', resource.name, ofResource(reply)))
        : loaded(config, (reply) => propertyEditor('clresourcegroup', group.name, ofGroup(reply)))}
    </section>`;
}

function title(group, [tone, word]) {
  const places = list(placesOf(group));
  if (tone === 'run') return html`<h1>${group.name} ${isLive() ? 'runs' : 'ran'} on ${places}</h1>`;
  return html`<h1 class=${tone}>${places ? `${group.name} on ${places}: ${word}` : `${group.name} is ${word}`}</h1>`;
}

function details(group, groups, { explain, problems }, resourceName) {
  const explained = explain[group.name];
  const { dependencies = {}, waits = [] } = explained ?? {};
  const config = query(`groups/${group.name}`, store.version);
  const chosen = group.resources.find(({ name }) => name === resourceName);
  const application = chosen ?? inStartOrder(group.resources, dependencies).at(-1);
  return html`
    <div class="stack">
      <div class="row apart">${title(group, groupLook(group, problems))}<div class="row">${groupActions(group)}</div></div>
      ${group.moved_at ? html`
        <p class="lead">Last move: <a href=${link('timeline', group.moved_at, { group: group.name })}>${clock(group.moved_at)}</a>.
          ${group.why && `Last decision: ${group.why}`}</p>` : ''}
      ${waits.map(({ what, cure }) => html`<p><b>Waits:</b> ${what}<br><span class="dim">Cure: ${cure}</span></p>`)}
    </div>
    ${replicas(group, groups)}
    ${group.isDeviceGroup ? '' : [servicesAndJobs(group), graph(group, dependencies, groups)]}
    <div class="halves">
      ${explained && reasons(group, explained, config.value)}
      ${group.isDeviceGroup
        ? html`<section><h2>Device group</h2>${table(['Property', 'Value'], Object.entries(group.properties))}</section>`
        : application && lastOutput(application)}
    </div>
    ${group.isDeviceGroup ? '' : [newResource(group, groups), properties(group, config, chosen)]}`;
}

export default function groupView(state, { name, params }) {
  const groups = allGroups(state.status);
  const found = matching(groups, state.problems);
  const group = name ? groups.find((candidate) => candidate.name === name) : found[0] ?? groups[0];
  const search = Object.fromEntries(Object.entries(params).filter(([key]) => key !== 'resource'));
  const look = (other) => mark(groupLook(other, state.problems));
  return html`
    ${searchBar(found.length, groups.length)}
    <nav class="row group-list" aria-label="Groups">
      ${found.map((other) => chip(link('groups', other.name, search), other === group, html`${look(other)} ${other.name}`))}
      ${chip(link('new'), false, '+ New service')}
    </nav>
    ${group ? details(group, groups, state, params.resource) : html`<h1>${name ? `There is no group ${name}` : 'No groups yet'}</h1>`}`;
}
