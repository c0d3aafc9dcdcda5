import { expect, test } from 'vitest';
import { listObservations, weigh } from './evidence.ts';

const spin = { kind: 'coverage', observations: [{ kind: 'spin' }] };

test.each([
  ['too few operations', 'inconclusive', { reasonData: [{ kind: 'coverage' }] }, 'too-little'],
  ['a slow reply', 'inconclusive', { commandTally: { unanswered: {} } }, 'too-little'],
  ['a rare race', 'inconclusive', { commandTally: { unexplained: [{ kind: 'race', anomaly: 'a' }] } }, 'unexplained'],
  ['a silent node', 'inconclusive', { commandTally: { unexplained: [{ kind: 'silent-node' }] } }, 'unexplained'],
  ['a spin after another gap', 'inconclusive', { reasonData: [{ kind: 'coverage' }, spin] }, 'unexplained'],
  [
    'a failure after a refused call',
    'inconclusive',
    { reasonData: [{ kind: 'refused-calls', calls: [] }] },
    'unexplained',
  ],
  ['a history that the checker cannot decide', 'unknown', {}, 'unexplained'],
] as const)('%s', (_, kind, fields, evidence) => {
  const symptoms = listObservations({ outcome: { kind }, ...fields } as never);
  expect(weigh({ kind, symptoms: symptoms.length === 0 ? undefined : symptoms })).toBe(evidence);
});
