// A field of a form with its label and help. It keeps its text in values[name].
import { html } from '../vendor/lit-html.js';
import { update } from '../core/store.js';

function control(values, { name, choices, suggestions = [], required, readOnly, invalid, lines, isFile, default: initial }) {
  const value = values[name] ?? initial ?? '';
  const edit = (event) => update(values, { [name]: event.target.value });
  if (isFile) return html`<input type="file" id="field-${name}" aria-describedby="help-${name}" ?required=${required}>`;
  if (lines) {
    return html`
      <textarea id="field-${name}" aria-describedby="help-${name}" rows=${lines} spellcheck="false" .value=${value} @input=${edit}></textarea>`;
  }
  if (choices?.length && !readOnly) {
    return html`
      <select id="field-${name}" aria-describedby="help-${name}" @change=${edit}>
        ${choices.map((choice) => html`<option .selected=${choice === value}>${choice}</option>`)}
      </select>`;
  }
  return html`
    <input id="field-${name}" aria-describedby="help-${name}" aria-invalid=${Boolean(invalid)} list="suggestions-${name}" autocomplete="off"
           autocapitalize="off" spellcheck="false" ?required=${required} ?readonly=${readOnly} .value=${value} @input=${edit}>
    <datalist id="suggestions-${name}">${suggestions.map((suggestion) => html`<option value=${suggestion}></option>`)}</datalist>`;
}

export function field(values, about) {
  return html`
    <div class="field">
      <label for="field-${about.name}">${about.label}${about.required ? html` <small>required</small>` : ''}</label>
      ${control(values, about)}
      <small id="help-${about.name}">${about.help}</small>
    </div>`;
}
