// Networks: where does each address answer, and which cables does that depend on?
import { html } from '../vendor/lit-html.js';
import { allResources, isAddress, listOf, valueOf } from '../core/config.js';
import { resourceLook } from '../core/states.js';
import { count, fewNames } from '../core/words.js';
import { linksOf, linkTable } from '../parts/map.js';
import { badge, groupLink, loaded, section, table } from '../parts/widgets.js';

function headline(status) {
  const lostLinks = linksOf(status).filter(({ kind }) => kind === 'lost').length;
  const dead = status.ipmp.filter((one) => one.adapter_status !== 'Online').map(({ node, adapter }) => `${adapter} of ${node}`);
  if (dead.length) return html`<h1 class="risk">${fewNames(dead, 'adapter')} ${dead.length > 1 ? 'have' : 'has'} no link</h1>`;
  return lostLinks ? html`<h1 class="risk">The interconnect has lost ${count(lostLinks, 'link')}</h1>` : html`<h1>All adapters and links work</h1>`;
}

function addresses(resources, states) {
  const rows = resources.filter(isAddress).map((resource) => {
    const state = states.get(resource.name);
    const places = state.nodes.filter((on) => on.state.startsWith('ONLINE')).map(({ node }) => node);
    return [
      html`<b>${listOf(resource, 'HostnameList').join(', ')}</b>`, html`${badge(resourceLook(state))} ${fewNames(places, 'node')}`,
      groupLink(resource.group), resource.type.includes('SharedAddress') ? 'distributes its clients' : 'moves with its group',
    ];
  });
  return section('Addresses', table(['Address', 'Where', 'Group', 'Kind'], rows, 'There is none.'));
}

// Load_balancing_weights is a list of WEIGHT@NODE, by name or id. A node that it does not name has the weight 1.
function scalableService(resource, state, nodes) {
  const weights = new Map(listOf(resource, 'Load_balancing_weights').map((entry) => entry.split('@').reverse()));
  const rows = state.nodes.map(({ node, message }) => {
    const { id, connections } = nodes.find(({ name }) => name === node) ?? {};
    const weight = weights.get(node) ?? weights.get(String(id)) ?? '1';
    return [html`<b>${node}</b>`, badge(resourceLook(state, node)), weight, String(connections?.[resource.name] ?? 'not known'), message];
  });
  return section(
    `Scalable service ${resource.name}`,
    html`<p>${valueOf(resource, 'Port_list')}, ${valueOf(resource, 'Load_balancing_policy')}, in ${groupLink(resource.group)}</p>`,
    table(['Node', 'Instance', 'Weight', 'Connections', 'Status'], rows),
  );
}

function services(status, configured) {
  const states = new Map(status.groups.flatMap((group) => group.resources).map((resource) => [resource.name, resource]));
  const resources = configured.filter(({ name }) => states.has(name));
  const scalable = resources.filter((resource) => valueOf(resource, 'Scalable').toUpperCase() === 'TRUE');
  return [addresses(resources, states), scalable.map((resource) => scalableService(resource, states.get(resource.name), status.nodes))];
}

function adapters({ ipmp }) {
  const look = ({ adapter_status: state, active }) => {
    if (state !== 'Online') return ['risk', 'no link'];
    return active ? ['run', 'active'] : ['rest', 'backup'];
  };
  const rows = ipmp.map((one) => [html`<b>${one.node}</b>`, one.group, one.adapter, badge(look(one)), one.address]);
  return section('Public adapters', table(['Node', 'Adapter group', 'Adapter', 'State', 'Address'], rows, 'There is none.'));
}

export default ({ status }) => html`
  ${headline(status)}
  ${loaded(allResources(), (resources) => services(status, resources))}
  <div class="halves">${adapters(status)}${section('Interconnect', linkTable(status))}</div>`;
