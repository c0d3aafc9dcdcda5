/** The report's picture of the ring, with the path of a lookup. */
import { pluralize } from '../../src/core/format.ts';
import type { Picture, Shape } from '../../src/core/pictures/picture.ts';
import {
  type PlacedNode,
  drawPointer,
  drawRing,
  placeNodes,
  polar,
  ringHeight,
  ringRadius,
} from '../../src/core/pictures/ring-picture.ts';
import type { StateView } from '../../src/protocol/state-view.ts';
import { ringPosition } from '../shared/hash-ring.ts';
import type { Message } from './messages.ts';

export interface ChordState {
  readonly position: number;
  /** Null while the node is joining. */
  readonly successor: string | null;
}

export function drawState(view: StateView<ChordState>): Picture {
  const { nodes, operation } = view;
  const ring = placeNodes(
    nodes.map(({ node, state, isDown }) => ({ node, ...state, ...(isDown && { successor: null }) })),
  );
  const down = nodes.filter(({ isDown }) => isDown).map(({ node }) => node);
  const hops = findHops(view);
  const locate = (name: string): PlacedNode => ring.find(({ node }) => node === name) as PlacedNode;
  const path = hops.flatMap(({ from, to }): Shape[] => [
    drawPointer(locate(from), locate(to), 'blue'),
    ...[from, to].map((node): Shape => ({ kind: 'dot', at: polar(locate(node).angle, ringRadius), color: 'blue' })),
  ]);
  const key = operation?.key;
  return {
    caption: [
      'Each node points to its successor, and a key belongs to the next node clockwise.',
      ...(hops.length === 0
        ? []
        : [`Blue: ${pluralize(hops.length, 'hop')} of ${operation?.node}'s lookup of ${key}.`]),
      ...(down.length === 0 ? [] : [`Down: ${down.join(', ')}.`]),
    ].join(' '),
    height: ringHeight,
    shapes: [...drawRing(ring, down), ...path, ...(key === undefined ? [] : drawKey(key, ring))],
  };
}

/** Returns the hops of the first lookup that the operation's node started for its key. */
function findHops({ messages, operation }: StateView<ChordState>): readonly { from: string; to: string }[] {
  if (operation?.key === undefined) return [];
  const position = ringPosition(operation.key);
  const lookups = messages.flatMap(({ from, to, sentAt, body }) => {
    const message = body as Message;
    const isOwn = message.type === 'lookup' && message.origin === operation.node && message.position === position;
    return isOwn && sentAt >= operation.invokedAt ? { ...message, from, to } : [];
  });
  const first = lookups.find(({ hops }) => hops === 1);
  const own = lookups.filter(({ id, useFingers }) => id === first?.id && useFingers === first.useFingers);
  return [...new Map(own.map((lookup) => [lookup.hops, lookup])).values()];
}

function drawKey(key: string, ring: readonly PlacedNode[]): readonly Shape[] {
  const angle = (ring.find(({ position }) => position >= ringPosition(key))?.angle ?? 0) - Math.PI / ring.length;
  return [
    { kind: 'line', from: polar(angle, ringRadius + 3), to: polar(angle, ringRadius - 20), color: 'green' },
    { kind: 'text', at: polar(angle, ringRadius - 30), text: key, color: 'green' },
  ];
}
