import { describe, expect, it } from 'vitest';
import type { Observation } from '../../core/observed/observations.ts';
import type { SeedResult } from '../seed-result.ts';
import { batchReport, checkRerun } from './batch.ts';
import { addUp } from '../testing/add-up.ts';

const result = (seed: number, more: Partial<SeedResult> = {}): SeedResult => ({
  seed,
  kind: 'valid',
  headline: 'Kept.',
  reasons: [],
  counts: { ok: 10, fail: 2, info: 1 },
  figures: { operations: 13, ok: 10, worked: 20, served: { ok: 4, all: 5 }, recovery: 2e9 },
  leaderChanges: 3,
  nemeses: ['kill'],
  proven: { kill: 2 },
  provenVariants: { 'kill:one': 2 },
  coverage: [{ name: 'read ok', met: true }],
  undecidable: [],
  inputs: { 'append > follower': 5 },
  findings: [],
  trace: { events: 100, hash: 'x' },
  compared: false,
  ...more,
});

const seeds = (count: number, more: (seed: number) => Partial<SeedResult> = () => ({})): readonly SeedResult[] =>
  Array.from({ length: count }, (_, index) => result(index + 1, more(index + 1)));

describe('batchReport', () => {
  it('passes despite excuses, counts each kind, and says what would make it a failure', () => {
    const vote = { kind: 'warning', rule: 'double-vote', text: 'Two votes.' } as const;
    const term = {
      kind: 'status',
      rule: 'term-regression',
      text: 'n2 restarted in term 1 after leading term 4.',
    } as const;
    const down = { kind: 'down', text: 'n3 exited with code 2: panic: a hole' } as const;
    const majority = { kind: 'unserving-majority', text: 'The other nodes did not serve.' } as const;
    const excuses = [[], [vote], [vote, down], [term, majority, { ...down, text: 'n1 exited.' }]];
    const { outcome } = batchReport(addUp(seeds(4, (seed) => ({ excuses: excuses[seed - 1] }))), 4, []);
    expect(outcome).toMatchInlineSnapshot(`
      {
        "exitCode": 0,
        "headline": "All 4 seeds passed.",
        "kind": "valid",
        "reasons": [
          "2 seeds had a warning (double-vote), such as seed 2: Two votes. It is guessed from messages or logs, so it fails a run only through its effect on a client.",
          "2 seeds had a node that did not start again, such as seed 3: n3 exited with code 2: panic: a hole. To fail on it, add --fail-on down.",
          "Seed 4 had inconsistent terms or leaders (term-regression): n2 restarted in term 1 after leading term 4. To fail on it, add --fail-on status.",
          "Seed 4 had an outage after the leader was cut off: The other nodes did not serve. If any majority must serve, declare anyMajorityServes: true.",
        ],
      }
    `);
  });

  it.each([
    [
      2,
      0,
      [
        'The check of anyMajorityServes was complete in 2 of 5 seeds. 2 seeds abandoned it, such as seed 3: one of its stages took too long.',
      ],
    ],
    [4, 0, ['The check of anyMajorityServes was complete in 4 of 5 seeds.']],
    [
      1,
      2,
      [
        'Most checks of anyMajorityServes were abandoned.',
        'The check of anyMajorityServes was complete in 1 of 5 seeds. 3 seeds abandoned it, such as seed 2: one of its stages took too long.',
      ],
    ],
  ])('with %d of 4 tours complete, exits with %d', (complete, exitCode, reasons) => {
    const tour = (seed: number) =>
      ({ name: 'tour', ...(seed > complete && { gap: 'one of its stages took too long' }) }) as const;
    const totals = addUp(seeds(5, (seed) => (seed === 5 ? {} : { checks: [tour(seed)] })));
    expect(batchReport(totals, 5, []).outcome).toMatchObject({ exitCode, reasons });
  });

  it('counts the checks that no seed has completed', () => {
    const checks = [
      { name: 'final-reads', gap: 'the final reads did not finish' },
      { name: 'convergence', skipped: 'options', because: 'real-time' },
    ] as const;
    expect(batchReport(addUp(seeds(3, () => ({ checks }))), 3, []).outcome.reasons).toMatchInlineSnapshot(`
      [
        "3 seeds had incomplete final reads, such as seed 1: the final reads did not finish.",
        "The check of converges was complete in 0 of 3 seeds. 3 seeds skipped it, such as seed 1, because that needs --env sim and --recovery-time.",
      ]
    `);
  });

  it('names a seed and a reason for each kind of inconclusive run in a pass', () => {
    const unmet = (name: string): Partial<SeedResult> => ({
      kind: 'inconclusive',
      reasons: [`No ${name}.`],
      cause: { kind: 'coverage', name, text: '' },
    });
    const totals = addUp(seeds(20, (seed) => (seed === 2 ? unmet('reads') : seed > 17 ? unmet('recovery') : {})));
    expect(batchReport(totals, 20, []).outcome).toMatchObject({
      exitCode: 0,
      reasons: ['3 seeds were inconclusive, such as seed 18: No recovery.', 'Seed 2 was inconclusive: No reads.'],
    });
  });

  const judgeStopped = (observation: Observation) => {
    const cause = { kind: 'coverage', name: 'every phase', text: 'Stopped.', observations: [observation] } as const;
    const totals = addUp(
      seeds(9, (seed) => (seed === 3 ? { kind: 'inconclusive', reasons: ['Stopped.'], cause } : {})),
    );
    return batchReport(totals, 9, []).outcome;
  };

  it('names a seed that was stopped in a message loop', () => {
    expect(judgeStopped({ kind: 'message-loop', steps: 9, elapsed: 1 }).reasons).toEqual([
      'Seed 3 was inconclusive: Stopped.',
    ]);
  });

  it('sums the results of its seeds', () => {
    expect(batchReport(addUp(seeds(4)), 4, ['kill'])).toEqual({
      schema: 1,
      first: 1,
      last: 4,
      kinds: { valid: 4, violated: 0, unknown: 0, inconclusive: 0, finding: 0 },
      conclusiveShare: 1,
      counts: { ok: 40, fail: 8, info: 4 },
      leaderChanges: 12,
      proven: { kill: 8 },
      events: 400,
      unexplained: [],
      outcome: { kind: 'valid', exitCode: 0, headline: 'All 4 seeds passed.', reasons: [] },
      failing: null,
    });
  });

  it('says so if no seed had a claim to check', () => {
    const unclaimed = seeds(3, () => ({ kind: 'inconclusive', reasons: ['No claim.'], cause: { kind: 'no-claim' } }));
    expect(batchReport(addUp(unclaimed), 3, ['kill']).outcome).toEqual({
      kind: 'inconclusive',
      exitCode: 2,
      headline: 'No crashes in 3 seeds, but there was no claim to check.',
      reasons: ['No claim.'],
    });
  });

  it('does not pass if a seed has an unexplained observation, and names each kind once', () => {
    const observing = (finding: string) =>
      ({
        kind: 'inconclusive',
        reasons: [`A ${finding}.`],
        symptoms: [{ kind: 'finding', finding }],
        identity: finding,
      }) as const;
    const mixed = seeds(
      20,
      (seed) => ({ 4: observing('spin'), 6: observing('spin'), 9: observing('refusal') })[seed] ?? {},
    );
    expect(batchReport(addUp(mixed), 20, ['kill']).outcome).toEqual({
      kind: 'inconclusive',
      exitCode: 2,
      headline: '3 of 20 seeds showed something that may be a failure.',
      reasons: ['Seed 4 and 1 other: A spin.', 'Seed 9: A refusal.'],
    });
  });

  it('reports how many seeds passed if some were inconclusive', () => {
    const mixed = seeds(10, (seed) => (seed > 8 ? { kind: 'inconclusive' } : {}));
    expect(batchReport(addUp(mixed), 10, ['kill']).outcome).toMatchObject({
      exitCode: 0,
      headline: '8 of 10 seeds passed; the rest were inconclusive.',
    });
  });

  it('prefers a violation to an unknown outcome', () => {
    const mixed = seeds(3, (seed) => (seed === 1 ? { kind: 'unknown' } : seed === 3 ? { kind: 'violated' } : {}));
    expect(batchReport(addUp(mixed), 3, []).outcome).toMatchObject({
      kind: 'violated',
      exitCode: 1,
      headline: 'Seed 3: Kept.',
    });
  });

  it('is unknown when a seed could not be decided', () => {
    const mixed = seeds(10, (seed) => (seed === 4 ? { kind: 'unknown', reasons: ['out of time.'] } : {}));
    expect(batchReport(addUp(mixed), 10, []).outcome).toMatchInlineSnapshot(`
      {
        "exitCode": 2,
        "headline": "1 of 10 seeds could not be decided.",
        "kind": "unknown",
        "reasons": [
          "Seed 4: out of time.",
        ],
      }
    `);
  });

  it('is inconclusive and lists what was checked if no checker can decide the claim', () => {
    const local = (more: Partial<SeedResult> = {}): readonly SeedResult[] =>
      seeds(10, () => ({ kind: 'inconclusive', undecidable: ['sequential'], ...more }));
    expect(batchReport(addUp(local()), 10, [])).toMatchObject({
      conclusiveShare: 1,
      outcome: {
        kind: 'inconclusive',
        exitCode: 2,
        headline: 'No failures in 10 seeds, but sequential could not be checked.',
        reasons: [
          'No checker can decide sequential on this workload. Only crashes, liveness and determinism were checked.',
        ],
      },
    });
    // Seeds that also miss a coverage goal do not count as conclusive.
    expect(batchReport(addUp(local({ coverage: [{ name: 'read ok', met: false }] })), 10, []).conclusiveShare).toBe(0);
    const failing = [...local().slice(0, 9), result(10, { kind: 'finding' })];
    expect(batchReport(addUp(failing), 10, []).outcome).toMatchObject({ kind: 'finding', exitCode: 1 });
  });

  it('requires 80% of the seeds to be conclusive', () => {
    const some = (bad: number): readonly SeedResult[] =>
      seeds(10, (seed) => (seed <= bad ? { kind: 'inconclusive', reasons: ['No cas ever swapped.'] } : {}));
    expect(batchReport(addUp(some(2)), 10, []).outcome.kind).toBe('valid');
    expect(batchReport(addUp(some(3)), 10, []).outcome).toMatchInlineSnapshot(`
      {
        "exitCode": 2,
        "headline": "The batch was inconclusive.",
        "kind": "inconclusive",
        "reasons": [
          "Only 70.0% of the seeds were conclusive; the minimum is 80.0%.",
          "Seed 1: No cas ever swapped.",
        ],
      }
    `);
  });

  it('requires each nemesis to be confirmed and each coverage goal to be met by some seed', () => {
    const idle = seeds(10, (seed) => ({
      coverage: [
        { name: 'cas swapped', met: false },
        { name: 'read ok', met: seed === 7 },
      ],
    }));
    expect(batchReport(addUp(idle), 10, ['kill', 'pause']).outcome.reasons).toMatchInlineSnapshot(`
      [
        "No pause fault was confirmed in any seed.",
        "No seed met the coverage goal "cas swapped".",
      ]
    `);
  });

  it('is inconclusive if it was interrupted or ran no seeds', () => {
    expect(batchReport(addUp(seeds(3)), 5, []).outcome).toMatchObject({
      exitCode: 2,
      reasons: ['Only 3 of 5 seeds were run.'],
    });
    expect(batchReport(addUp([]), 0, []).outcome).toMatchObject({ exitCode: 2, reasons: ['No seed has finished.'] });
  });
});

describe('checkRerun', () => {
  const other = result(1, { trace: { events: 100, hash: 'y' } });

  it('reports a finding if the traces differ', () => {
    const report = batchReport(addUp(seeds(2)), 2, []);
    expect(checkRerun(report, result(1), result(1))).toBe(report);
    expect(checkRerun(report, result(1), other).outcome).toMatchInlineSnapshot(`
      {
        "exitCode": 1,
        "headline": "Seed 1 is not deterministic: two runs produced the traces x and y.",
        "kind": "finding",
        "reasons": [
          "The system or the harness depends on something besides the seed, such as the real clock.",
          "All 2 seeds passed.",
        ],
      }
    `);
  });

  it('does not blame a node program for different traces, but keeps a failure of either run', () => {
    const outcome = (one: SeedResult, again: SeedResult) =>
      checkRerun(batchReport(addUp([one]), 1, []), one, again, 'It is a limit.').outcome;
    expect(outcome(result(1), other)).toMatchObject({ kind: 'unknown', exitCode: 2, reasons: ['It is a limit.'] });
    expect(outcome(result(1, { kind: 'violated' }), other)).toMatchObject({ kind: 'violated', exitCode: 1 });
    expect(outcome(result(1), { ...other, kind: 'violated' })).toMatchObject({ kind: 'violated', exitCode: 1 });
  });

  it('does not hide a violation', () => {
    const report = batchReport(addUp([result(1, { kind: 'violated' })]), 1, []);
    expect(checkRerun(report, result(1), other)).toBe(report);
  });
});

describe('a batch of races', () => {
  const tally = (compared: object, discarded: object, more = {}) =>
    ({
      counts: { commands: 1, accepted: {}, comparisons: {}, raceKinds: { compared, discarded, exempt: {} } },
      ...more,
    }) as never;
  const judge = (more: (seed: number) => Partial<SeedResult>) => batchReport(addUp(seeds(10, more)), 10, []).outcome;

  it('is inconclusive if a kind of command was discarded once in each seed, unless some seed has judged it', () => {
    expect(judge(() => ({ commandTally: tally({ get: 9 }, { join: 1 }) }))).toMatchObject({
      exitCode: 2,
      reasons: [expect.stringMatching(/^Every race in which the store accepted join \(10 races\) was discarded/)],
    });
    expect(judge((seed) => ({ commandTally: tally(seed === 7 ? { join: 1 } : {}, { join: 1 }) })).exitCode).toBe(0);
  });
});
