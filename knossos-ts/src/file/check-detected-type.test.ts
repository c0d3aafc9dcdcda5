import { expect, test } from 'vitest';
import { overallVerdict } from '../consistency/verdict.ts';
import { Script } from '../testing/script.ts';
import { checkDetectedType } from './check-detected-type.ts';

const reentered = new Script().does(0, 'acquire', null, null).does(0, 'acquire', null, null);

test.each<[string, boolean | 'unknown', Script]>([
  ['a stale count', true, new Script().does(0, 'increment', 2, null).does(1, 'count', null, 0)],
  ['a missed own increment', false, new Script().does(0, 'increment', 2, null).does(0, 'count', null, 0)],
  ['a stale set', true, new Script().does(0, 'add', 2, null).does(1, 'read', null, [])],
  ['a missed own element', false, new Script().does(0, 'add', 2, null).does(0, 'read', null, [])],
  [
    'adds that echo their amount',
    'unknown',
    new Script().does(0, 'add', 2, 2).does(0, 'add', 2, 2).does(0, 'read', null, 4),
  ],
  ['a read whose argument may be a key', 'unknown', new Script().does(0, 'add', 2, null).does(0, 'read', 'y', 0)],
  ['a lock that may be reentrant', 'unknown', reentered],
])('sequential consistency of %s is %s', async (_, valid, { events }) => {
  expect(overallVerdict(await checkDetectedType(events, { models: ['sequential'] }))).toBe(valid);
});

test('a named data type is enforced', async () => {
  const { breaks } = await checkDetectedType(reentered.events, { models: ['sequential'], dataType: 'mutex' });
  expect(breaks).toEqual(['sequential']);
});
