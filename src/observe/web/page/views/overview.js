// Overview: must I do something, and what? Problems come first, then the picture of the cluster.
import { html } from '../vendor/lit-html.js';
import { incidents, simulation } from '../core/api.js';
import { inBurst } from '../core/connection.js';
import { allGroups, byCause, machineOf, placesOf } from '../core/states.js';
import { isLive, link } from '../core/store.js';
import { clock, count, duration, fewNames, lengthOf, list } from '../core/words.js';
import { balance } from '../parts/balance.js';
import { actionButton, commandBox } from '../parts/command.js';
import { clusterMap, linkTable } from '../parts/map.js';
import { badge } from '../parts/widgets.js';

const LEVELS = { down: 'Down', risk: 'At risk', motion: 'In motion' };
const RECENT = 5; // interruptions
const PROBLEMS_OPEN = 4; // more are folded, so that the picture stays in sight

const runningGroups = (status) => status.groups.filter((group) => placesOf(group).length);
const interruptions = () => (incidents().value ?? []).flatMap((incident) => incident.interruptions.toReversed());

export function headline({ problems, status }) {
  const off = status.groups.filter((group) => !placesOf(group).length);
  if (!isLive()) return 'The present state is not known';
  if (problems.length) return problems[0].title;
  if (!status.groups.length) return 'Ready for the first service';
  if (!off.length) return 'Everything runs';
  return off.length === 1 ? `${off[0].name} is switched off` : `${off.length} groups are switched off`;
}

function cure({ title, cure: advice, command, group }) {
  return html`
    <div class="cure">
      <p>${advice} ${group ? html`<a href=${link('groups', group)}>Open ${group}</a>` : ''}</p>
      ${command ? html`<div class="row">${commandBox(command)} ${actionButton('Dry run', { title, argv: command, primary: true, isLocal: !isLive() })}</div>` : ''}
    </div>`;
}

const detail = (problem) => problem.detail + (problem.until ? ` That times out at ${new Date(problem.until).toLocaleTimeString()}.` : '');
const ownWords = (problem) => (problem.output ? html`<pre class="refusal">${problem.output}</pre>` : '');

function problemRow(problem) {
  return html`
    <li class="problem">
      ${badge([problem.level, LEVELS[problem.level]])}
      <div><strong>${problem.title}</strong><p class="dim">${detail(problem)}</p>${ownWords(problem)}</div>
      ${cure(problem)}
    </li>`;
}

function calmSummary(status) {
  const nodes = count(status.nodes.filter((node) => node.member).length, 'node');
  const running = runningGroups(status).length;
  if (running) return html`<p class="lead">${count(running, 'group')} on ${nodes}. Nothing needs you.</p>`;
  if (status.groups.length) return html`<p class="lead">Nothing has failed. No service runs until you bring a group online.</p>`;
  return html`
    <p class="lead">The cluster has ${nodes}. Give it a program and an address, and it keeps them available.</p>
    <p><a class="button primary" href=${link('new')}>Add a service</a></p>`;
}

function summary(state) {
  const [first, ...others] = state.problems;
  const folded = others.slice(PROBLEMS_OPEN);
  if (!isLive()) return html`<h1>${headline(state)}</h1><ul>${state.problems.map(problemRow)}</ul>`;
  if (!first) return html`<h1>${headline(state)}</h1>${calmSummary(state.status)}`;
  return html`
    <h1 class=${first.level}>${first.title}</h1>
    <p class="lead">${detail(first)}</p>
    ${ownWords(first)}
    ${cure(first)}
    ${others.length ? html`<ul aria-label="Other problems">${others.slice(0, PROBLEMS_OPEN).map(problemRow)}</ul>` : ''}
    ${folded.length ? html`<details><summary>${count(folded.length, 'more problem')}</summary><ul>${folded.map(problemRow)}</ul></details>` : ''}`;
}

// What the death of its machine would mean for a group. Nothing is said while the simulation is older than the state.
function forecast(group, node) {
  if (!isLive() || inBurst()) return '';
  const { value, loading } = simulation('crash', machineOf(node));
  const fate = !loading && value?.groups.find((story) => story.group === group.name);
  if (!fate) return '';
  const opening = `If ${machineOf(node)} dies:`;
  if (!fate.back) return badge(['risk', `${opening} ${value.sides[0]?.survives === false ? 'no quorum' : 'no node takes it'}`]);
  if (!fate.interrupted) return html`${opening} still runs on <b>${fewNames(fate.after, 'node')}</b>`;
  return html`${opening} <b>${list(fate.after)}</b> in ${value.no_history.length ? 'at least ' : ''}${duration(fate.interrupted_ms)}`;
}

const timelineLink = ({ decided_at: at, group }) => link('timeline', at, { group });

// The groups whose last interruption took them away from this node.
function departures(node) {
  const last = new Map(interruptions().reverse().map((gap) => [gap.group, gap]));
  return [...last.values()].filter((gap) => gap.from === node.name && gap.to && gap.to !== gap.from).slice(0, RECENT).map((gap) => html`
    <a class="departure row apart" href=${timelineLink(gap)}><span><b>${gap.group}</b> went to ${gap.to}</span> ${lengthOf(gap)}</a>`);
}

function nodeActions({ name }, status) {
  const hasGroups = allGroups(status).some((group) => placesOf(group).some((place) => machineOf(place) === name));
  return html`
    <div class="row node-actions">
      <a class="button" href=${link('whatif', name)} title="What if ${name} dies?">What if it dies?</a>
      ${hasGroups ? actionButton('Evacuate', { title: `Move all groups away from ${name}`, argv: ['clnode', 'evacuate', name] }) : ''}
    </div>`;
}

function recent() {
  const causes = (incidents().value ?? []).flatMap(byCause).slice(0, RECENT);
  const groupsOf = (gaps) => fewNames([...new Set(gaps.map(({ group }) => group || 'All groups'))], 'group');
  return !causes.length ? '' : html`
    <section>
      <h2>Latest interruptions</h2>
      <div class="recent">
        ${causes.map(([gap, ...others]) => html`
          <a href=${timelineLink(gap)}>
            <span class="time">${gap.to ? lengthOf(gap) : 'stopped'}</span> <b>${groupsOf([gap, ...others])}</b>
            <small>${clock(gap.at)} · ${gap.cause}</small>
          </a>`)}
      </div>
    </section>`;
}

const links = (status) => (!status.paths.length ? '' : html`
  <details class="listing"><summary>${count(status.paths.length, 'link')} of the interconnect</summary>${linkTable(status)}</details>`);

export default function overview(state) {
  const { status, problems } = state;
  return html`
    <div class="opening"><div class="stack">${summary(state)}</div>${isLive() ? balance(status) : ''}</div>
    ${status.operations?.some(({ kind, ended }) => kind === 'roll' && !ended) ? html`<p><a href=${link('nodes')}>Watch the roll</a></p>` : ''}
    ${isLive() ? '' : html`<p><strong class="stamp">The last known state</strong></p>`}
    ${clusterMap({ status, problems, cardNote: forecast, laneEnd: (node) => (node.member ? nodeActions(node, status) : departures(node)) })}
    ${recent()}
    <p><a class="button" href=${link('availability')}>Availability</a></p>
    ${links(status)}`;
}
