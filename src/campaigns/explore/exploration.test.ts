import { describe, expect, it } from 'vitest';
import { addUp } from '../testing/add-up.ts';
import { judgeExploration } from './exploration.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';

describe('an exploration', () => {
  it('sums fault variants and inputs, and lists every failure', () => {
    const failing = { kind: 'finding' as const, headline: 'It crashed.' };
    const explored = judgeExploration(
      addUp([
        fakeSeedResult(1, { provenVariants: { 'kill:one': 2, 'kill:all': 1 }, inputs: { 'vote > leader': 1 } }),
        fakeSeedResult(2, failing),
        fakeSeedResult(3),
        fakeSeedResult(4, failing),
      ]),
      4,
    );
    expect(explored.provenVariants).toEqual({ 'kill:all': 1, 'kill:one': 8 });
    expect(explored.inputs).toEqual({ 'append > follower': 15, 'vote > leader': 1 });
    expect(explored.neverMet).toEqual(['append > leader', 'vote > follower']);
    expect(explored.failures.map(({ seed }) => seed)).toEqual([2, 4]);
    expect(explored.outcome).toMatchObject({ exitCode: 1, headline: 'Seed 2: It crashed.' });
  });

  it('counts the seeds that were run twice', () => {
    const compared = judgeExploration(addUp([fakeSeedResult(1, { compared: true }), fakeSeedResult(2)]), 2);
    expect(compared.compared).toBe(1);
  });

  it('lists why seeds were inconclusive, most frequent reason first', () => {
    const inconclusive = (seed: number, name: string, text: string) =>
      fakeSeedResult(seed, { kind: 'inconclusive', reasons: [text], cause: { kind: 'coverage', name, text } });
    const explored = judgeExploration(
      addUp([
        inconclusive(1, 'cas', 'No cas swapped.'),
        inconclusive(2, 'healed', 'Fault 3 did not heal.'),
        fakeSeedResult(3),
        inconclusive(4, 'healed', 'Fault 7 did not heal.'),
      ]),
      4,
    );
    expect(explored.doubts).toMatchObject([
      { reason: 'Fault 3 did not heal.', seeds: 2, first: 2 },
      { reason: 'No cas swapped.', seeds: 1, first: 1 },
    ]);
  });

  it('counts the seeds that missed one coverage goal together, whatever their wording, but keeps a spin apart', () => {
    const spin = { kind: 'spin', node: 'n1', message: '' } as const;
    const causes = [
      { name: 'faults healed', text: 'A kill did not heal.' },
      { name: 'faults healed', text: 'A pause did not heal.' },
      { name: 'every phase', text: 'Stopped.' },
      { name: 'every phase', text: 'Stopped.', observations: [spin] },
    ];
    const seeds = causes.map((cause, index) =>
      fakeSeedResult(index + 1, { kind: 'inconclusive', reasons: [cause.text], cause: { kind: 'coverage', ...cause } }),
    );
    expect(addUp(seeds).doubts.map(({ first, seeds: count }) => [first, count])).toEqual([
      [1, 2],
      [3, 1],
      [4, 1],
    ]);
  });

  it('requires confirmed faults only from nemeses that some seed used', () => {
    const given = (nemeses: readonly string[]) => addUp([fakeSeedResult(1, { nemeses }), fakeSeedResult(2)]);
    expect(judgeExploration(given(['kill']), 2).outcome.kind).toBe('valid');
    expect(judgeExploration(given(['kill', 'pause']), 2).outcome).toMatchObject({
      kind: 'inconclusive',
      reasons: ['No pause fault was confirmed in any seed.'],
    });
  });
});
