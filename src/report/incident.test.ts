import { expect, it } from 'vitest';
import { type Reason, nameAnomaly } from './incident.ts';

it.each([
  ['lost write', ['seen-before-source', 'reads-from', 'seen-before-source', 'session'], 'conflicting orders of writes'],
  ['stale read', ['seen-before-source', 'seen-before-source'], 'conflicting orders of writes'],
  ['stale read', ['seen-before-source', 'session'], 'stale read'],
  ['lost update', ['read-before-overwrite', 'read-before-overwrite'], 'lost update'],
] as const)('without real time, a %s with the cycle %j is called “%s”', (anomaly, rules, name) => {
  const reasons = rules.map((rule): Reason => ({ before: 0, after: 1, why: '', rule, isInCycle: true }));
  const proof = { operations: [], impossible: 1, alsoImpossible: [], verified: true, reasons };
  expect(nameAnomaly({ anomaly, evidence: { kind: 'cycle', ignoresTime: true, ...proof } })).toBe(name);
});
