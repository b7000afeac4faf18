// The replication slots of a database, and whether each would survive a failover.
import { html } from '../vendor/lit-html.js';
import { cached, run } from '../core/api.js';
import { hasRole } from '../core/store.js';
import { count, size } from '../core/words.js';
import { roleNote } from './command.js';
import { primaryOf } from './replicas.js';
import { badge, loaded, table } from './widgets.js';

const TONES = { safe: 'run', syncing: 'motion', stays: 'risk', lost: 'down' };

function row({ name, kind, database = '', active, kept_bytes: kept, state, why = '', missing_on: missing }) {
  const nodes = state === 'syncing' && missing.length ? ` (${missing.join(', ')})` : '';
  return [html`<b>${name}</b>`, kind, database, active ? 'connected' : 'away', size(kept), badge([TONES[state], state]), why + nodes];
}

// runJson() has only the rights of a reader.
async function readSlots(name) {
  const { ok, stdout, text } = await run(['cluster', 'database', 'slots', '--deadline', '20', '--json', name]);
  if (!ok) throw new Error(text);
  return JSON.parse(stdout);
}

// Each reading is a request to the whole cluster, so the list is read again only when the values change.
function list(name, { node, values }) {
  if (!hasRole('admin')) return html`<p class="dim">${roleNote('admin')}</p>`;
  const version = [node, values.slots, values.slots_unsafe, values.slot_bytes, values.left_behind].join(' ');
  const answer = cached(`slots ${name}`, version, () => readSlots(name));
  return loaded(answer, (slots) => table(['Slot', 'Kind', 'Database', 'Consumer', 'Keeps', 'State', 'Why'], slots.map(row), 'There is none.'));
}

export function databaseSlots(database) {
  const primary = primaryOf(database);
  const { slots, slots_unsafe: unsafe } = primary?.values ?? {};
  if (!slots) return '';
  return html`<h3>${count(Number(slots), 'replication slot')}, ${Number(unsafe) ? `${unsafe} not safe` : 'all safe'}</h3>${list(database.name, primary)}`;
}
