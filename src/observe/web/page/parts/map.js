// The picture of the cluster: a lane for each machine, arcs for the links, and a card for each group where it runs.
import { html } from '../vendor/lit-html.js';
import { addressesOf } from '../core/config.js';
import { adapterOf, allGroups, groupLook, inStartOrder, machineOf, nodeLook, placesOf, resourceLook } from '../core/states.js';
import { link, store } from '../core/store.js';
import { count, fewNames } from '../core/words.js';
import { arcs } from './arcs.js';
import { matching, needsAttention, searchBar } from './search.js';
import { badge, table } from './widgets.js';

const LANES_IN_A_ROW = 6; // more lanes are wrapped into rows, without arcs
const FULL_CARDS_MAX = 6; // a node with more groups shows them without their resources
const CARDS_MAX = 12; // in one place; those in trouble come first
const LINKS = { up: ['run', 'up'], lost: ['risk', 'lost'], idle: ['rest', 'node is down'] };
const TRAVEL = { duration: 450, easing: 'cubic-bezier(.3, 0, .2, 1)' };

let lastCards = new Map();

const roundTrip = (us) => `${(us / 1000).toFixed(2)}\u00a0ms`;

// A link to a node that is down is "idle": it is not a fault of its own.
export function linksOf({ nodes, paths }) {
  return paths.map((path) => {
    const [from, to] = [path.a, path.b].map((end) => nodes.findIndex((node) => node.name === machineOf(end)));
    const inUse = nodes[from]?.state === 'UP' && nodes[to]?.state === 'UP';
    const health = path.status === 'Path online' ? 'up' : 'lost';
    return { ...path, from, to, kind: inUse ? health : 'idle', label: inUse && health === 'lost' ? `${adapterOf(path.a)} lost` : '' };
  });
}

export function linkTable(status) {
  const rows = linksOf(status).map(({ a, b, kind, rtt_us: us, mtu }) => [a, b, badge(LINKS[kind]), us ? roundTrip(us) : '–', mtu || '–']);
  return table(['From', 'To', 'State', 'Round trip', 'MTU'], rows, 'There is none.');
}

// A lost link is an alarm only at the end that has lost more links, because the cause is probably there.
function lossesOf(machine, links) {
  const ends = links.filter(({ kind }) => kind === 'lost').flatMap(({ a, b }) => [[a, b], [b, a]]);
  const peersOf = (end) => ends.filter(([here]) => here === end).map(([, there]) => there);
  return [...new Set(ends.flat())].filter((end) => machineOf(end) === machine).map((end) => {
    const peers = peersOf(end);
    const tone = peers.every((peer) => peersOf(peer).length > peers.length) ? 'rest' : 'risk';
    return html`<p>${badge([tone, `${adapterOf(end)} to ${fewNames(peers.map(machineOf), 'node')} lost`])}</p>`;
  });
}

function linkSummary(machine, links) {
  const losses = lossesOf(machine, links);
  if (losses.length) return losses;
  const own = links.filter(({ a, b, kind }) => kind === 'up' && [a, b].map(machineOf).includes(machine));
  const [times, sizes] = ['rtt_us', 'mtu'].map((key) => own.map((path) => path[key]).filter(Boolean));
  return [
    own.length && `${count(own.length, 'link')} up`,
    times.length && roundTrip(Math.max(...times)),
    sizes.length && `MTU\u00a0${Math.min(...sizes)}`,
  ].filter(Boolean).join(' · ');
}

function resourceBars(group, node) {
  const bars = inStartOrder(group.resources, store.state.explain[group.name]?.dependencies).map((resource) => {
    const [tone, word] = resourceLook(resource, node);
    return html`<li class=${tone} title="${resource.name}: ${word}">${resource.name}<span class="spoken"> ${word}</span></li>`;
  });
  return html`<ul class="bars">${bars}</ul>`;
}

function contents(group, node) {
  if (group.isDeviceGroup) return html`<small>${group.properties.Kind}: ${group.properties.Devices}</small>`;
  const addresses = addressesOf(group);
  return html`${addresses.length ? html`<small class="address">${addresses.join(', ')}</small>` : ''}${node && resourceBars(group, node)}`;
}

function card(group, node, { problems = [], cardNote, status }, isBrief) {
  const isSilent = status.nodes.some(({ name, state }) => name === machineOf(node) && state === 'LOST');
  const look = isSilent ? ['motion', 'no answer'] : groupLook(group, problems, node);
  const places = placesOf(group).length;
  const tags = [group.isDeviceGroup && 'device group', places > 1 && `on ${places} nodes`, group.suspended && 'suspended'].filter(Boolean);
  return html`
    <a class="card ${look[0]}" href=${link('groups', group.name)} data-group=${group.name} data-node=${node} ?data-travels=${places <= 1}>
      <div class="row"><strong>${group.name}</strong> ${tags.map((tag) => html`<small class="tag">${tag}</small>`)} ${badge(look)}</div>
      ${isBrief ? '' : contents(group, node)}
      ${node && cardNote ? html`<small class="note">${cardNote(group, node)}</small>` : ''}
    </a>`;
}

function firstCards(groups, node, options) {
  const isBrief = groups.length > FULL_CARDS_MAX;
  if (groups.length <= CARDS_MAX) return groups.map((group) => card(group, node, options, isBrief));
  const urgent = new Set(groups.filter((group) => needsAttention(group, options.problems ?? [])));
  const first = [...urgent, ...groups.filter((group) => !urgent.has(group))].slice(0, CARDS_MAX);
  return html`
    ${first.map((group) => card(group, node, options, isBrief))}
    <a class="button" href=${link('groups', '', node ? { find: `on:${node}` } : {})}>${groups.length - CARDS_MAX} more</a>`;
}

function cardsOn(node, options) {
  const groups = options.groups.filter((group) => placesOf(group).includes(node));
  return html`<div class="cards ${groups.length > FULL_CARDS_MAX ? 'brief' : ''}">${firstCards(groups, node, options)}</div>`;
}

function lane(node, summary, options) {
  const look = nodeLook(node);
  return html`
    <li class="lane column ${look[0]}">
      <h3>${options.nodeName?.(node) ?? node.name} ${badge(look)} ${node.standby ? html`<small class="tag">standby</small>` : ''}</h3>
      <div class="links">${summary}</div>
      ${cardsOn(node.name, options)}
      ${options.status.containers.filter(({ name }) => machineOf(name) === node.name).map((container) => html`
        <div class="container">
          <h4 class="row apart">Container ${container.name} ${badge(nodeLook(container))}</h4>
          ${cardsOn(container.name, options)}
        </div>`)}
      ${options.laneEnd?.(node)}
    </li>`;
}

// options: status, and if wanted: problems, cardNote(group, nodeName), nodeName(node), laneEnd(node).
export function clusterMap(given) {
  const all = allGroups(given.status);
  const options = { ...given, groups: matching(all, given.problems ?? []) };
  const { nodes } = options.status;
  const links = linksOf(options.status);
  const wraps = nodes.length > LANES_IN_A_ROW;
  const nowhere = options.groups.filter((group) => !placesOf(group).length);
  return html`
    <section class="map ${wraps ? 'wraps' : ''}">
      <h2 class="spoken">Nodes and their groups</h2>
      ${searchBar(options.groups.length, all.length)}
      ${wraps ? '' : arcs(nodes.length, links.filter(({ kind }) => nodes.length < LANES_IN_A_ROW || kind === 'lost'))}
      <ul class="columns">${nodes.map((node) => lane(node, linkSummary(node.name, links), options))}</ul>
      ${nowhere.length ? html`<div class="nowhere row"><h3>Running nowhere</h3>${firstCards(nowhere, '', options)}</div>` : ''}
    </section>`;
}

// Call it after each drawing. A card that is on another node now travels there.
export function moveCards() {
  const cards = new Map();
  for (const element of document.querySelectorAll('.card[data-travels]')) {
    const { x, y } = element.getBoundingClientRect();
    const now = { node: element.dataset.node, x: x + scrollX, y: y + scrollY };
    const last = lastCards.get(element.dataset.group);
    const travels = last && last.node !== now.node && !matchMedia('(prefers-reduced-motion)').matches;
    if (travels) element.animate({ translate: [`${last.x - now.x}px ${last.y - now.y}px`, '0 0'] }, TRAVEL).onfinish = moveCards;
    cards.set(element.dataset.group, travels ? { ...last, node: now.node } : now);
  }
  if (!document.querySelector('[aria-busy]')) lastCards = cards; // cards also travel to the result of a query
}
