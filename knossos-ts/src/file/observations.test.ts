import { expect, test } from 'vitest';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { Script } from '../testing/script.ts';
import { ObservationTracker } from './observations.ts';

function observed(dataType: DataTypeName, script: Script): boolean | undefined {
  const seen = new ObservationTracker(dataType);
  for (const event of script.events) seen.add(event);
  return seen.summary().observed;
}

const long = (end: string): string => `${'x'.repeat(200)}${end}`;

test.each([
  ['register', new Script().does(1, 'write', long('a'), null).does(2, 'read', null, long('a')), true],
  ['register', new Script().does(1, 'write', long('a'), null).does(2, 'read', null, long('b')), false],
  ['register', new Script().does(1, 'write', 4, null).does(2, 'read', null, 4), true],
  ['register', new Script().does(1, 'write', 4, null).does(1, 'read', null, 4).does(2, 'read', null, null), false],
  ['cas-register', new Script().does(1, 'write', 4, null).does(2, 'cas', [4, 5], { swapped: true }), true],
  ['set', new Script().does(1, 'add', 4, null).does(2, 'add', 5, null).does(2, 'read', null, [4, 5]), true],
  ['set', new Script().does(1, 'add', 4, null).does(2, 'add', 5, null).does(2, 'read', null, [5]), false],
  ['fifo-queue', new Script().does(1, 'enqueue', 4, null).does(2, 'dequeue', null, 4), true],
  ['key-value', new Script().does(1, 'txn', [['w', 'x', 4]], [['w', 'x', 4]]), false],
  ['counter', new Script().does(1, 'add', 4, null).does(2, 'read', null, 4), true],
  ['counter', new Script().does(1, 'add', 4, null).does(1, 'read', null, 4), false],
] as const)("detects whether a process observed another's write to a %s (%#)", (model, script, expected) => {
  expect(observed(model, script)).toBe(expected);
});
