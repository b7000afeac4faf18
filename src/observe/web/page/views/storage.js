// Storage: where are the data, who uses them, and what protects them from a lost node?
import { html } from '../vendor/lit-html.js';
import { cached, get, runJson } from '../core/api.js';
import { allResources, listOf, valueOf } from '../core/config.js';
import { groupLook, placesOf } from '../core/states.js';
import { store } from '../core/store.js';
import { count, fewNames, list, size } from '../core/words.js';
import { actionButton } from '../parts/command.js';
import { commandForm, option } from '../parts/form.js';
import { badge, groupLink, loaded, section, table } from '../parts/widgets.js';

const PATHS = { Ok: ['run', 'works'], Fail: ['down', 'fails'], Unmonitored: ['rest', 'not monitored'], Unknown: ['rest', 'not known'] };
const CLUSTER_FILE_SYSTEM = 'DCS.filesystem';

const adminButton = (label, subject, ...argv) => actionButton(label, { title: `${label}: ${subject}`, argv: [...argv, subject], role: 'admin' });
const whereOf = (group, problems) => html`${badge(groupLook(group, problems))} ${fewNames(placesOf(group), 'node')}`;

function headline({ disks }) {
  const failing = disks.filter(({ paths }) => paths.some(({ status }) => status === 'Fail')).map(({ name }) => name);
  if (failing.length) return html`<h1 class="down">A path to ${fewNames(failing, 'disk')} fails</h1>`;
  return html`<h1>${disks.length ? `${count(disks.length, 'disk')}, and no path fails` : 'The cluster knows no disk'}</h1>`;
}

function protection(name) {
  const { value } = cached(`protection ${name}`, store.version, () => runJson('clresourcegroup', 'explain', name));
  const { takeover } = [value ?? {}].flat()[0];
  return takeover ? html`<p>${takeover.protection}</p><small>Takeover ${takeover.when}. ${takeover.cure}</small>` : '';
}

function disks(status) {
  const path = (one) => html`<p>${badge([PATHS[one.status][0], one.node])} <small>${one.path} ${one.fault ?? PATHS[one.status][1]}</small></p>`;
  const rows = status.disks.map((disk) => [
    html`<b>${disk.name}</b>`, `${size(disk.size)} ${disk.type}`, disk.paths.map(path),
    html`${disk.fencing === 'scsi3' ? 'refuses a lost node' : 'none'} <small>${disk.message}</small>`,
    disk.unclaimed ? adminButton('Claim', disk.name, 'cldevice', 'populate') : '',
  ]);
  return section(
    'Disks',
    table(['Disk', 'Size', 'Paths', 'Fencing', 'Action'], rows, 'There is none.'),
    html`<p>${actionButton('Claim all disks', { title: 'Fence and monitor all disks', argv: ['cldevice', 'populate'], role: 'admin' })}</p>`,
  );
}

function deviceGroups({ status, problems, explain }) {
  const moveTo = (name, node) =>
    actionButton(`Move to ${node}`, { title: `Move ${name} to ${node}`, argv: ['cldevicegroup', 'switch', '-n', node, name] });
  const rows = status.device_groups.map((group) => [
    groupLink(group.name), whereOf(group, problems), `${group.properties.Kind}: ${group.properties.Devices}`, protection(group.name),
    html`
      <div class="row">
        ${(explain[group.name]?.nodes ?? []).filter(({ verdict }) => verdict === 'could').map(({ node }) => moveTo(group.name, node))}
        ${adminButton('Delete', group.name, 'cldevicegroup', 'delete')}
      </div>`,
  ]);
  return section('Device groups', table(['Group', 'Where', 'Devices', 'Protection', 'Actions'], rows, 'There is none.'), commandForm({
    id: 'devices',
    title: 'Create a device group',
    fields: [
      { name: 'name', label: 'Name', required: true },
      { name: 'kind', label: 'Kind', choices: ['rawdisk', 'lvm', 'md', 'drbd'] },
      { name: 'devices', label: 'Devices', suggestions: status.disks.map(({ name }) => name), help: 'Ids of disks, a volume group, or a DRBD resource.' },
      { name: 'nodes', label: 'Nodes', help: 'In order of preference, with commas.' },
    ],
    argv: ({ name, kind, devices, nodes }) => ['cldevicegroup', 'create', '-t', kind, ...option('-d', devices), ...option('-n', nodes), name || 'NAME'],
  }));
}

// One entry for each mount point. A cluster file system is used by those that name it, any other by those that depend on its resource.
function mountPoints(resources, explain) {
  const namers = (path) => resources.filter((resource) => listOf(resource, 'FilesystemMountPoints').includes(path));
  const dependents = ({ name }) => Object.values(explain).flatMap(({ dependencies = {} }) =>
    Object.keys(dependencies).filter((other) => name in dependencies[other]));
  const shared = resources.filter(({ type }) => type === CLUSTER_FILE_SYSTEM).map((owner) => {
    const path = valueOf(owner, 'MountPoint');
    return { path, owner, isShared: true, users: namers(path).map(({ name }) => name) };
  });
  const moving = resources.flatMap((owner) => listOf(owner, 'FilesystemMountPoints')
    .filter((path) => !shared.some((entry) => entry.path === path)).map((path) => ({ path, owner, users: dependents(owner) })));
  return [...shared, ...moving];
}

function use(path) {
  const { value: space } = cached('space', store.version, () => get('space'));
  if (!space) return '';
  if (!space[path]) return html`<small>not mounted on ${store.session.node}</small>`;
  const { used, available } = space[path];
  return html`<meter aria-label="Use of ${path}" value=${used} max=${used + available}></meter> <small>${size(available)} free</small>`;
}

function fileSystems({ status, problems, explain }) {
  const row = ({ path, owner, isShared, users }) => {
    const group = status.groups.find(({ name }) => name === owner.group);
    return [
      html`<b>${path}</b> <small>${isShared ? 'on all nodes' : 'moves with its group'}</small>`,
      group ? html`${groupLink(group.name)} ${whereOf(group, problems)}` : '', use(path), list(users) || 'none', protection(owner.group),
      !isShared ? '' : html`
        ${adminButton('Unmount', path, 'cluster', 'umount')}
        ${actionButton('Grow', {
          title: `Make ${path} as large as its device`, argv: ['cluster', 'grow', path], route: `resources/${owner.name}/grow`, role: 'admin',
        })}`,
    ];
  };
  const draw = (resources) =>
    table(['Mount point', 'Group', 'Use', 'Users', 'Protection', 'Actions'], mountPoints(resources, explain).map(row), 'There is none.');
  return section('File systems', loaded(allResources(), draw), commandForm({
    id: 'mount',
    title: 'Mount a file system on all nodes',
    fields: [
      { name: 'device', label: 'Device', required: true, suggestions: status.disks.map(({ name }) => name), help: 'It must have a file system with blocks of 4096 bytes.' },
      { name: 'path', label: 'Mount point', required: true, help: 'Such as /global/web.' },
      { name: 'type', label: 'Type', choices: ['ext4', 'xfs', 'btrfs', 'nfs', 'ceph', 'glusterfs', 'gfs2', 'ocfs2'] },
      { name: 'options', label: 'Options', help: 'As for mount(8).' },
    ],
    argv: ({ device, path, type, options }) => ['cluster', 'mount', '-t', type, ...option('-o', options), device || 'DEVICE', path || 'PATH'],
  }));
}

export default (state) => html`${headline(state.status)}${fileSystems(state)}${deviceGroups(state)}${disks(state.status)}`;
