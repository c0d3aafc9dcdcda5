/** The report's picture of the tree of blocks, with the tip of each node. */
import { groupBy } from '../../src/core/group-by.ts';
import { brief } from '../../src/core/json.ts';
import { type Picture, type Point, type Shape, pictureWidth } from '../../src/core/pictures/picture.ts';
import type { StateView } from '../../src/protocol/state-view.ts';
import type { Block, Chain, Write } from './chain.ts';

export interface LedgerState {
  /** The end of the node's chain, oldest first. */
  readonly blocks: readonly Block[];
  readonly confirmedHeight: number;
}

const maxColumns = 6;
const maxBranches = 4;
const maxCaptured = 12;
const columnWidth = pictureWidth / maxColumns;
const top = 18;
const rowHeight = 48;

/** Captures the chain that a node extends. An attacker's chain ends with its `withheld` blocks. */
export function captureChain(chain: Chain, withheld: readonly Block[] = []): LedgerState {
  const [first] = withheld;
  return {
    blocks: [...chain.ancestry(first?.parent ?? chain.tip.id, maxCaptured), ...withheld].slice(-maxCaptured),
    confirmedHeight: first === undefined ? chain.confirmedHeight : 0,
  };
}

export function drawState({ nodes, operation }: StateView<LedgerState>): Picture {
  const states = nodes.flatMap(({ history }) => history.map(({ state }) => state));
  const blocks = new Map(states.flatMap((state) => state.blocks.map((block) => [block.id, block] as const)));
  const confirmed = new Set(
    states.flatMap((state) => state.blocks.filter(({ height }) => height <= state.confirmedHeight).map(({ id }) => id)),
  );
  const tips = groupBy(nodes, ({ state }) => state.blocks.at(-1)?.id);
  const ancestry = (block: Block | undefined): Block[] => findAncestry(block, blocks);
  const chains = [...tips.keys()].map((id) => ancestry(blocks.get(id ?? '')));
  const current = new Set(chains.flat());
  // A block below the recorded part of a chain may still belong to it.
  const knownFrom = Math.max(...chains.map((chain) => chain.at(-1)?.height ?? 0));
  const byPriority = [...blocks.values()].toSorted(
    (one, other) => Number(current.has(other)) - Number(current.has(one)) || other.height - one.height,
  );
  const branches = splitBranches(byPriority, ancestry);
  const heights = chooseHeights(
    branches,
    byPriority.filter(({ id }) => tips.has(id)),
  );
  const rows = branches
    .map((branch) => branch.filter(({ height }) => heights.includes(height)))
    .filter((row) => row.length > 0);
  const places = new Map(
    rows.flatMap((row, index) =>
      row.map((block): [Block, Point] => [
        block,
        [columnCenter(heights.indexOf(block.height)), top + 14 + index * rowHeight],
      ]),
    ),
  );
  const shapes = [...places].flatMap(([block, [x, y]]): Shape[] => {
    const ancestor = ancestry(block)
      .slice(1)
      .find((one) => places.has(one));
    const from = ancestor && places.get(ancestor);
    const write = block.writes.findLast(({ key }) => key === operation?.key);
    const lines = [block.id, ...(write === undefined ? [] : [labelWrite(write)])];
    const names = tips.get(block.id)?.map(({ node }) => node) ?? [];
    return [
      ...(from === undefined
        ? []
        : [
            {
              kind: 'line',
              from: [from[0] + 25, from[1]],
              to: [x - 25, y],
              isDashed: ancestor?.id !== block.parent,
            } as const,
          ]),
      {
        kind: 'box',
        at: [x, y],
        size: [50, 27],
        lines,
        color: current.has(block) ? 'blue' : block.height < knownFrom ? 'plain' : 'orange',
        isDashed: !confirmed.has(block.id),
      },
      { kind: 'text', at: [x, y + 22], text: names.length > 3 ? `${names.length} nodes` : names.join(' ') },
    ];
  });
  return {
    caption:
      blocks.size === 0
        ? 'No block has been mined.'
        : 'Nodes are listed under the tip of their chain. A block is dashed until a node confirms it, and orange once all nodes have abandoned it.',
    height: top + rows.length * rowHeight,
    shapes: [...drawHeights(heights), ...shapes],
  };
}

/** A box has no room for both the coin and the name of its payee. */
const labelWrite = ({ key, value, isTransfer }: Write): string =>
  isTransfer && typeof value === 'string' ? value : `${key}=${brief(value)}`;

const columnCenter = (column: number): number => (column + 0.5) * columnWidth;

/** Prefers the nodes' tips, then both ends of the longest fork and the block before it, then the newest blocks. */
function chooseHeights(
  [main = [], ...forks]: readonly (readonly Block[])[],
  tips: readonly Block[],
): readonly number[] {
  const [fork = []] = forks.toSorted((one, other) => other.length - one.length);
  const start = fork.at(-1)?.height ?? 0;
  const end = fork[0]?.height ?? 0;
  const wanted = [...tips.map(({ height }) => height), start, start - 1, end, ...main.map(({ height }) => height)];
  return [...new Set(wanted)]
    .filter((height) => height > 0)
    .slice(0, maxColumns)
    .toSorted((one, other) => one - other);
}

const drawHeights = (heights: readonly number[]): readonly Shape[] =>
  heights.map((height, column): Shape => {
    const prefix = column === 0 ? 'height ' : height > (heights[column - 1] ?? 0) + 1 ? '… ' : '';
    return { kind: 'text', at: [columnCenter(column), 7], text: `${prefix}${height}`, color: 'faint' };
  });

/** Returns the block and its recorded ancestors, newest first. */
function findAncestry(block: Block | undefined, blocks: ReadonlyMap<string, Block>): Block[] {
  const path: Block[] = [];
  for (let one = block; one !== undefined; one = blocks.get(one.parent)) path.push(one);
  return path;
}

/** Each branch runs from a leaf down to an earlier branch. */
function splitBranches(leaves: readonly Block[], ancestry: (block: Block) => Block[]): readonly Block[][] {
  const branches: Block[][] = [];
  for (const leaf of leaves) {
    if (branches.length === maxBranches || branches.some((branch) => branch.includes(leaf))) continue;
    branches.push(ancestry(leaf).filter((block) => !branches.some((branch) => branch.includes(block))));
  }
  return branches;
}
