import { expect, test } from 'vitest';
import { causeOf } from './likely-cause.ts';

const violation = { model: 'linearizable', functions: ['read'], faults: ['pause'], failover: false };
const cause = (likelyCause: (...given: never[]) => unknown) =>
  causeOf({ name: 'mykv', likelyCause: likelyCause as () => string }, violation, { lease: 2 });

test('the store gets the violation and its options', () => {
  expect(cause((...given) => JSON.stringify(given))).toBe(JSON.stringify([violation, { lease: 2 }]));
});

test.each([undefined, null, false, ''])('%j is no cause', (nothing) => {
  expect(cause(() => nothing)).toBeUndefined();
});

test('a mistake in the function is named, and ends nothing', () => {
  expect(
    cause(() => {
      throw new Error('oops');
    }),
  ).toMatchInlineSnapshot(`"Unknown: likelyCause of the store mykv failed: oops"`);
  expect(cause(() => Promise.reject(new Error('oops')))).toMatchInlineSnapshot(
    `"Unknown: likelyCause of the store mykv must return a text or nothing, and must not be async."`,
  );
});
