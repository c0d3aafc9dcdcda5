import { describe, expect, test } from 'vitest';
import type { CaseOutcome, CaseResult, SweepResults } from './results.ts';
import { judgeSweep } from './sweep-verdict.ts';
import { mergeSweeps } from './merge-sweeps.ts';

const result = (outcome: CaseOutcome): CaseResult => ({
  siteId: 'abc123',
  site: { call: 'write', file: 'log', functions: [] },
  effect: 'eio',
  scope: 'alone',
  outcome,
  kind: outcome === 'failed' ? 'violated' : 'valid',
  fault: 'a write failed',
  text: 'Why.',
});

const judge = (outcomes: readonly CaseOutcome[], planned = outcomes.length, isOutOfTime = false) =>
  judgeSweep({ cases: outcomes.map(result), planned, isOutOfTime }).kind;

test('exits, crashes and refusals after an error pass, and one failure fails an unfinished sweep too', () => {
  expect([judge(['exited', 'crashed', 'refused', 'passed']), judge(['passed', 'failed'], 9)]).toEqual([
    'valid',
    'violated',
  ]);
});

test('a sweep that tested too little does not pass', () => {
  expect([judge([]), judge(['passed', 'missed']), judge(['passed', 'undecided']), judge(['passed'], 2)]).toEqual(
    Array.from({ length: 4 }, () => 'inconclusive'),
  );
});

test('a refusal after a fault at the first start is neither a pass nor a gap', () => {
  const refused = { ...result('refused'), atStart: true } as const;
  const headlines = [[refused], [refused, result('passed')]].map(
    (cases) => judgeSweep({ cases, planned: cases.length, isOutOfTime: false }).headline,
  );
  expect(headlines).toEqual([
    'The sweep was inconclusive.',
    'No failure in 2 cases at 1 call site. 1 of the cases had no verdict.',
  ]);
});

test('--for may cut off the later stages, but not the first', () => {
  const cut = (secondsLeft: number): SweepResults => ({
    cases: [{ ...result('passed'), stage: 1 }],
    planned: 115,
    listId: 'abc',
    isOutOfTime: true,
    stages: [{ stage: 1, planned: 115, status: 'incomplete', secondsLeft }],
  });
  const outcomes = [judgeSweep(cut(600)), mergeSweeps([{ sweep: cut(30) }, { sweep: cut(60) }], 2).outcome];
  expect(outcomes.map(({ exitCode, reasons }) => [exitCode, ...reasons])).toMatchInlineSnapshot(`
    [
      [
        2,
        "The time of --for was up after 1 of the 115 cases of the first stage. The rest would take about 10 min. Raise --for, or spread the cases over more shards.",
      ],
      [
        2,
        "The time of --for was up after 2 of the 230 cases of the first stage. The rest would take about 60 s. Raise --for, or spread the cases over more shards.",
      ],
    ]
  `);
  expect([judgeSweep(stagedShard(1).sweep).kind, judge(['passed'], 2, true)]).toEqual(['valid', 'inconclusive']);
});

test('a sweep without a case names only the cause that applies', () => {
  const none = { cases: [], planned: 0, isOutOfTime: false };
  const stage = { stage: 1, planned: 0, status: 'complete' } as const;
  const sweeps: readonly SweepResults[] = [
    { ...none, selectsSites: true, stages: [] },
    { ...none, shard: { index: 4, count: 4 }, stages: [stage] },
    {
      ...none,
      planned: 3,
      isOutOfTime: true,
      stages: [{ ...stage, planned: 3, status: 'incomplete', secondsLeft: 9 }],
    },
  ];
  expect(sweeps.map((one) => judgeSweep(one).reasons.join())).toMatchInlineSnapshot(`
    [
      "No case was run, because no site is left in the selection. Select more sites.",
      "No case was run, because shard 4/4 has none. Use fewer shards.",
      "The time of --for was up after 0 of the 3 cases of the first stage. The rest would take about 10 s. Raise --for, or spread the cases over more shards.",
    ]
  `);
});

test('merged shards do not pass if one of them never listed its cases', () => {
  const shard = (...outcomes: CaseOutcome[]) => ({
    sweep: { cases: outcomes.map(result), planned: outcomes.length, isOutOfTime: false },
  });
  const unstarted = { ...shard(), neverWorked: judgeSweep(shard().sweep) };
  const merged = [
    [shard('passed'), unstarted],
    [unstarted, shard('failed')],
    [shard('passed'), shard()],
  ].map((shards) => mergeSweeps(shards, 2).outcome.kind);
  expect(merged).toEqual(['inconclusive', 'violated', 'valid']);
});

test('the headline counts the sites of crashes and refusals, and --fail-on makes either fail', () => {
  const cases = [result('crashed'), result('crashed'), { ...result('crashed'), siteId: 'other' }, result('refused')];
  const judged = ([[], ['crash'], ['down']] as const).map((failOn) =>
    judgeSweep({ cases, planned: 4, isOutOfTime: false, failOn }),
  );
  expect(judged.map(({ exitCode, reasons }) => [exitCode, reasons.length])).toEqual([
    [0, 0],
    [1, 2],
    [1, 1],
  ]);
  expect(judged.slice(0, 2).map(({ headline }) => headline)).toMatchInlineSnapshot(`
    [
      "No failure in 4 cases at 2 call sites, but a node crashed at 2 sites and refused to start again at 1 site.",
      "A node crashed at 2 sites and refused to start again at 1 site, in a sweep of 4 cases.",
    ]
  `);
});

test('a refusal after a fault at the first start does not fail with --fail-on down', () => {
  const cases = [{ ...result('refused'), atStart: true } as const, result('passed')];
  expect(judgeSweep({ cases, planned: 2, isOutOfTime: false, failOn: ['down'] }).exitCode).toBe(0);
});

/** A shard with one case in each of two stages, of which it has run the first `count`. */
const stagedShard = (count: 1 | 2): { sweep: SweepResults } => ({
  sweep: {
    cases: ([1, 2] as const).slice(0, count).map((stage) => ({ ...result('passed'), stage })),
    planned: 2,
    listId: 'abc',
    isOutOfTime: count < 2,
    stages: [
      { stage: 1, planned: 1, status: 'complete' },
      { stage: 2, planned: 1, status: count === 2 ? 'complete' : 'incomplete' },
      { stage: 3, planned: 5, status: 'skipped' },
    ],
  },
});

test('a merged stage is complete only if every shard has completed it', () => {
  const merged = [
    mergeSweeps([stagedShard(2), stagedShard(2)], 2),
    mergeSweeps([stagedShard(2), stagedShard(1)], 2),
    mergeSweeps([stagedShard(1), stagedShard(1)], 2),
    mergeSweeps([stagedShard(2)], 2, 'Shard 2/2 is missing.'),
  ];
  expect(merged.map(({ results }) => results.stages?.map(({ status }) => status).join())).toEqual([
    'complete,complete,skipped',
    'complete,incomplete,skipped',
    'complete,incomplete,skipped',
    'incomplete,incomplete,skipped',
  ]);
  expect(merged.map(({ outcome }) => outcome.headline)).toMatchInlineSnapshot(`
    [
      "No failure in 4 cases at 1 call site. Stages 1 and 2 are complete. Stage 3 was not run (10 cases).",
      "No failure in 3 of 4 cases at 1 call site. Stage 1 is complete. Stage 2 is incomplete. Stage 3 was not run (10 cases).",
      "No failure in 2 of 4 cases at 1 call site. Stage 1 is complete. Stages 2 and 3 were not run (12 cases).",
      "The sweep was inconclusive. Stages 1 and 2 are incomplete. Stage 3 was not run (5 cases).",
    ]
  `);
});

test('older shards merge with each other, but shards with different lists of cases do not pass', () => {
  const old = { sweep: { cases: [result('passed')], planned: 1, isOutOfTime: false } };
  const other = { sweep: { ...stagedShard(2).sweep, listId: 'def' } };
  const pairs = [
    [old, old],
    [old, other],
    [stagedShard(2), other],
  ];
  expect(pairs.map((pair) => mergeSweeps(pair, 2).outcome.kind)).toEqual(['valid', 'inconclusive', 'inconclusive']);
});

test('a stage is complete only for the selected sites and the shard', () => {
  const { headline } = judgeSweep({ ...stagedShard(2).sweep, selectsSites: true, shard: { index: 1, count: 2 } });
  expect(headline).toMatchInlineSnapshot(
    `"No failure in 2 cases at 1 call site. Stages 1 and 2 are complete for the selected sites in shard 1/2. Stage 3 was not run (5 cases)."`,
  );
});

test('failures at one site are listed once per headline', () => {
  const cases = ['Stale read.', 'Lost write.', 'Stale read.'].map((text) => ({ ...result('failed'), text }));
  expect(judgeSweep({ cases, planned: 3, isOutOfTime: false }).reasons).toEqual([
    'a write failed. Stale read.',
    'a write failed. Lost write.',
  ]);
});

test('cases that are like an entry fail the sweep unless they are tolerated, and must leave enough tested', () => {
  const tolerated = { ...result('failed'), like: { name: 'hole', note: '', isTolerated: true } };
  const refused = { ...tolerated, like: { ...tolerated.like, isTolerated: false } };
  const untested = { ...tolerated, isUntested: true as const };
  const verdicts = [
    [tolerated],
    [refused],
    [tolerated, result('failed')],
    [untested, untested],
    [{ ...tolerated, outcome: 'crashed' as const }],
  ].map((some) => {
    const { exitCode, headline } = judgeSweep({
      cases: [...some, result('passed')],
      planned: some.length + 1,
      isOutOfTime: false,
    });
    return `${exitCode} ${headline}`;
  });
  expect(verdicts).toMatchInlineSnapshot(`
    [
      "0 Tolerated 1 failure like hole in 2 cases, which may hide another bug.",
      "1 Found 1 failure like hole in 2 cases, and no new kind of failure.",
      "1 1 case failed, at 1 of 1 call site.",
      "2 Inconclusive: 2 failures like hole in 3 cases left too little tested.",
      "0 No failure in 2 cases at 1 call site, but a node crashed at 1 site.",
    ]
  `);
});

test('a tolerated failure that keeps the later stages from running is inconclusive', () => {
  const load = { ...result('failed'), siteId: 'load', like: { name: 'race', note: '', isTolerated: true } };
  expect(judgeSweep({ cases: [result('passed'), load], planned: 2, isOutOfTime: false }).kind).toBe('inconclusive');
});

const atMessage = (outcome: CaseOutcome, more: object = {}, site: object = {}): CaseResult => {
  const { kind, fault, text } = result(outcome);
  const message = { id: 'abc123', from: 'api', to: 'db', request: 'x', ...site };
  return { siteId: message.id, message, effect: 'reset', outcome, kind, fault, text, ...more };
};

const judgeMessages = (cases: readonly CaseResult[], more: Partial<SweepResults> = {}) => {
  const all = [...Array.from({ length: 20 }, () => atMessage('passed')), ...cases];
  return judgeSweep({ cases: all, planned: all.length, isOutOfTime: false, ...more });
};

describe('a sweep with unread connections', () => {
  const ofBuy = (outcome: CaseOutcome, site: object = {}, unread: object = {}) =>
    atMessage(
      outcome,
      { isOfWrite: true },
      { ...site, unread: { cause: { kind: 'call', f: 'buy' }, sizes: {}, ...unread } },
    );
  const reply = { from: 'db', to: 'api', reply: 'plain' };

  test('counts them in its headline, and passes only without --fail-on unread', () => {
    const cases = [ofBuy('missed'), ofBuy('passed', reply), ofBuy('passed', { to: 'queue' })];
    expect([judgeMessages(cases), judgeMessages(cases, { failOn: ['unread'] }).exitCode]).toMatchObject([
      { exitCode: 0, headline: expect.stringContaining('at 1 site, but 2 connections were unread.') },
      2,
    ]);
    expect(judgeMessages([], { failOn: ['unread'] }).exitCode).toBe(0);
  });

  test.each([
    ['on another connection', ofBuy('passed', { to: 'queue' })],
    ['of another operation', ofBuy('passed', {}, { cause: { kind: 'call', f: 'refund' } })],
    ['while connecting', ofBuy('passed', {}, { isConnecting: true })],
    ['without a verdict', ofBuy('undecided', reply)],
  ])('is inconclusive if a write was missed on one, despite a fault %s', (_, other) => {
    expect(judgeMessages([ofBuy('missed'), other])).toMatchObject({
      exitCode: 2,
      reasons: [expect.stringMatching(/from api to db is unread.*`buy`/)],
    });
  });

  test('needs no judged fault for a read', () => {
    expect(judgeMessages([{ ...ofBuy('missed'), isOfWrite: undefined } as unknown as CaseResult]).exitCode).toBe(0);
  });

  test('applies that condition to the merged shards, not to each', () => {
    const cases = [ofBuy('missed'), ...Array.from({ length: 9 }, () => atMessage('passed'))];
    const sweep = { cases, planned: 10, isOutOfTime: false, shard: { index: 1, count: 1 } };
    const { results, outcome } = mergeSweeps([{ sweep }], 1);
    expect([judgeSweep(sweep).exitCode, outcome.exitCode, results.unread]).toEqual([
      0,
      2,
      { count: 1, connections: [{ from: 'api', to: 'db' }] },
    ]);
  });
});

test("the harm of a gateway's error fails a sweep only with --fail-on gateway, and hides no other failure", () => {
  const harm = atMessage('failed', { effect: 'gateway' });
  const crash = atMessage('crashed', { effect: 'gateway' });
  expect([
    judgeMessages([harm]),
    judgeMessages([harm], { failOn: ['gateway'] }),
    judgeMessages([harm, atMessage('failed')]),
    judgeMessages([atMessage('undecided', { effect: 'gateway', kind: 'unknown' })]),
    judgeMessages([crash], { failOn: ['crash'] }),
    judgeMessages([crash], { failOn: ['crash', 'gateway'] }),
  ]).toMatchObject([
    { exitCode: 0, headline: "No failure in 21 cases at 1 site, but a gateway's error would do harm at 1 site." },
    { exitCode: 1 },
    { exitCode: 1, headline: '1 case failed, at 1 of 1 site.' },
    { exitCode: 0 },
    { exitCode: 0 },
    { exitCode: 1 },
  ]);
});

test('--fail-on gateway is inconclusive if no case had a gateway, unless the user has selected the sites', () => {
  expect(
    [false, true].map((selectsSites) => judgeMessages([], { failOn: ['gateway'], selectsSites }).exitCode),
  ).toEqual([2, 0]);
});
