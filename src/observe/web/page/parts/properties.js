// The properties of a group or a resource, with their help. The answer of the cluster, and so that of Validate, appears beside the field.
import { html } from '../vendor/lit-html.js';
import { run } from '../core/api.js';
import { hasRole, isLive, redraw, update } from '../core/store.js';
import { commandLine } from '../core/words.js';
import { roleNote } from './command.js';
import { field } from './field.js';
import { badge, onSubmit } from './widgets.js';

const FIRST_ROWS = 8;
const LIMITS = {
  NONE: 'Cannot be changed.',
  AT_CREATION: 'Set at creation.',
  WHEN_DISABLED: 'Disable the resource to change it.',
};

// drafts: name -> typed text. known: name -> value in the cluster.
// answers: name -> {value, ok, text} of the last attempt; only {value} while the command runs.
let editor = {};

async function save(name, value, argv) {
  const { answers } = editor;
  update(answers, { [name]: { value } });
  update(answers, { [name]: { value, ...(await run(argv)) } });
}

function discard(name) {
  delete editor.drafts[name];
  redraw();
}

function answerText({ ok, text }) {
  if (ok === undefined) return badge(['motion', 'Validating …']);
  return ok ? html`${badge(['run', 'Saved.'])} <small>${text}</small>` : html`<p class="refusal">${text}</p>`;
}

function row({ name, value, type, tunable, description, values = {} }, command, object) {
  // A draft ends when the cluster takes its value. It is not enough that both are equal: just after a save, value is still the old one.
  if (editor.known[name] !== value && editor.drafts[name] === value) delete editor.drafts[name];
  editor.known[name] = value;
  const text = editor.drafts[name] ?? value;
  const answer = editor.answers[name]?.value === text ? editor.answers[name] : null;
  const isChanged = text !== value && !answer?.ok;
  const argv = [command, 'set', '-p', `${name}=${text}`, object];
  const perNode = Object.entries(values).map(([node, own]) => `On ${node}: ${own}.`);
  return html`
    <form class="property" @submit=${onSubmit(() => isChanged && save(name, text, argv))}>
      ${field(editor.drafts, {
        name,
        label: name,
        default: value,
        help: [description.replace(/([^.])$/, '$1.'), LIMITS[tunable], ...perNode].join(' '),
        choices: type === 'BOOLEAN' ? ['TRUE', 'FALSE'] : null,
        readOnly: !hasRole('admin') || !isLive() || tunable === 'NONE' || tunable === 'AT_CREATION',
        invalid: answer?.ok === false,
      })}
      <div>
        ${isChanged ? html`
          <div class="row">
            <button class="primary">Validate and save</button>
            <button type="button" @click=${() => discard(name)}>Discard</button>
            <code class="dim">${commandLine(argv)}</code>
          </div>` : ''}
        <div role="status">${answer && answerText(answer)}</div>
      </div>
    </form>`;
}

// command: the one whose "set" changes the object.
export function propertyEditor(command, object, properties) {
  const key = `${command} ${object}`;
  if (editor.key !== key) editor = { key, drafts: {}, known: {}, answers: {}, filter: '', showsAll: false };
  const found = properties.filter(({ name, description }) => `${name} ${description}`.toLowerCase().includes(editor.filter.toLowerCase()));
  const shown = editor.showsAll ? found : found.slice(0, FIRST_ROWS);
  return html`
    <div class="row">
      <input type="search" aria-label="Find a property" placeholder="Find a property" .value=${editor.filter}
             @input=${(event) => update(editor, { filter: event.target.value })}>
      ${hasRole('admin') ? '' : html`<small>You cannot change properties. ${roleNote('admin')}</small>`}
    </div>
    <div>${found.length ? shown.map((property) => row(property, command, object)) : 'No property has these words.'}</div>
    ${shown.length < found.length ? html`<p><button @click=${() => update(editor, { showsAll: true })}>Show all ${found.length}</button></p>` : ''}`;
}
