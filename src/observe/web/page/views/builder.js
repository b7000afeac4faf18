// Agent Builder: the questions of scdsbuilder as a form. The server generates the agent, and agentcheck tests it.
import { html } from '../vendor/lit-html.js';
import { cached, call, get } from '../core/api.js';
import { hasRole, update } from '../core/store.js';
import { roleNote } from '../parts/command.js';
import { field } from '../parts/field.js';
import { badge, download, loaded, onSubmit, output } from '../parts/widgets.js';

const values = {};
const build = { busy: false, agent: null, error: '' };

async function generate() {
  update(build, { busy: true, agent: null, error: '' });
  try {
    update(build, { agent: await call('POST', 'builder', { values }), busy: false });
  } catch (error) {
    update(build, { error: error.message, busy: false });
  }
}

function result({ file, archive, commands, check }) {
  const save = () => download(file, Uint8Array.from(atob(archive), (letter) => letter.charCodeAt(0)));
  return html`
    <p><button type="button" class="primary" @click=${save}>Download ${file}</button></p>
    ${output(check.output, check.exit === 0)}
    <h2>The same in a terminal</h2>
    ${output(commands.join('\n'))}`;
}

function progress({ busy, agent, error }) {
  if (busy) return badge(['motion', 'Generating and checking …']);
  if (agent) return badge(agent.check.exit === 0 ? ['run', 'agentcheck found no fault in the files'] : ['risk', 'The agent did not pass agentcheck']);
  return html`<span class="refusal">${error}</span>`;
}

export default function builder() {
  return html`
    <div class="stack">
      <h1>Build an agent</h1>
      <p class="lead">Say how your application starts and stops. You get a resource type with its source code.</p>
    </div>
    ${loaded(cached('builder', 0, () => get('builder')), ({ fields }) => html`
      <form class="with-result" @submit=${onSubmit(generate)}>
        <div class="fields">${fields.map((about) => field(values, about))}</div>
        <div class="stack result">
          <h2>Your agent</h2>
          <p class="dim">${hasRole('admin') ? 'Nothing is installed in the cluster.' : roleNote('admin')}</p>
          <p><button class=${build.agent ? '' : 'primary'} ?disabled=${build.busy || !hasRole('admin')}>Generate and check</button></p>
          <p role="status">${progress(build)}</p>
          ${build.agent && result(build.agent)}
        </div>
      </form>`)}`;
}
