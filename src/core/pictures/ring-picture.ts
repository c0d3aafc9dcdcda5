/** Draws the nodes of a ring and their successor pointers, for Chord's state and for a ring that did not stabilize. */
import { type Point, type Shape, type ShapeColor, pictureWidth } from './picture.ts';

interface Member {
  readonly node: string;
  readonly position: number;
  readonly successor: string | null;
}

export interface PlacedNode extends Member {
  /** The correct successor: the next node by position on the ring. */
  readonly expected: string;
  /** The node's angle in radians, clockwise from the top. */
  readonly angle: number;
}

export const ringHeight = 250;
export const ringRadius = 100;
/** The distance from the center of a node at which its arrows start and end. */
const gap = 5;
const maxBend = 16;
/** With more nodes, their names would overlap. */
const maxLabels = 36;
const colors: readonly ShapeColor[] = ['plain', 'red', 'purple', 'orange'];

/** Spaces the nodes evenly in ring order, because their hashed positions can be too close to tell apart. */
export const placeNodes = (nodes: readonly Member[]): readonly PlacedNode[] =>
  nodes
    .toSorted((one, other) => one.position - other.position)
    .map((member, index, all) => ({
      ...member,
      expected: all[(index + 1) % all.length]?.node ?? member.node,
      angle: (2 * Math.PI * index) / all.length,
    }));

/** Connected nodes share a color. A pointer is dashed unless it leads to the next node. */
export function drawRing(nodes: readonly PlacedNode[], down: readonly string[] = []): readonly Shape[] {
  const ends = [...new Set(nodes.filter(({ node }) => !down.includes(node)).map((one) => findEnd(one, nodes)))];
  return nodes.flatMap((one, index): Shape[] => {
    const color = down.includes(one.node)
      ? 'faint'
      : (colors[ends.indexOf(findEnd(one, nodes)) % colors.length] ?? 'plain');
    const target = nodes.find(({ node }) => node === one.successor);
    const hasLabel = index % Math.ceil(nodes.length / maxLabels) === 0;
    return [
      ...(target === undefined ? [] : [drawPointer(one, target, color, target.node !== one.expected)]),
      { kind: 'dot', at: polar(one.angle, ringRadius), color },
      ...(hasLabel ? [{ kind: 'text', at: polar(one.angle, ringRadius + 17), text: one.node, color } as const] : []),
    ];
  });
}

/** An arrow bends away from the nodes that it skips. A node that points to itself gets a loop. */
export function drawPointer(source: PlacedNode, target: PlacedNode, color: ShapeColor, isDashed = false): Shape {
  const from = polar(source.angle, ringRadius);
  const to = polar(target.angle, ringRadius);
  const dx = to[0] - from[0];
  const dy = to[1] - from[1];
  const bend = target.node === source.expected ? 0.07 : -maxBend / Math.hypot(dx, dy);
  const control = (along: number): Point =>
    source === target
      ? polar(source.angle + along - 0.5, ringRadius - 35)
      : [from[0] + along * dx + bend * dy, from[1] + along * dy - bend * dx];
  const via = [control(1 / 3), control(2 / 3)] as const;
  return { kind: 'arrow', from: stepToward(from, via[0]), to: stepToward(to, via[1]), via, color, isDashed };
}

export const polar = (angle: number, distance: number): Point => [
  pictureWidth / 2 + distance * Math.sin(angle),
  ringHeight / 2 - distance * Math.cos(angle),
];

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

function stepToward([x, y]: Point, [toX, toY]: Point): Point {
  const fraction = Math.min(1, gap / Math.hypot(toX - x, toY - y));
  return [x + fraction * (toX - x), y + fraction * (toY - y)];
}
