import { describe, expect, it } from 'vitest';
import type { ModelReport } from '../../../report/run-report.ts';
import { type OutcomeInput, judge as decide, toOutcome } from './outcome.ts';
import { describeReason } from '../../../report/reasons.ts';

const judge = (input: OutcomeInput) => toOutcome(decide(input));

const model = (valid: ModelReport['valid'], more: Partial<ModelReport> = {}): ModelReport => ({
  model: 'linearizable',
  claimed: true,
  judged: true,
  valid,
  summary: 'key 7 undecided',
  keys: { proven: 3, violated: 0, undecided: 1 },
  counterexamples: [],
  ...more,
});

const evidence = (more: Partial<OutcomeInput>): OutcomeInput => ({
  subject: 'Raft',
  models: [model(true)],
  findings: [],
  coverage: [{ name: 'read ok', met: true, text: '' }],
  notes: [],
  decidable: ['linearizable'],
  ...more,
});

const gap = { name: 'read ok', met: false, text: 'read never succeeded.' };
const finding = { kind: 'crash', node: 'n1', at: 1, text: 'boom' };

describe('the outcome', () => {
  it('is valid when every claim holds and coverage is met', () => {
    expect(judge(evidence({}))).toMatchInlineSnapshot(`
      {
        "exitCode": 0,
        "headline": "Raft passed: the history is linearizable.",
        "kind": "valid",
        "reasons": [],
      }
    `);
  });

  it('leads with a missed planted bug, and mentions the pass second', () => {
    expect(judge(evidence({ subject: 'Raft with the bug stale-read', bug: 'stale-read' }))).toMatchInlineSnapshot(`
      {
        "exitCode": 0,
        "headline": "The planted bug stale-read was not found.",
        "kind": "valid",
        "reasons": [
          "Raft with the bug stale-read passed: the history is linearizable.",
        ],
      }
    `);
  });

  it('is a violation if an enforced model is violated, regardless of other results', () => {
    const { kind, exitCode, headline } = judge(
      evidence({ models: [model('unknown'), model(false, { model: 'causal' })], findings: [finding], coverage: [gap] }),
    );
    expect({ kind, exitCode, headline }).toMatchInlineSnapshot(`
      {
        "exitCode": 1,
        "headline": "Raft violated causal consistency. It also crashed.",
        "kind": "violated",
      }
    `);
  });

  it('is a finding with exit code 1, even if every model holds', () => {
    expect(judge(evidence({ findings: [finding] }))).toEqual({
      kind: 'finding',
      exitCode: 1,
      headline: 'Raft crashed.',
      reasons: ['crash on n1: boom'],
    });
  });

  it('counts the repeats of a crash instead of listing them', () => {
    const crash = (node: string, text: string) => ({ ...finding, node, text });
    const repeats = [
      crash('n1', 'entry 4 is missing'),
      crash('n2', 'entry 9 is missing'),
      crash('n1', 'entry 7 is missing'),
    ];
    expect(judge(evidence({ findings: repeats }))).toMatchObject({
      headline: 'Raft crashed 3 times with the same error.',
      reasons: ['crash on n1, n2 (3 times): entry 4 is missing'],
    });
    const stall = { ...finding, kind: 'liveness', node: '' };
    expect(judge(evidence({ findings: [...repeats, finding, stall, stall] })).headline).toBe(
      'Raft crashed 4 times with 2 different errors and stalled.',
    );
  });

  it('is unknown when a checker could not finish', () => {
    expect(judge(evidence({ models: [model('unknown')], coverage: [gap] }))).toMatchInlineSnapshot(`
      {
        "exitCode": 2,
        "headline": "Undecided: the checker could not determine whether Raft satisfies linearizability.",
        "kind": "unknown",
        "reasons": [
          "linearizable: key 7 undecided.",
          "read never succeeded.",
        ],
      }
    `);
  });

  it('is inconclusive when the workload cannot check a claimed model', () => {
    const { kind, exitCode, reasons } = judge(evidence({ models: [model('unknown')], decidable: [] }));
    expect({ kind, exitCode, reasons }).toMatchInlineSnapshot(`
      {
        "exitCode": 2,
        "kind": "inconclusive",
        "reasons": [
          "Could not check linearizability: key 7 undecided.",
        ],
      }
    `);
  });

  it('is inconclusive when the run tested too little', () => {
    expect(judge(evidence({ coverage: [gap] }))).toMatchObject({
      kind: 'inconclusive',
      exitCode: 2,
      reasons: [gap.text],
    });
  });

  it('is inconclusive if the options claim nothing, unless there is a finding', () => {
    const nothing = evidence({ models: [model(false, { claimed: false, judged: false })], claimsNothing: true });
    expect(judge(nothing)).toEqual({
      kind: 'inconclusive',
      exitCode: 2,
      headline: 'Inconclusive: Raft has no claim to check.',
      reasons: [describeReason({ kind: 'no-claim' })],
    });
    expect(judge({ ...nothing, findings: [finding] }).kind).toBe('finding');
  });

  it('is never a violation because of a model that is unclaimed or not enforced', () => {
    const unclaimed = model(false, { model: 'causal', claimed: false, judged: false });
    expect(judge(evidence({ models: [model(true), unclaimed] })).kind).toBe('valid');
    expect(judge(evidence({ models: [model(false, { judged: false })] }))).toMatchObject({
      kind: 'inconclusive',
      exitCode: 2,
      reasons: [
        'No claim of Raft applies to this run. Use --claim MODEL to enforce a model regardless of its assumptions.',
      ],
    });
    expect(judge(evidence({ models: [], unclaimed: ['txn'] })).reasons).toMatchInlineSnapshot(`
      [
        "Raft makes no claim about txn, so there was nothing to check. Name a model with --claim.",
      ]
    `);
  });
});

it('lowercases the article of a title inside a sentence', () => {
  expect(judge(evidence({ subject: 'The solution', models: [] })).headline).toBe(
    'Inconclusive: this run did not test the solution thoroughly enough.',
  );
});

it('says that a program never worked, unless it also crashed', () => {
  const headlines = [[], [{ ...finding, kind: 'liveness' }], [finding]].map(
    (findings) => judge(evidence({ models: [], coverage: [gap], hasResults: false, unserved: 692, findings })).headline,
  );
  expect(headlines).toEqual([
    'Inconclusive: Raft never worked: it completed 0 of 692 operations.',
    'Raft never worked: it completed 0 of 692 operations.',
    'Raft crashed.',
  ]);
});

it.each([
  ['not-ready', 'valid'],
  ['late-final-reads', 'inconclusive'],
])('after a clock fault whose control run has passed, a run with the gap %s is %s', (kind, verdict) => {
  const coverage = [{ name: 'every phase', met: false, text: 'Late.', observations: [{ kind, phase: 'quiesce' }] }];
  expect(decide(evidence({ clockControl: 'passed', coverage: coverage as never })).kind).toBe(verdict);
});
