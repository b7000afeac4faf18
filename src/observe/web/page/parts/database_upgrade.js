// A major upgrade of a database that has not ended.
import { html } from '../vendor/lit-html.js';
import { actionButton } from './command.js';

const PHASES = {
  converting: 'A major upgrade converts the data. No node can become the primary meanwhile.',
  switched: 'A major upgrade has switched to the new version, and is not complete yet.',
  unconfirmed: 'A major upgrade is not confirmed.',
  confirmed: 'A major upgrade is confirmed. Confirm it again when all nodes are up.',
  back: 'A major upgrade is taken back. It ends with cluster database upgrade --back, when all nodes are up.',
};

export function upgradeNotice({ name, nodes }) {
  const phase = nodes.find(({ values }) => values?.upgrade)?.values.upgrade;
  if (!phase) return '';
  const kept = nodes.find(({ values }) => values?.old_copy);
  const copy = kept ? `${kept.node} keeps the old copy, of version ${kept.values.old_copy}.` : 'No running node has the old copy.';
  const label = 'Confirm the upgrade';
  const argv = ['cluster', 'database', 'upgrade', '--confirm', name];
  return html`
    <div class="row apart">
      <p>${PHASES[phase]} ${['switched', 'unconfirmed'].includes(phase) ? copy : ''}</p>
      ${phase.endsWith('confirmed') ? actionButton(label, { title: `${label}: ${name}`, argv, role: 'admin' }) : ''}
    </div>`;
}
