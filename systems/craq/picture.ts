/** The report's picture of the chain, with each node's clean and dirty version of a key. */
import { brief } from '../../src/core/json.ts';
import { type Picture, type Shape, pictureWidth } from '../../src/core/pictures/picture.ts';
import type { NodeView, StateView } from '../../src/protocol/state-view.ts';
import type { Store } from './store.ts';

export interface ChainState {
  readonly epoch: number;
  readonly chain: readonly string[];
  /** The newest keys. */
  readonly keys: readonly (readonly [key: string, clean: string, dirty: string | null])[];
}

const maxKeys = 32;
const perRow = 5;
const rowHeight = 104;

export function captureChain(store: Store): ChainState {
  const { epoch, chain } = store.configuration;
  const keys = store
    .keys()
    .slice(-maxKeys)
    .map((key) => {
      const clean = brief(store.asOf(key, store.committed)?.value ?? null);
      return [key, clean, store.isDirty(key) ? brief(store.newest(key)?.value ?? null) : null] as const;
    });
  return { epoch, chain, keys };
}

export function drawState({ nodes, operation }: StateView<ChainState>): Picture {
  const { epoch, chain } = nodes
    .map(({ state }) => state)
    .reduce((one, other) => (other.epoch > one.epoch ? other : one));
  const rank = ({ node }: NodeView<ChainState>): number => (chain.includes(node) ? chain.indexOf(node) : chain.length);
  const width = pictureWidth / Math.min(perRow, nodes.length);
  const key = operation?.key;
  const shapes = nodes
    .toSorted((one, other) => rank(one) - rank(other))
    .flatMap(({ node, state, isDown }, index): Shape[] => {
      const x = ((index % perRow) + 0.5) * width;
      const y = Math.floor(index / perRow) * rowHeight;
      const role = index >= chain.length ? 'outside' : index === 0 ? 'head' : index === chain.length - 1 ? 'tail' : '';
      const lines = [node, isDown ? 'down' : `epoch ${state.epoch}`];
      const end = Math.min(pictureWidth - 1, x + width - 29);
      return [
        { kind: 'text', at: [x, y + 7], text: role },
        {
          kind: 'box',
          at: [x, y + 33],
          size: [54, 32],
          lines,
          color: isDown ? 'faint' : 'plain',
          isDashed: index >= chain.length,
        },
        ...(index < chain.length - 1 ? [{ kind: 'arrow', from: [x + 28, y + 33], to: [end, y + 33] } as const] : []),
        ...(key === undefined || isDown ? [] : drawVersions(state, key, x, y + 66)),
      ];
    });
  const versions =
    key === undefined
      ? ''
      : ` Each node has a clean version of ${key}. A dirty version (dashed) is not yet known to have reached the tail.`;
  return {
    caption: `The chain of epoch ${epoch}.${versions}`,
    height: Math.ceil(nodes.length / perRow) * rowHeight,
    shapes,
  };
}

function drawVersions({ keys }: ChainState, key: string, x: number, y: number): readonly Shape[] {
  const [, clean, dirty] = keys.find(([name]) => name === key) ?? [key, keys.length < maxKeys ? 'null' : '…', null];
  const box = { kind: 'box', size: [54, 19] } as const;
  return [
    { ...box, at: [x, y], lines: [`${key}=${clean}`], color: 'green' },
    ...(dirty === null
      ? []
      : [{ ...box, at: [x, y + 23], lines: [`${key}=${dirty}`], color: 'orange', isDashed: true } as const]),
  ];
}
