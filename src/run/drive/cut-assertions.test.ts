import { expect, test } from 'vitest';
import { reviewCutAssertions } from './cut-assertions.ts';

test.each([
  ['kill', 'n1', 'cut-assertion'],
  ['kill', 'n2', 'unread-assertions'],
  ['partition', 'n1', 'unread-assertions'],
])('after a %s of %s, an unfinished line of n1 is recorded as %s', (kind, node, recorded) => {
  const marks = [{ mark: { mark: 'begin', nodes: [node], fault: { kind } } }];
  expect(reviewCutAssertions([{ kind: 'cut-assertion', node: 'n1' }], marks as never)).toMatchObject([
    { kind: recorded },
  ]);
});
