// Replay: the overview during a past incident, one change at a time. The states come from "cluster timeline --at".
import { html } from '../vendor/lit-html.js';
import { incidentAt } from '../core/api.js';
import { withStates } from '../core/states.js';
import { link, update } from '../core/store.js';
import { clock, duration } from '../core/words.js';
import { balance } from '../parts/balance.js';
import { clusterMap } from '../parts/map.js';
import { loaded } from '../parts/widgets.js';

const STEP_MS = 1100;
const RESOURCE_STEP_MS = 300;

const player = { step: 0, timer: 0 };

function pauseAt(step) {
  clearTimeout(player.timer);
  update(player, { step, timer: 0 });
}

function playFrom(step, steps) {
  pauseAt(step);
  if (step < steps.length - 1) player.timer = setTimeout(playFrom, steps[step].resource ? RESOURCE_STEP_MS : STEP_MS, step + 1, steps);
}

function controls(steps, step) {
  const last = steps.length - 1;
  return html`
    <div class="row player">
      <button class="primary" @click=${() => (player.timer ? pauseAt(step) : playFrom(step < last ? step + 1 : 0, steps))}>
        ${player.timer ? 'Pause' : 'Play'}
      </button>
      <input type="range" aria-label="Step" aria-valuetext=${steps[step].text} max=${last} .value=${step}
             @input=${(event) => pauseAt(event.target.valueAsNumber)}>
      <small>Step ${step} of ${last}</small>
    </div>`;
}

function scene(present, { before, incidents }) {
  const begin = incidents[0].at;
  const facts = incidents.flatMap((incident) => incident.facts).filter((fact) => fact.changes || fact.kind === 'decision');
  const steps = [{ at: begin, text: 'Before the incident', changes: before }, ...facts];
  const step = Math.min(player.step, steps.length - 1);
  const past = steps.slice(0, step + 1);
  const status = withStates(present, (node, key) => past.findLast(({ changes }) => key in (changes?.[node] ?? {}))?.changes[node][key]);
  const [what, ...why] = steps[step].text.split(' - ');
  // The journal does not have the past votes of quorum devices.
  const knowsVotes = !status.quorum.devices.length && status.nodes.every((node) => node.state);
  return html`
    ${controls(steps, step)}
    <div class="opening">
      <div class="stack">
        <p class="lead">${clock(begin)} + ${duration(steps[step].at - begin)}</p>
        <h1 class="long">${what}</h1>
        <p class="dim">${why.join(' - ')}</p>
      </div>
      ${knowsVotes ? balance(status) : ''}
    </div>
    ${clusterMap({ status })}`;
}

addEventListener('hashchange', () => pauseAt(0));

export default function replay({ status }, { name }) {
  return html`
    <div class="row apart">
      <strong class="stamp">Replay of the past, with the configuration of today.</strong>
      <a class="button" href=${link('overview')}>Back to the present</a>
    </div>
    ${loaded(incidentAt(name), (reply) => scene(status, reply))}`;
}
