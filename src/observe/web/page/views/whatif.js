// What if: what would the loss of machines cost? The answer is that of "cluster simulate".
import { html } from '../vendor/lit-html.js';
import { simulation } from '../core/api.js';
import { allGroups, machineOf, nodeLook, placesOf, withStates } from '../core/states.js';
import { link } from '../core/store.js';
import { duration, fewNames, list } from '../core/words.js';
import { balance } from '../parts/balance.js';
import '../parts/chart.js';
import { commandBox } from '../parts/command.js';
import { clusterMap } from '../parts/map.js';
import { bigTime, loaded, mark } from '../parts/widgets.js';

const EVENTS = new Map([['crash', 'dies'], ['cut', 'is cut off'], ['leave', 'is shut down']]);
const NAMED_MAX = 4; // more moves are only counted

const fateOf = (result, group) => result.groups.find((fate) => fate.group === group.name);

// The status at the end of the simulation.
function statusAfter(status, result) {
  const gone = result.steps.filter((step) => step.e === 'node' && step.state !== 'stays').map((step) => step.node);
  const states = new Map();
  for (const { name, state } of [...status.nodes, ...status.containers]) {
    states.set(`${name} node`, gone.includes(name) || gone.includes(machineOf(name)) ? 'DOWN' : state);
  }
  for (const group of allGroups(status)) {
    for (const node of fateOf(result, group)?.after ?? placesOf(group)) states.set(`${node} group ${group.name}`, 'ONLINE');
  }
  return { ...withStates(status, (node, key) => states.get(`${node} ${key}`)), paths: status.paths };
}

// The votes of the side that survives, or of the remaining nodes if no side does.
function votesAfter({ nodes, quorum }, { sides }) {
  const side = sides.find(({ survives }) => survives) ?? sides[0] ?? { nodes: [], device_votes: 0, reachable_votes: 0 };
  const won = side.device_votes + side.reachable_votes;
  const all = quorum.devices.reduce((sum, device) => sum + device.votes, 0);
  const name = quorum.devices.length === 1 ? quorum.devices[0].name : 'devices';
  return {
    nodes: nodes.map((node) => ({ ...node, votes_present: side.nodes.includes(node.name) ? node.votes : 0 })),
    quorum: { needed: quorum.needed, devices: [{ name, votes: won, votes_present: won }, { name, votes: all - won, votes_present: 0 }] },
  };
}

function verdict({ groups, sides, no_history: unknown }) {
  const lost = groups.filter((fate) => !fate.back).map((fate) => fate.group);
  const moved = groups.filter((fate) => fate.back && fate.interrupted);
  const moves = moved.length > NAMED_MAX ? `${moved.length} groups move.` : moved.map((fate) => `${fate.group} goes to ${list(fate.after)}. `);
  if (!sides.some((side) => side.survives)) {
    return html`<h1 class="down">The whole cluster would stop</h1><p class="lead">Too few votes are left, so no node may run services.</p>`;
  }
  if (lost.length) {
    return html`
      <h1 class="down">${fewNames(lost, 'group')} would stay down</h1>
      <p class="lead">No other node takes over. ${moves}</p>`;
  }
  if (!moved.length) return html`<h1>No group would be interrupted</h1>`;
  return html`
    ${bigTime(Math.max(...moved.map((fate) => fate.interrupted_ms)), `${unknown.length ? 'or more ' : ''}is the longest interruption`)}
    <p class="lead">${moves} Nothing else is interrupted.</p>`;
}

function chart({ steps, seconds, nodes, event }) {
  const ms = Math.round(seconds * 1000);
  const methods = steps.filter((step) => step.e === 'run').map((step) => ({ ...step, resource: step.rs }));
  const timeOf = (state) => steps.findLast((step) => step.e === 'node' && step.state === state)?.at ?? 0;
  const firstStart = methods.find((run) => /start/i.test(run.method))?.at ?? ms;
  const ends = event === 'leave' ? { stop: firstStart, start: ms } : { detection: timeOf('lost'), lease: timeOf('dead'), start: ms };
  const begins = [0, ...Object.values(ends)];
  const phases = Object.entries(ends).map(([name, end], i) => ({ name, at: begins[i], ms: end - begins[i] })).filter((phase) => phase.ms > 0);
  const title = `Simulation: ${nodes.join(', ')} ${EVENTS.get(event)}`;
  return !methods.length ? '' : html`
    <section>
      <h2>Step by step</h2>
      <time-chart .chart=${{ title, ms, phases, methods, marks: [{ label: 'complete', at: ms, kind: 'end' }] }}></time-chart>
    </section>`;
}

function outcome(status, result, nodeName) {
  const problems = result.groups.filter((fate) => !fate.back).map(({ group }) => ({ group, level: 'down' }));
  const cardNote = (group) => {
    const fate = fateOf(result, group);
    return fate?.interrupted ? html`<b>from ${list(fate.before)}</b>, away for ${duration(fate.interrupted_ms)}` : 'not interrupted';
  };
  return html`
    <div class="opening"><div class="stack" role="status">${verdict(result)}</div>${balance(votesAfter(status, result))}</div>
    ${clusterMap({ status: statusAfter(status, result), problems, cardNote, nodeName })}
    ${chart(result)}
    <section class="stack">
      <p class="dim">The times of methods are medians of this cluster.
        ${result.no_history.length ? `Not measured yet, and counted as 0: ${list(result.no_history)}.` : ''} The same in a terminal:</p>
      ${commandBox(['cluster', 'simulate', `--${result.site ? 'site' : result.event}`, result.site ?? result.nodes.join(',')])}
    </section>`;
}

export default function whatIf({ status, problems }, { name = '', params }) {
  const event = EVENTS.has(params.event) ? params.event : 'crash';
  const members = [...status.nodes, ...status.containers].filter((node) => node.member);
  const sites = [...new Set([...status.nodes, ...status.quorum.devices].map((each) => each.site).filter(Boolean))];
  const site = sites.find((each) => each === params.site);
  const chosen = members.filter((node) => (site ? node.site === site : name.split(',').includes(node.name))).map((node) => node.name);
  const isAsked = site || chosen.length;
  const ask = () => (site ? simulation('site', site) : simulation(event, chosen.join(',')));
  const choiceWith = (node) => (chosen.includes(node) ? chosen.filter((other) => other !== node) : [...chosen, node]);
  const toggled = (node) => link('whatif', choiceWith(node).join(','), { event });
  const nodeName = (node) => (node.member ? html`<a href=${toggled(node.name)}>${node.name}</a>` : node.name);
  const chip = (isOn, href, label) => html`<button class="chip" aria-pressed=${isOn} @click=${() => location.assign(href)}>${label}</button>`;
  const nodeChip = (node) => {
    const isOn = chosen.includes(node.name);
    return chip(isOn, toggled(node.name), html`${mark(isOn ? ['down', 'fails'] : nodeLook(node))} ${node.name}`);
  };
  return html`
    <div class="row question">
      <div class="row" role="group" aria-label="Machines that fail"><span class="lead">What if</span> ${members.map(nodeChip)}</div>
      <div class="row" role="group" aria-label="Kind of failure">
        ${[...EVENTS].map(([id, words]) => chip(id === event, link('whatif', chosen.join(','), { event: id }), words))}
      </div>
      ${!sites.length ? '' : html`
        <div class="row" role="group" aria-label="Site that is lost">
          ${sites.map((each) => chip(each === site, link('whatif', '', each === site ? {} : { site: each }), `site ${each} is lost`))}
        </div>`}
      <strong class="stamp">Simulation. Nothing is done.</strong>
    </div>
    ${isAsked ? loaded(ask(), (result) => outcome(status, result, nodeName)) : html`
      <div class="opening">
        <div class="stack">
          <h1>Choose a machine</h1>
          <p class="lead">Or several. You see what would move where, how long it would take, and whether quorum would hold.</p>
        </div>
        ${balance(status)}
      </div>
      ${clusterMap({ status, problems, nodeName })}`}`;
}
