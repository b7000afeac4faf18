// The look of each state: a tone and a word. The tones are run, motion, rest, risk and down; each has a colour and a shape.

const NODE = {
  UP: ['run', 'up'],
  JOINING: ['motion', 'joining'],
  LOST: ['motion', 'no answer'],
  DOWN: ['down', 'down'],
};
const UNKNOWN = ['rest', 'not known'];
const GROUP = {
  ONLINE: ['run', 'running'],
  PENDING_ONLINE: ['motion', 'starting'],
  PENDING_OFFLINE: ['motion', 'stopping'],
  PENDING_ONLINE_BLOCKED: ['risk', 'blocked'],
  ONLINE_FAULTED: ['risk', 'faulted'],
  ERROR_STOP_FAILED: ['down', 'stop failed'],
};
const RESOURCE = {
  UNKNOWN,
  ONLINE: ['run', 'online'],
  ONLINE_NOT_MONITORED: ['run', 'not monitored'],
  STARTING: ['motion', 'starting'],
  STOPPING: ['motion', 'stopping'],
  MONITOR_FAILED: ['risk', 'monitor failed'],
  START_FAILED: ['down', 'start failed'],
  STOP_FAILED: ['down', 'stop failed'],
};
const HEALTH = { DEGRADED: ['risk', 'degraded'], FAULTED: ['down', 'faulted'] };
const WORST_FIRST = ['down', 'risk', 'motion', 'run', 'rest'];

const places = new WeakMap(); // by group; one picture asks many times

const worse = (a, b) => (!a || (b && WORST_FIRST.indexOf(b[0]) < WORST_FIRST.indexOf(a[0])) ? b : a);
const worst = (looks) => looks.reduce(worse, undefined);
const entriesOn = (object, node) => (node ? object.nodes.filter((on) => on.node === node) : object.nodes);

export const nodeLook = (node) => (node.quarantined ? ['down', 'quarantined'] : NODE[node.state] ?? UNKNOWN);

// Without a node, this and groupLook() give the worst look of all nodes.
export function resourceLook(resource, node) {
  const looks = entriesOn(resource, node).map((on) => (on.state.startsWith('ONLINE') && HEALTH[on.status]) || RESOURCE[on.state]);
  return worst(looks) ?? ['rest', resource.enabled ? 'offline' : 'disabled'];
}

export function groupLook(group, problems, node) {
  const look = worst(entriesOn(group, node).map((on) => GROUP[on.state]));
  if (look?.[0] === 'run') return worst([look, ...group.resources.map((resource) => resourceLook(resource, node))]);
  if (look) return look;
  if (group.nodes.some((on) => on.state === 'UNKNOWN')) return UNKNOWN;
  const level = problems.find((problem) => (problem.groups ?? [problem.group]).includes(group.name))?.level;
  if (level) return level === 'motion' ? [level, 'waiting'] : ['down', 'down'];
  return ['rest', group.managed ? 'offline' : 'unmanaged'];
}

// The nodes on which the group is not offline.
export function placesOf(group) {
  if (!places.has(group)) places.set(group, group.nodes.filter((on) => on.state in GROUP).map((on) => on.node));
  return places.get(group);
}

// "node1:web" is a container of node1, and "node1:priv0" is an adapter of node1.
export const machineOf = (name) => name.split(':')[0];
export const adapterOf = (end) => end.slice(end.indexOf(':') + 1);

export const allGroups = (status) => [...status.groups, ...status.device_groups.map((group) => ({ ...group, isDeviceGroup: true }))];

// Each resource comes after those that it depends on.
export function inStartOrder(resources, dependencies = {}) {
  const left = new Map(resources.map((resource) => [resource.name, resource]));
  const take = (name) => {
    const resource = left.get(name);
    return left.delete(name) ? [...Object.keys(dependencies[name] ?? {}).flatMap(take), resource] : [];
  };
  return resources.flatMap((resource) => take(resource.name));
}

// A copy of the status with other states, for a replay or a simulation.
// stateOf(node, key) gives a state or nothing. The keys are "node", "group NAME", "resource NAME" and "path ADAPTER PEER".
export function withStates(status, stateOf) {
  const copy = structuredClone(status);
  for (const node of [...copy.nodes, ...copy.containers]) {
    Object.assign(node, { state: stateOf(node.name, 'node'), quarantined: false });
    node.votes_present = node.state === 'UP' ? node.votes : 0;
  }
  for (const group of allGroups(copy)) {
    group.nodes.forEach((on, i) => {
      on.state = stateOf(on.node, `group ${group.name}`) || 'OFFLINE';
      for (const { name, nodes, enabled } of group.resources) {
        const usual = enabled && /^ONLINE|PENDING_OFFLINE/.test(on.state) ? 'ONLINE' : 'OFFLINE';
        nodes[i] = { node: on.node, state: stateOf(on.node, `resource ${name}`) || usual };
      }
    });
  }
  const isLost = (end, other) => stateOf(machineOf(end), `path ${adapterOf(end)} ${machineOf(other)}`) === 'LOST';
  copy.paths = copy.paths.map(({ a, b }) => ({ a, b, status: isLost(a, b) || isLost(b, a) ? 'Path faulted' : 'Path online' }));
  return copy;
}

const worstFirst = (gaps) => gaps.toSorted((a, b) => Boolean(a.to) - Boolean(b.to) || b.ms - a.ms);

// The interruptions of an incident, in one list for each cause. The latest cause is first, and in each list the worst interruption.
export function byCause({ interruptions }) {
  const causes = [...new Set(interruptions.map((gap) => gap.cause))].reverse();
  return causes.map((cause) => worstFirst(interruptions.filter((gap) => gap.cause === cause)));
}
