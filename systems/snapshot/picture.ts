/** The report's picture of a snapshot's cut: where each node recorded its balance, and the transfers around it. */
import { type Picture, type Point, type Shape, pictureWidth } from '../../src/core/pictures/picture.ts';
import type { StateView } from '../../src/protocol/state-view.ts';
import type { CutEvent } from './state.ts';

/** The events of the node's last step. */
type CutState = readonly CutEvent[];

type Placed<Kind extends CutEvent['kind']> = CutEvent & {
  readonly kind: Kind;
  readonly row: number;
  readonly at: number;
  /** The position among the events of all nodes. */
  readonly order: number;
};

interface Transfer {
  readonly sent: Placed<'sent'>;
  readonly received: Placed<'received'> | undefined;
}

const left = 26;
const right = pictureWidth - 4;
const top = 20;
const rowHeight = 34;
const maxTransfers = 6;
const toY = (row: number): number => top + row * rowHeight;

export function drawState({ nodes, operation }: StateView<CutState>): Picture {
  const events = nodes
    .flatMap(({ history }, row) => history.flatMap(({ at, state }) => state.map((event) => ({ ...event, row, at }))))
    .filter(({ key }) => key === operation?.key)
    .toSorted((one, other) => one.at - other.at)
    .map((event, order) => ({ ...event, order }));
  const ofKind = <Kind extends CutEvent['kind']>(kind: Kind): Placed<Kind>[] =>
    events.filter((event): event is Placed<Kind> => event.kind === kind);
  const recorded = ofKind('recorded');
  const first = recorded.find(
    ({ peer, row, at }) => peer === operation?.node && nodes[row]?.node === peer && at >= operation.invokedAt,
  );
  const cut = recorded
    .filter(({ peer, number }) => peer === first?.peer && number === first.number)
    .toSorted((one, other) => one.row - other.row);
  const rowOf = (name: string): number => nodes.findIndex(({ node }) => node === name);
  const arrivals = new Map(ofKind('received').map((one) => [`${rowOf(one.peer)} ${one.row} ${one.number}`, one]));
  const cutAt = (row: number): number => cut.find((one) => one.row === row)?.order ?? Infinity;
  const classify = ({ sent, received }: Transfer): 'orange' | 'red' | 'plain' => {
    const isSentBefore = sent.order < cutAt(sent.row);
    const isReceivedBefore = (received?.order ?? Infinity) <= cutAt(rowOf(sent.peer));
    if (isSentBefore) return isReceivedBefore ? 'plain' : 'orange';
    return isReceivedBefore && received !== undefined ? 'red' : 'plain';
  };
  const distance = (one: Transfer): number =>
    classify(one) === 'plain' ? Math.abs(one.sent.order - (first?.order ?? events.length)) : 0;
  const transfers = ofKind('sent')
    .map((sent): Transfer => ({ sent, received: arrivals.get(`${sent.row} ${rowOf(sent.peer)} ${sent.number}`) }))
    .toSorted((one, other) => distance(one) - distance(other))
    .filter((one, index) => index < maxTransfers || distance(one) === 0);
  const orders = [...cut, ...transfers.flatMap(({ sent, received }) => [sent, received ?? []].flat())]
    .map(({ order }) => order)
    .toSorted((one, other) => one - other);
  const place = ({ order, row }: Placed<CutEvent['kind']>): Point => [
    left + ((orders.indexOf(order) + 1) / (orders.length + 2)) * (right - left),
    toY(row),
  ];
  return {
    caption:
      first === undefined
        ? 'Arrows are transfers of tokens, from left to right. Select a step of a count to see its cut.'
        : `The cut (blue) joins the balances of ${first.key} in snapshot ${first.number} of ${first.peer}. A transfer across it is orange if no balance has its tokens, and red if two have them.`,
    height: toY(nodes.length - 1) + 16,
    shapes: [
      ...nodes.flatMap(({ node }, row): Shape[] => [
        { kind: 'text', at: [0, toY(row)], text: node, align: 'start' },
        { kind: 'line', from: [left, toY(row)], to: [right, toY(row)], color: 'faint' },
      ]),
      ...transfers.flatMap((one): Shape[] => {
        const { sent, received } = one;
        const from = place(sent);
        const color = classify(one);
        const to: Point = received === undefined ? [right, toY(rowOf(sent.peer))] : place(received);
        return [
          { kind: 'arrow', from, to, color, isDashed: received === undefined },
          { kind: 'text', at: [from[0], from[1] + (to[1] > from[1] ? -8 : 8)], text: String(sent.amount), color },
        ];
      }),
      ...drawCut(cut, place),
    ],
  };
}

const drawCut = (cut: readonly Placed<'recorded'>[], place: (event: Placed<'recorded'>) => Point): readonly Shape[] =>
  cut.flatMap((one, index): Shape[] => {
    const from = place(cut[index - 1] ?? one);
    const at = place(one);
    const side = from[0] > at[0] ? -1 : 1;
    return [
      { kind: 'line', from, to: at, color: 'blue', isDashed: true },
      { kind: 'dot', at, color: 'blue' },
      {
        kind: 'text',
        at: [at[0] + 4 * side, at[1] - 9],
        text: String(one.amount),
        align: side > 0 ? 'start' : 'end',
        color: 'blue',
      },
    ];
  });
