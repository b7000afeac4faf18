// Arcs above columns of equal width: links between nodes, and dependencies between resources. The columns say the same in words.
import { html, svg } from '../vendor/lit-html.js';

const HEIGHT = 100;

// arcs: [{from, to, kind, label}]; from and to are column numbers. Arcs between the same columns lie inside each other.
export function arcs(columns, list) {
  const widest = Math.max(...list.map(({ from, to }) => Math.abs(to - from)));
  const placed = list.map((arc, i) => {
    const twinsBefore = list.slice(0, i).filter(({ from, to }) => from === arc.from && to === arc.to).length;
    const span = Math.abs(arc.to - arc.from);
    const height = Math.max(6, 88 * (span / widest) ** 0.9 - 16 * twinsBefore);
    return { ...arc, height, middle: (50 * (arc.from + arc.to + 1)) / columns, radius: (50 * span) / columns };
  });
  return html`
    <svg class="arcs" width="100%" height=${list.length ? HEIGHT : 12} aria-hidden="true">
      ${placed.map(({ kind, middle, radius, height }) => svg`<ellipse class=${kind} cx="${middle}%" cy=${HEIGHT} rx="${radius}%" ry=${height}/>`)}
      ${placed.map(({ label, middle, height }) => label && svg`<text x="${middle}%" y=${HEIGHT - height + 4}>${label}</text>`)}
    </svg>`;
}
