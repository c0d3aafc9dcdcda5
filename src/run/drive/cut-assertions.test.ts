import { expect, test } from 'vitest';
import { reviewCutAssertions } from './cut-assertions.ts';

test.each([
  ['kill', 'cut-assertion'],
  ['partition', 'unread-assertions'],
])('after a %s, an unfinished line is recorded as %s', (kind, recorded) => {
  const marks = [{ mark: { mark: 'begin', fault: { kind } } }];
  expect(reviewCutAssertions([{ kind: 'cut-assertion', node: 'n1' }], marks as never)).toMatchObject([
    { kind: recorded },
  ]);
});
