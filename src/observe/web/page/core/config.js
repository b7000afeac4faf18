// The resources of the configuration, for views that go across groups.
import { cached, get } from './api.js';
import { store } from './store.js';

export const valueOf = (resource, name) => resource.properties.find((property) => property.name === name)?.value ?? '';
export const listOf = (resource, name) => valueOf(resource, name).split(',').filter(Boolean);
export const isAddress = ({ type }) => /^SUNW\.(LogicalHostname|SharedAddress)\b/.test(type);

export const allResources = () =>
  cached('resources', store.state.last_commit, async () => (await get('config')).groups.flatMap((group) => group.resources));

let queue = Promise.resolve();

// The host names of a group, as far as they are known yet. One query runs at a time, because each card asks.
export function addressesOf(group) {
  return group.resources.filter(isAddress).flatMap(({ name }) => {
    const load = () => (queue = queue.catch(() => {}).then(() => get(`resources/${name}`)));
    const { value } = cached(`address ${name}`, store.state.last_commit, load);
    return value ? listOf(value, 'HostnameList') : [];
  });
}
