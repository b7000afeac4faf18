// The last roll: how far it has come, and what it has said.
import { html } from '../vendor/lit-html.js';
import { cached, run } from '../core/api.js';
import { hasRole } from '../core/store.js';
import { clock, list } from '../core/words.js';
import { roleNote } from './command.js';
import { operationNotice } from './database_operation.js';
import { loaded, output } from './widgets.js';

const NAME = 'cluster.roll';
const theRoll = (operations) => operations.find(({ kind }) => kind === 'roll');

// Only an admin may read it, so the answer is not shared with other pages.
async function readOutput() {
  const { ok, stdout, text } = await run(['cluster', 'operation', 'list', '--json']);
  if (!ok) throw new Error(text);
  return theRoll(JSON.parse(stdout).operations)?.output ?? [];
}

export function lastRoll(status) {
  const roll = theRoll(status.operations ?? []);
  if (!roll) return '';
  const { id, serial, state, by, began, ended, pending = [] } = roll;
  const end = ended ? `, and has ${state === 'done' ? 'finished all nodes' : 'stopped'} at ${clock(ended)}` : '';
  const draw = (lines) => (lines.length ? output(lines.join('\n'), state !== 'failed') : '');
  return html`
    <section class="roll stack">
      <h2>${ended ? 'The last roll' : 'A roll is under way'}</h2>
      <p>${by} began it at ${clock(began)}${end}. ${pending.length ? `Not finished: ${list(pending)}.` : ''}</p>
      ${operationNotice(NAME, status)}
      ${hasRole('admin') ? loaded(cached('roll', `${id} ${serial}`, readOutput), draw) : html`<p class="dim">Its output: ${roleNote('admin')}</p>`}
    </section>`;
}
