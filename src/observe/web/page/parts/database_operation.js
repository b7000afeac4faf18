// The operation of a database, or the roll, that is under way, or has failed.
import { html } from '../vendor/lit-html.js';
import { actionButton } from './command.js';

export function operationNotice(name, { operations = [] }) {
  const { kind, by, state, doing } = operations.find(({ database }) => database === name) ?? {};
  const text = { running: `is ${doing}`, undoing: 'is being undone', failed: `has failed while ${doing}` }[state];
  if (!text) return '';
  const label = 'Cancel the operation';
  const argv = ['cluster', 'operation', 'cancel', name];
  return html`
    <div class="row apart">
      <p role="status">The operation <b>${kind}</b> of ${by} ${text}. <code>cluster operation wait ${name}</code> has its output.</p>
      ${state === 'running' ? actionButton(label, { title: `${label}: ${name}`, argv, role: 'admin' }) : ''}
    </div>`;
}
