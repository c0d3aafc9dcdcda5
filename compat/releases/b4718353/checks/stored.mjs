// What commit b4718353 stored, in stored/, still opens. Every check works on a copy.
import assert from 'node:assert/strict';
import { answer, check, harness, openRelease } from '../../../lib.mjs';

const { copyOf } = openRelease('b4718353');

check('check: a log in a CSV file, without --workload', () => {
  const folder = copyOf('stored');
  assert.equal(answer(1, harness('check log.csv --json', folder)).outcome.kind, 'violated');
});
