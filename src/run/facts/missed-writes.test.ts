import type { Operation } from 'knossos-ts';
import { expect, it } from 'vitest';
import type { MarkEvent } from '../history/marks.ts';
import { keyHistories } from './missed-writes.ts';

it.each([
  ['a diverged follower', false, { leader: 'n1', kind: 'divergence', reads: 1 }],
  ['the leader', true, { leader: 'n2', kind: 'divergence', reads: 1 }],
  ['a follower that has only stalled', true, { leader: 'n1', kind: 'liveness', reads: 1 }],
  ['a follower in a run without final reads', true, { leader: 'n1', kind: 'divergence', reads: 0 }],
])('whether a value that only %s holds has survived is %s', (_, survives, { leader, kind, reads }) => {
  const marks = [
    { mark: 'leader', node: leader },
    ...['n1', 'n2', 'n3'].map((node) => ({ mark: 'peek', node, values: { x: node === 'n2' ? 10 : null } })),
    { mark: 'finding', kind, nodes: ['n2'] },
    { mark: 'phase', phase: 'final' },
  ].map((mark, index) => ({ mark, index, at: index }) as MarkEvent);
  const operations = Array.from({ length: reads }, () => ({ type: 'ok', called: 99, output: null }) as Operation);
  expect(keyHistories(marks, () => operations)('x').finalValues.includes(10)).toBe(survives);
});
