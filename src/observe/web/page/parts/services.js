// The services and the jobs of a group, with their commands.
import { html } from '../vendor/lit-html.js';
import { cached, runJson } from '../core/api.js';
import { resourceLook } from '../core/states.js';
import { store } from '../core/store.js';
import { actionButton } from './command.js';
import { badge, section, table } from './widgets.js';

const isJob = ({ type }) => /^PARHELION\.job\b/.test(type);
const runs = ({ nodes }) => nodes.some(({ state }) => !['OFFLINE', 'START_FAILED', 'STOP_FAILED'].includes(state));

// A sync takes the files of the node that serves the page.
function serviceActions(resource) {
  const { name, enabled } = resource;
  const button = (label, title, role, ...words) => actionButton(label, { title, role, argv: ['cluster', 'service', ...words, name] });
  const copy = `Copy the files of ${name} from ${store.session.node} to the other nodes`;
  return [
    runs(resource) ? '' : button(`Start ${name}`, `Start the service ${name}`, 'operate', 'start'),
    enabled ? button(`Stop ${name}`, `Stop the service ${name}, until it is started again`, 'operate', 'stop') : '',
    runs(resource) ? button('Reload', `Make ${name} read its configuration again`, 'admin', 'reload') : '',
    button(`Sync from ${store.session.node}`, copy, 'admin', 'sync'),
    runs(resource) ? button('Sync and reload', `${copy}, and reload it`, 'admin', 'sync', '--reload') : '',
  ];
}

function jobActions(resource) {
  const proposal = { title: `Run ${resource.name}, and wait for its end`, role: 'admin', argv: ['cluster', 'job', 'run', resource.name] };
  return runs(resource) ? actionButton('Run now', proposal) : '';
}

function listing(noun, resources, actions) {
  const row = (resource) => [html`<b>${resource.name}</b>`, badge(resourceLook(resource)), html`<div class="row">${actions(resource)}</div>`];
  return resources.length ? section(`${noun}s`, table([noun, 'State', 'Actions'], resources.map(row))) : '';
}

export function servicesAndJobs({ resources }) {
  const services = cached('services', store.state.last_commit, () => runJson('cluster', 'service', 'list')).value ?? [];
  return [
    listing('Service', resources.filter((resource) => services.some(({ name }) => name === resource.name)), serviceActions),
    listing('Job', resources.filter(isJob), jobActions),
  ];
}
