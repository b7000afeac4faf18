// <time-chart>: phases that add up to a total, and below them the methods on the same scale. Drag to zoom.
//
// Its property `chart` is {title, ms, phases: [{name, at, ms}], methods: [{resource, method, node, at, ms, ok}], marks: [{label, at, kind}]}.
// Times are ms from the beginning. The zoom is in the address of the page (from, to), so a link keeps it.
import { html, render, svg } from '../vendor/lit-html.js';
import { link, route } from '../core/store.js';
import { duration } from '../core/words.js';
import { copyButton, download } from './widgets.js';

const PHASES = {
  detection: ['to notice', 'No sign of life on any link.'],
  lease: ['for the lease', 'Then the node runs nothing.'],
  stop: ['to stop'],
  failed: ['failed starts'],
  wait: ['waiting'],
  start: ['to start'],
};
const EXPORTED_STYLES = ['fill', 'stroke', 'stroke-width', 'stroke-dasharray', 'font-family', 'font-size', 'font-weight', 'text-anchor'];
const SPAN_MIN_MS = 4;

// In pixels.
const ROWS_TOP = 108;
const ROW = 42;
const LABELS = 260;
const PHASE_LABEL = 108;
const NARROW = 640; // a narrower chart has its labels above the bars
const LETTER = 7;
const DRAG_MIN = 6;

const ifFits = (text, width) => (text && text.length * LETTER < width ? text : '');
const shortened = (text, width) => ifFits(text, width) || `${text.slice(0, width / LETTER - 1)}…`;
const methodTime = (method) => (method.measured === false ? 'not known' : duration(method.ms));
const methodText = (method) => `${method.method} on ${method.node}${method.ok === false ? ' failed' : ''}`;
const describe = (method) => `${method.resource}: ${methodText(method)}; at ${duration(method.at)}, length ${methodTime(method)}`;

// The visible times, and the conversion between times and pixels.
function scaleOf(chart, width) {
  const { params } = route();
  const isZoomed = Number(params.to) - Number(params.from) >= 1 && params.from >= 0 && params.from < chart.ms;
  const [from, to] = isZoomed ? [Number(params.from), Math.min(params.to, chart.ms)] : [0, Math.max(chart.ms, 1)];
  const [left, right] = [width < NARROW ? 0 : LABELS, width - 2];
  const clamp = (x) => Math.min(right, Math.max(left, x));
  return {
    from, to, left, right, isZoomed,
    shows: ({ at, ms = 0 }) => at + ms >= from && at <= to,
    x: (ms) => clamp(left + ((ms - from) * (right - left)) / (to - from)),
    time: (x) => from + ((clamp(x) - left) * (to - from)) / (right - left),
  };
}

function ticks({ from, to, left, right, x }) {
  const least = Math.max(1, ((to - from) * 80) / (right - left));
  const step = [1, 2, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(least))).find((ms) => ms >= least);
  const times = Array.from({ length: (to - from) / step + 1 }, (_, i) => (Math.ceil(from / step) + i) * step);
  return times.filter((ms) => x(ms) < right - 56).map((ms) => svg`
    <path class="rule" d="M${x(ms)} 80v18"/>
    <text class="lesser" x=${x(ms) + 6} y="94">${ms < 1000 ? `${ms} ms` : `${ms / 1000} s`}</text>`);
}

function phaseBar({ name, at, ms }, { x, left }, bottom) {
  const width = x(at + ms) - x(at);
  return svg`
    <rect class="phase ${name}" x=${x(at)} width=${Math.max(1, width - 2)} height="12" rx="2"/>
    ${left ? svg`
      <path class="rule" d="M${x(at)} ${ROWS_TOP}V${bottom}"/>
      <text class="lesser" x=${x(at) + 12} y=${ROWS_TOP + 25}>${ifFits(PHASES[name][1], width - 12)}</text>` : ''}`;
}

// The label of a short phase moves aside, and a line leads to its bar.
function phaseLabels(phases, { x, left, right }) {
  const width = Math.min(PHASE_LABEL, (right - left) / phases.length);
  const placeOf = (i) => (i < phases.length ? Math.max(left + i * width, Math.min(x(phases[i].at), placeOf(i + 1) - width)) : right);
  return phases.map(({ name, at, ms }, i) => svg`
    ${placeOf(i) === x(at) ? '' : svg`<path class="leader" d="M${x(at) + 1} 12v7H${placeOf(i) + 1}v6"/>`}
    <text class=${left ? 'total' : 'name'} x=${placeOf(i)} y="44">${duration(ms)}</text>
    <text class="lesser" x=${placeOf(i)} y="63">${shortened(PHASES[name][0], width)}</text>`);
}

function methodRow(method, row, { x, left, right, shows }) {
  const kind = /stop/i.test(method.method) ? 'stop' : 'start';
  const width = Math.max(2, x(method.at + method.ms) - x(method.at));
  return svg`
    <g transform="translate(0 ${ROWS_TOP + row * ROW})">
      <title>${describe(method)}</title>
      ${left ? svg`
        <text class="name" y="17">${shortened(method.resource, left - 110)}</text>
        <text class="lesser" y="34">${shortened(methodText(method), left - 16)}</text>` : svg`
        <text class="lesser" y="17">${shortened(`${method.resource}: ${methodText(method)}`, right - 70)}</text>`}
      <text class="right" x=${(left || right) - 14} y="17">${methodTime(method)}</text>
      ${shows(method) ? svg`
        <rect class="method ${method.ok === false ? 'failed' : kind}" x=${x(method.at)} y=${left ? 9 : 24}
              width=${width} height=${left ? 22 : 14} rx="3"/>` : ''}
    </g>`;
}

// Each mark has its label on a line of its own, so that labels never overlap.
function markLine({ label, at, kind }, line, { x }, bottom) {
  const y = bottom + 18 * (line + 1);
  const before = Boolean(ifFits(label, x(at) - 20));
  return svg`
    <g class="mark ${kind}">
      <path d="M${x(at)} ${kind === 'end' ? 0 : ROWS_TOP}V${y}"/>
      <text class=${before ? 'right' : ''} x=${x(at) + (before ? -8 : 8)} y=${y}>${label}</text>
    </g>`;
}

// The chart as a file that needs no style sheet, with its title and a margin.
function standalone(original) {
  const copy = original.cloneNode(true);
  const copies = copy.querySelectorAll('*');
  const [width, height] = [original.clientWidth + 48, original.clientHeight + 88];
  original.querySelectorAll('*').forEach((element, i) => {
    for (const name of EXPORTED_STYLES) copies[i].setAttribute(name, getComputedStyle(element).getPropertyValue(name));
  });
  for (const [name, value] of Object.entries({ width, height, viewBox: `-24 -64 ${width} ${height}` })) copy.setAttribute(name, value);
  return new XMLSerializer().serializeToString(copy).replaceAll(/<!--.*?-->/g, '');
}

class TimeChart extends HTMLElement {
  #chart;
  #drag = null; // the two ends, in pixels
  #showsMonitors = false;
  #observer = new ResizeObserver(() => requestAnimationFrame(() => this.#draw()));

  set chart(chart) {
    this.#chart = chart;
    this.#draw();
  }

  connectedCallback() {
    this.#observer.observe(this);
    this.#draw();
  }

  disconnectedCallback() {
    this.#observer.disconnect();
  }

  #zoom(begin, end) {
    const { view, name, params: { from, to, ...others } } = route();
    const span = Math.max(SPAN_MIN_MS, Math.round(end - begin));
    const start = Math.max(0, Math.min(Math.round(begin), this.#chart.ms - span));
    location.replace(link(view, name, span < this.#chart.ms ? { ...others, from: start, to: start + span } : others));
  }

  #onPointer(event, scale) {
    const x = event.clientX - this.getBoundingClientRect().x;
    if (event.type === 'pointerdown' && event.button === 0) {
      event.currentTarget.setPointerCapture(event.pointerId);
      this.#drag = [x, x];
    }
    if (!this.#drag) return;
    this.#drag[1] = x;
    const [a, b] = [Math.min(...this.#drag), Math.max(...this.#drag)];
    if (event.type === 'pointerup' && b - a >= DRAG_MIN && b > scale.left) this.#zoom(scale.time(a), scale.time(b));
    if (event.type === 'pointerup' || event.type === 'pointercancel') this.#drag = null;
    this.#draw();
  }

  #tools({ from, to, isZoomed }) {
    const quarter = (to - from) / 4;
    const button = (label, begin, end, works = isZoomed) => html`
      <button aria-disabled=${!works} @click=${() => this.#zoom(begin, end)}>${label}</button>`;
    const toggleMonitors = (event) => {
      this.#showsMonitors = event.target.checked;
      this.#draw();
    };
    return html`
      <div class="row tools">
        ${button('Zoom in', from + quarter, to - quarter, true)}
        ${button('Earlier', from - quarter, to - quarter)}
        ${button('Later', from + quarter, to + quarter)}
        ${button('Show all', 0, Infinity)}
        <small role="status">${isZoomed ? `${duration(from)} to ${duration(to)}` : 'Drag to zoom.'}</small>
        <label><input type="checkbox" @change=${toggleMonitors}> Fault monitors</label>
        ${copyButton(location.href, 'Copy link')}
        <button @click=${() => download('timeline.svg', standalone(this.querySelector('svg')))}>Save as SVG</button>
      </div>`;
  }

  #draw() {
    const width = this.clientWidth;
    if (!width) return;
    const { title, phases, marks } = this.#chart;
    const methods = this.#chart.methods.filter(({ method }) => this.#showsMonitors || !method.startsWith('Monitor'));
    const scale = scaleOf(this.#chart, width);
    const bottom = ROWS_TOP + Math.max(1, methods.length) * ROW;
    const height = bottom + 18 * marks.length + 8;
    const pointer = (event) => this.#onPointer(event, scale);
    const drag = this.#drag;
    render(html`
      <svg width="100%" height=${height} role="img" aria-label=${title}
           @pointerdown=${pointer} @pointermove=${pointer} @pointerup=${pointer} @pointercancel=${pointer}>
        <rect class="paper" x="-24" y="-64" width=${width + 48} height=${height + 88}/>
        <text class="total" y="-26">${title}</text>
        ${phases.filter(scale.shows).map((phase) => phaseBar(phase, scale, bottom))}
        ${phaseLabels(phases.filter(scale.shows), scale)}
        ${ticks(scale)}
        ${marks.filter(scale.shows).map((mark, line) => markLine(mark, line, scale, bottom))}
        ${methods.map((method, row) => methodRow(method, row, scale))}
        ${drag && svg`<rect class="selection" x=${Math.min(...drag)} width=${Math.abs(drag[1] - drag[0])} height=${bottom}/>`}
      </svg>
      <ol class="spoken">
        ${phases.map(({ name, ms }) => html`<li>${duration(ms)} ${PHASES[name][0]}</li>`)}
        ${methods.map((method) => html`<li>${describe(method)}</li>`)}
        ${marks.map(({ label, at }) => html`<li>${label} at ${duration(at)}</li>`)}
      </ol>
      ${this.#tools(scale)}`, this);
  }
}

customElements.define('time-chart', TimeChart);
