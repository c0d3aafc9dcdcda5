/** Draws the successor pointers of a ring that did not stabilize. */
import { printable } from 'knossos-ts';
import { formatTime } from '../../src/core/time-format.ts';
import type { BrokenRing, RunReport } from '../../src/report/run-report.ts';
import { clip } from '../wording.ts';
import { type Content, type Markup, html } from './markup.ts';

type Point = readonly [x: number, y: number];

interface PlacedNode {
  readonly node: string;
  readonly successor: string | null;
  /** The correct successor: the next node by position on the ring. */
  readonly expected: string;
  /** The node's angle in radians, clockwise from the top. */
  readonly angle: number;
}

const radius = 150;
/** The distance from the center of a node at which its arrows start and end. */
const gap = 8;
const maxBend = 22;
/** The number of colors in the stylesheet. */
const colorCount = 4;

export function ringSection({ brokenRing }: Pick<RunReport, 'brokenRing'>): Content {
  if (brokenRing === undefined) return null;
  const nodes = placeNodes(brokenRing);
  const ends = nodes.map((one) => findEnd(one, nodes));
  const colors = ends.map((end) => [...new Set(ends)].indexOf(end) % colorCount);
  const wrong = nodes.filter(({ successor, expected }) => successor !== expected);
  return html`<section id="ring" data-nav="Ring" aria-labelledby="ring-title">
    <div class="section-head">
      <div>
        <h2 id="ring-title">Ring</h2>
        <p>At ${formatTime(brokenRing.at)}, after the last fault, ${clip(printable(brokenRing.summary), 400)}.</p>
      </div>
    </div>
    <div class="card successors">
      <svg viewBox="-200 -190 400 380" role="img" aria-label="The nodes of the ring and their successors">
        <circle class="track" r="${radius}"></circle>
        ${nodes.map((one, index) => drawNode(one, colors[index] ?? 0, nodes))}
      </svg>
      <div>
        <p>
          Nodes are evenly spaced, clockwise in the order of their positions. Each arrow points to a node's successor,
          and is dashed if that is not the next node. Connected nodes share a color.
        </p>
        <ul>
          ${wrong.map(
            ({ node, successor, expected }) =>
              html`<li>
                ${label(node)} points to
                ${successor === null ? 'no node' : successor === node ? 'itself' : label(successor)} instead of
                ${label(expected)}
              </li>`,
          )}
        </ul>
      </div>
    </div>
  </section>`;
}

const label = (node: string): string => clip(printable(node), 12);

/** Spaces the nodes evenly in ring order, because their hashed positions can be too close to tell apart. */
const placeNodes = ({ nodes }: BrokenRing): readonly PlacedNode[] =>
  nodes
    .toSorted((one, other) => one.position - other.position)
    .map(({ node, successor }, index, all) => ({
      node,
      successor,
      expected: all[(index + 1) % all.length]?.node ?? node,
      angle: (2 * Math.PI * index) / all.length,
    }));

/**
 * Follows successor pointers from `start` until they reach a cycle or a dead end. Returns the lowest node index in that
 * cycle, or the index of the dead end.
 */
function findEnd(start: PlacedNode, all: readonly PlacedNode[]): number {
  const path = new Set([start]);
  let last = start;
  for (const one of path) {
    last = all.find(({ node }) => node === one.successor) ?? one;
    path.add(last);
  }
  const cycle = new Set([...path].slice([...path].indexOf(last)));
  return all.findIndex((one) => cycle.has(one));
}

function drawNode(one: PlacedNode, color: number, all: readonly PlacedNode[]): Markup {
  const target = all.find(({ node }) => node === one.successor);
  return html`<g class="part-${color} ${one.successor === one.expected ? 'correct' : 'wrong'}">
    ${target !== undefined && drawArrow(one, target)}
    <circle r="4.5" transform="translate(${format(polar(one.angle, radius))})"></circle>
    <text transform="translate(${format(polar(one.angle, radius + 22))})">${label(one.node)}</text>
  </g>`;
}

/**
 * Draws a successor pointer. The arrow of a wrong pointer bends away from the nodes that it skips. A node that points
 * to itself gets a loop.
 */
function drawArrow(source: PlacedNode, target: PlacedNode): Markup {
  const [from, to] = [polar(source.angle, radius), polar(target.angle, radius)];
  const [dx, dy] = [to[0] - from[0], to[1] - from[1]];
  const bend = target.node === source.expected ? 0.07 : -maxBend / Math.hypot(dx, dy);
  const control = (along: number): Point =>
    source === target
      ? polar(source.angle + along - 0.5, radius - 45)
      : [from[0] + along * dx + bend * dy, from[1] + along * dy - bend * dx];
  const [first, second] = [control(1 / 3), control(2 / 3)];
  const [start, end] = [stepToward(from, first), stepToward(to, second)];
  const degrees = (Math.atan2(to[1] - second[1], to[0] - second[0]) * 180) / Math.PI;
  return html`<path d="M${format(start)} C${format(first)} ${format(second)} ${format(end)}"></path>
    <polygon
      points="2,0 -6,-3.5 -6,3.5"
      transform="translate(${format(end)}) rotate(${Math.round(degrees)})"
    ></polygon>`;
}

function stepToward([x, y]: Point, [toX, toY]: Point): Point {
  const fraction = Math.min(1, gap / Math.hypot(toX - x, toY - y));
  return [x + fraction * (toX - x), y + fraction * (toY - y)];
}

const polar = (angle: number, distance: number): Point => [distance * Math.sin(angle), -distance * Math.cos(angle)];

const format = (point: Point): string => point.map((value) => value.toFixed(1)).join(',');
