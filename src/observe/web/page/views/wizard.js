// New service: a form for "cluster service add". Its dry run prints the commands that create the service.
import { html } from '../vendor/lit-html.js';
import { hasRole, isLive, link, update } from '../core/store.js';
import { commandBox, propose } from '../parts/command.js';
import { field } from '../parts/field.js';
import { onSubmit } from '../parts/widgets.js';

const BY_COMMAND = 'A command';
const BY_CONTAINER = 'A container';
const BY_TYPE = 'A resource type';
const FAILOVER = 'On one node at a time';
const SCALABLE = 'On all its nodes at once';
const SERVER_TYPES = ['PARHELION.mariadb', 'PARHELION.nginx', 'PARHELION.postgresql', 'PARHELION.samba', 'SUNW.apache', 'SUNW.dns', 'SUNW.nfs'];
// Text fields that become the option of the same name. The last element says which way of starting takes it.
const DETAILS = [
  ['user', 'User', 'None: root.', [BY_COMMAND]],
  ['dir', 'Working directory', '', [BY_COMMAND]],
  ['env-file', 'Environment file', 'On each node, with lines NAME=VALUE.', [BY_COMMAND]],
  ['reload', 'Reload', 'A signal such as HUP, or a command.', [BY_COMMAND]],
  ['probe', 'Probe', 'A URL or a command that shows that it works.'],
  ['files', 'Files', 'Further paths that must be the same on all nodes, with commas.'],
  ['exclude', 'Excluded files', 'Those that are meant to differ.'],
  ['data', 'Data directory', 'Files that must move with it.'],
  ['disk', 'Disk for the data', 'An empty shared disk, such as d1.'],
  ['with', 'Join the service', 'It shares the group and the address of that one.'],
];
const EMPTY = {
  name: '', starter: BY_COMMAND, command: '', container: '', type: '', properties: '', address: '', port: '', health: '', mode: FAILOVER, nodes: [],
  ...Object.fromEntries(DETAILS.map(([name]) => [name, ''])),
};
const STARTERS = {
  [BY_COMMAND]: { option: '--run', name: 'command', label: 'Command', help: 'With its full path. It must exist on all nodes.' },
  [BY_CONTAINER]: { option: '--container', name: 'container', label: 'Container', help: 'podman run ... IMAGE. All nodes must have the image.' },
  [BY_TYPE]: { option: '--type', name: 'type', label: 'Resource type', suggestions: SERVER_TYPES, help: 'It is registered if necessary.' },
};

const form = { ...EMPTY };
const details = () => DETAILS.filter(([, , , starters]) => !starters || starters.includes(form.starter));

function command() {
  const option = (name, value) => (value.trim() ? [name, value.trim()] : []);
  return [
    'cluster', 'service', 'add', form.name.trim() || 'NAME',
    ...option('--address', form.address),
    ...option('--port', form.port),
    ...option('--health-port', form.health),
    ...option(STARTERS[form.starter].option, form[STARTERS[form.starter].name]),
    ...details().flatMap(([name]) => option(`--${name}`, form[name])),
    ...form.properties.split('\n').flatMap((line) => option('-p', line)),
    ...option('-n', form.nodes.join(',')),
    ...(form.mode === SCALABLE ? ['--scalable'] : []),
  ];
}

function submit() {
  const name = form.name.trim();
  const group = `${form.with.trim() || name}-rg`;
  const onDone = () => {
    update(form, EMPTY);
    location.hash = link('groups', group);
  };
  propose({ title: `Add the service ${name}`, argv: command(), onDone });
}

function nodeChip({ name }) {
  const rank = form.nodes.indexOf(name) + 1;
  const toggle = () => update(form, { nodes: rank ? form.nodes.filter((node) => node !== name) : [...form.nodes, name] });
  return html`<button type="button" class="chip" aria-pressed=${rank > 0} @click=${toggle}>${rank ? `${rank}. ${name}` : name}</button>`;
}

export default function wizard({ status }) {
  const needsAddress = form.mode === SCALABLE && !form.health;
  return html`
    <h1>A new service</h1>
    <p>For PostgreSQL or MariaDB with replicas, <a href=${link('databases')}>make a database</a>.</p>
    <form class="with-result" @submit=${onSubmit(submit)}>
      <div class="stack">
        <fieldset class="fields">
          <legend>1. What runs?</legend>
          ${field(form, { name: 'name', label: 'Name', required: true, help: 'Letters, digits, "-" and "_". The group is called NAME-rg.' })}
          ${field(form, { name: 'starter', label: 'Started by', choices: Object.keys(STARTERS), help: 'A resource type also checks its server.' })}
          ${field(form, { ...STARTERS[form.starter], required: true })}
          ${field(form, { name: 'properties', label: 'Properties', lines: 2, help: 'One NAME=VALUE on each line.' })}
        </fieldset>
        <fieldset class="fields">
          <legend>2. How do clients reach it?</legend>
          ${field(form, { name: 'address', label: 'Address', required: needsAddress, help: 'A host name. Its address moves with the service. None: clients use the nodes.' })}
          ${field(form, { name: 'port', label: 'Port', required: needsAddress || Boolean(form.address), help: 'Such as 80, or 53/udp.' })}
          ${field(form, { name: 'health', label: 'Port for health checks', help: 'For a load balancer, such as 8008.' })}
        </fieldset>
        <fieldset class="fields">
          <legend>3. Where does it run?</legend>
          <div class="field" role="group" aria-labelledby="nodes">
            <span id="nodes">Nodes</span>
            <div class="row">${[...status.nodes, ...status.containers].map(nodeChip)}</div>
            <small>Choose them in order of preference. None: all nodes.</small>
          </div>
          ${field(form, { name: 'mode', label: 'It runs', choices: [FAILOVER, SCALABLE], help: 'Several nodes share the clients.' })}
        </fieldset>
        <fieldset class="fields">
          <legend>4. What else does it need?</legend>
          ${details().map(([name, label, help]) => field(form, { name, label, help }))}
        </fieldset>
      </div>
      <div class="stack result">
        <h2>The same in a terminal</h2>
        ${commandBox(command())}
        <p class="dim">You see each step before anything is done. If the cluster refuses a step, the earlier ones are undone.</p>
        <p><button class="primary" ?disabled=${!isLive() || !hasRole('admin')}>Show the steps</button></p>
      </div>
    </form>`;
}
