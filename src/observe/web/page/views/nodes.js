// Nodes: is each machine fit to take over, and what decides when they lose each other?
import { html } from '../vendor/lit-html.js';
import { cached, get, run, runJson } from '../core/api.js';
import { goTo, peers } from '../core/connection.js';
import { nodeLook } from '../core/states.js';
import { isLive, store } from '../core/store.js';
import { clock, count, duration, fewNames, list } from '../core/words.js';
import { balance } from '../parts/balance.js';
import { actionButton } from '../parts/command.js';
import { commandForm, eachLine, option } from '../parts/form.js';
import { lastRoll } from '../parts/roll.js';
import { badge, loaded, output, section, table } from '../parts/widgets.js';

const SERVER = 'quorum_server';
const SETTINGS = ['fencing_policy', 'fencing_action', 'global_fencing', 'takeover_time', 'heartbeat_timeout', 'restrict_output',
  'max_patience', 'machines_pause'];

function headline({ nodes }) {
  const absent = nodes.filter((node) => !node.member).map((node) => node.name);
  if (!isLive()) return html`<h1>The members are not known</h1>`;
  if (absent.length) return html`<h1 class="down">${fewNames(absent, 'node')} ${absent.length > 1 ? 'are not members' : 'is not a member'}</h1>`;
  return html`<h1>${nodes.length > 1 ? `All ${nodes.length} nodes are members` : `${nodes[0].name} is the only node`}</h1>`;
}

function upgrade({ nodes, level }) {
  return !nodes.every((node) => node.member && node.highest_level > level) ? '' : html`
    <p class="lead">All nodes run the new release. After the upgrade commit no node can go back.</p>
    <p>${actionButton('Commit the upgrade', { title: 'Commit the upgrade', argv: ['scversions', '-c'], role: 'admin', primary: true })}</p>`;
}

function fenceDevice({ name, agent, failing, message, answered_ms: answered }) {
  const look = failing.length ? ['risk', `fails on ${list(failing)}`] : [answered ? 'run' : 'rest', agent];
  return html`<p title=${name}>${badge(look)} <small>${message} ${answered ? `answered at ${clock(answered)}` : 'has not answered yet'}</small></p>`;
}

function watchdog({ watchdog_s: seconds }) {
  if (seconds === undefined) return 'not known';
  return seconds ? `${seconds} s` : 'none';
}

function nodeActions({ name, member, standby, state, quarantined, fence_devices: fenceDevices }) {
  const button = (label, verb, role = 'admin', route = null) => actionButton(label, { title: `${label}: ${name}`, argv: ['clnode', verb, name], role, route });
  const removal = { title: `Remove ${name} for good, also from all groups. It must be off`, argv: ['clnode', 'remove', '-F', name], role: 'admin' };
  return html`
    <div class="row">
      ${standby ? button('End standby', 'unstandby') : member ? button('Standby', 'standby') : ''}
      ${member ? [button('Evacuate', 'evacuate', 'operate'), button('May it stop?', 'check-stop', 'operate')] : ''}
      ${fenceDevices?.length ? button('Test fencing', 'fence-test', 'admin', `nodes/${name}/fence-test`) : ''}
      ${quarantined ? button('End quarantine', 'unquarantine', 'operate') : ''}
      ${member || state === 'JOINING' ? '' : [button('Confirm that it is off', 'confirm-off'), button('Remove', 'remove'), actionButton('Remove by force', removal)]}
    </div>`;
}

function machines({ nodes }) {
  const rows = nodes.map((node) => [
    html`<b>${node.name}</b>`,
    html`${badge(nodeLook(node))} ${node.standby ? html`<small class="tag">standby</small>` : ''} <small>${node.excluded}</small>`,
    node.release || 'not known',
    watchdog(node),
    node.fence_devices?.length ? node.fence_devices.map(fenceDevice) : 'none',
    nodeActions(node),
  ]);
  return section('Machines', table(['Node', 'State', 'Release', 'Watchdog', 'Fence devices', 'Actions'], rows), commandForm({
    id: 'fence',
    title: 'Set a fence device',
    fields: [
      { name: 'node', label: 'Node', choices: nodes.map(({ name }) => name), help: 'The machine that the device switches off.' },
      { name: 'agent', label: 'Agent', required: true, suggestions: ['fence_ipmilan', 'fence_redfish'], help: 'Of the package fence-agents.' },
      { name: 'parameters', label: 'Parameters', lines: 3, help: 'One NAME=VALUE on each line, such as ip, username and passwd_file.' },
    ],
    argv: ({ node, agent, parameters }) =>
      ['clnode', 'set', ...eachLine('-p', `agent=${agent}\n${parameters}`.replace(/^\s*(?=\S)/gm, 'fence.1.')), node],
  }));
}

function fitness() {
  const rows = (findings) => findings.map(({ node, title, detail, cure }) =>
    [html`<b>${node || 'all'}</b>`, html`<p>${title}</p><small>${detail}</small>`, cure]);
  return section(
    'Would a failover work?',
    loaded(cached('findings', store.version, () => runJson('cluster', 'check')), (findings) =>
      (findings.length ? table(['Node', 'Finding', 'Cure'], rows(findings)) : html`<p>The last check has found nothing.</p>`)),
    html`<p>${actionButton('Check now', { title: 'Check each group on each of its nodes', argv: ['cluster', 'check'] })}</p>`,
  );
}

function quorumDevices({ quorum: { devices } }) {
  const look = ({ enabled, status }) => {
    if (!enabled) return ['rest', 'disabled'];
    return status === 'Online' ? ['run', 'online'] : ['risk', 'offline'];
  };
  const rows = devices.map((device) => [
    html`<b>${device.name}</b>`, html`${badge(look(device))} <small>${device.message}</small>`, `${device.type}: ${device.path}`, device.votes,
    device.proved_ms ? clock(device.proved_ms) : 'never',
    actionButton('Remove', { title: `Remove the quorum device ${device.name}`, argv: ['clquorum', 'remove', device.name], role: 'admin' }),
  ]);
  const isServer = ({ type }) => type === SERVER;
  const property = (name, value) => option('-p', value && `${name}=${value}`);
  return section('Quorum devices', table(['Device', 'State', 'Where', 'Votes', 'Last answer', 'Action'], rows, 'There is none.'), commandForm({
    id: 'quorum',
    title: 'Add a quorum device',
    fields: [
      { name: 'name', label: 'Name', required: true, help: 'A new name, or the id of a shared disk, such as d1.' },
      { name: 'type', label: 'Type', choices: ['shared_disk', 'scsi3', SERVER], help: 'A disk, or a program on a third machine.' },
      { name: 'path', label: 'Path', when: (values) => !isServer(values), help: 'Not needed for a disk with an id.' },
      { name: 'host', label: 'Host', required: true, when: isServer, help: 'It must not be a node.' },
      { name: 'secret', label: 'File with the secret', required: true, when: isServer, suggestions: ['/etc/scqsd/secret'], help: 'On each node.' },
    ],
    argv: ({ name, type, path, host, secret }) =>
      ['clquorum', 'add', '-t', type, ...property('path', path), ...property('qshost', host), ...property('secret_file', secret), name || 'NAME'],
  }));
}

function timers({ delays = [], timer_advice: advice, takeover_time_ms: takeover, heartbeat_timeout_ms: heartbeat }) {
  const rows = delays.map(({ node, round_trip: roundTrip, scheduling, renewal }) =>
    [html`<b>${node}</b>`, ...[roundTrip, scheduling, renewal].map(({ worst_ms: ms }) => duration(ms))]);
  return section(
    'Timers, and the longest delays of the last week',
    html`<p>takeover_time is ${duration(takeover)}, heartbeat_timeout ${duration(heartbeat)}.
      ${advice?.enough === false ? badge(['risk', `The delays need a takeover_time of ${duration(advice.takeover_time_ms)}.`]) : ''}</p>`,
    table(['Node', 'Round trip', 'Scheduling', 'Lease renewal'], rows, 'Nothing has been measured yet.'),
  );
}

function settings() {
  const answer = cached('settings', store.state.last_commit, () => run(['cluster', 'show', '-t', 'global'], { shared: true }));
  return section('Settings of the cluster', loaded(answer, ({ ok, text }) => output(text.trim(), ok)), commandForm({
    id: 'setting',
    title: 'Change a setting',
    fields: [
      { name: 'name', label: 'Setting', required: true, suggestions: SETTINGS },
      { name: 'value', label: 'Value', required: true, help: 'takeover_time, heartbeat_timeout and max_patience are in milliseconds.' },
    ],
    argv: ({ name, value }) => ['cluster', 'set', '-p', `${name || 'NAME'}=${value}`],
  }));
}

// Each node has only its own logs.
function lastEnds() {
  const { node } = store.session;
  const rows = ({ panic, rejoin }) => [['Panic', panic], ['Parked, then joined again', rejoin]]
    .filter(([, entry]) => entry).map(([what, { at, reason }]) => [html`<b>${what}</b>`, clock(at), reason]);
  return section(
    `When ${node} last gave up`,
    loaded(cached('node', store.version, () => get('node')), (logs) => table(['What', 'When', 'Reason'], rows(logs), `${node} has no such event.`)),
    html`<p class="row">${peers().map((peer) => html`<button @click=${() => goTo(peer)}>See ${peer.node}</button>`)}</p>`,
  );
}

export default function nodesView({ status }) {
  const { needed, possible } = status.quorum;
  return html`
    <div class="opening">
      <div class="stack">${headline(status)}<p class="lead">Quorum needs ${needed} of ${count(possible, 'vote')}.</p>${upgrade(status)}</div>
      ${isLive() ? balance(status) : ''}
    </div>
    ${lastRoll(status)}
    ${machines(status)}
    ${isLive() ? fitness() : ''}
    ${quorumDevices(status)}
    <div class="halves">${timers(status)}${lastEnds()}</div>
    ${settings()}`;
}
