import { expect, test } from 'vitest';
import { seconds } from '../../src/core/time.ts';
import { Calls } from './calls.ts';

/** Takes a dump that finds a change of `object`, which then changes every `period` seconds. */
function watch(object: string, period: number) {
  const calls = new Calls({ settlesFor: 0, within: seconds(180) });
  const sending = calls.send('push a 1');
  sending.next();
  sending.next({ type: 'ok', value: 'accepted' });
  const steps = calls.dump({});
  let waited = 0;
  let seen = -1;
  let step = steps.next();
  while (step.done !== true) {
    if (typeof step.value === 'number') waited += step.value / 1e9;
    const writes = typeof step.value === 'number' ? seen : Math.floor(waited / period);
    const changes = writes > seen ? [{ object, values: ['1', null] }] : [];
    seen = writes;
    step = steps.next({ type: 'ok', value: { end: 'caught-up', absent: [], differences: [], digests: {}, changes } });
  }
  return { waited, goesOn: step.value };
}

test.each([
  ['a', Infinity, 7, true],
  ['heartbeat', Infinity, 63, true],
  ['heartbeat', 1.5, 7, false],
  ['heartbeat', 60, 127, false],
])('after a change of %s that repeats every %d s, idle dumps follow for %d s', (object, period, waited, goesOn) => {
  expect(watch(object, period)).toEqual({ waited, goesOn });
});

test.each([
  ['a change that breaks a rule', { changes: [{ object: 'a' }] }, true, false],
  ['a change that the judge excuses', { changes: [{ object: 'a' }] }, false, true],
  ['a failed integrity check', { verified: { n1: 'bad page' } }, true, false],
  ['equal dumps', {}, true, true],
])('after %s, the judge decides whether the run goes on', (_, fields, hasFailed, goesOn) => {
  const steps = new Calls({ settlesFor: 0, within: seconds(180) }, { hasFailed: () => hasFailed }).dump({});
  steps.next();
  const point = { end: 'deadline', absent: [], differences: [], digests: {}, changes: [], ...fields };
  expect(steps.next({ type: 'ok', value: point })).toEqual({ done: true, value: goesOn });
});
