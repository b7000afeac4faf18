// A form whose result is a command. It shows the command while the user types.
import { html } from '../vendor/lit-html.js';
import { hasRole, isLive, update } from '../core/store.js';
import { commandBox, propose, roleNote } from './command.js';
import { field } from './field.js';
import { onSubmit } from './widgets.js';

const typed = new Map();

export const option = (name, value) => (value ? [name, value] : []);
export const eachLine = (name, text) => text.split('\n').flatMap((line) => option(name, line.trim()));

// id: a prefix that makes the names of the fields unique. A field with when(values) is shown only if that is true.
// help may be a function of the text of its field.
// argv(values) gets the trimmed text of each field; "" for one that is not shown. A field with isFile chooses the standard input.
export function commandForm({ id, title, fields, argv, isOpen = false }) {
  if (!typed.has(id)) typed.set(id, {});
  const texts = typed.get(id);
  const keyOf = ({ name }) => `${id}-${name}`;
  const all = Object.fromEntries(fields.map((about) => [about.name, (texts[keyOf(about)] ?? about.choices?.[0] ?? '').trim()]));
  const shown = fields.filter(({ when }) => !when || when(all));
  const values = Object.fromEntries(fields.map((about) => [about.name, shown.includes(about) ? all[about.name] : '']));
  const helpOf = ({ name, help }) => (typeof help === 'function' ? help(values[name]) : help);
  const onDone = () => update(texts, Object.fromEntries(fields.map((about) => [keyOf(about), undefined])));
  const onContinue = (form) => propose({ title, argv: argv(values), file: form.querySelector('[type=file]')?.files[0], onDone });
  return html`
    <details class="form" id="form-${id}" ?open=${isOpen}>
      <summary>${title}</summary>
      <form class="stack" aria-label=${title} @submit=${onSubmit(onContinue)}>
        <div class="fields">${shown.map((about) => field(texts, { ...about, name: keyOf(about), help: helpOf(about) }))}</div>
        ${commandBox(argv(values), shown.some(({ isFile }) => isFile) && 'FILE')}
        <p class="row">
          <button class="primary" ?disabled=${!isLive() || !hasRole('admin')}>Continue</button>
          <small>${hasRole('admin') ? '' : roleNote('admin')}</small>
        </p>
      </form>
    </details>`;
}
