import { type HistoryEvent, pairOperations } from 'knossos-ts';
import { expect, test } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import { logReader } from '../../../core/logs/log-lines.ts';
import { instant, seconds } from '../../../core/time.ts';
import { type Mark, markEvent, marksOf } from '../../history/marks.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import type { Coverage } from '../coverage/coverage-item.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { judge, toOutcome } from './outcome.ts';
import { findUnservingNodes } from './unserving-nodes.ts';

const n2 = nodeId('n2');
const mark = (at: number, one: Mark) => markEvent(instant(seconds(at)), one);
const kill = (id: number, at: number) => [
  mark(at, {
    mark: 'begin',
    id,
    nemesis: 'kill',
    variant: 'one',
    targets: n2,
    nodes: [n2],
    fault: { kind: 'kill', nodes: [n2] },
  }),
  mark(at, { mark: 'begun', id, kind: 'kill', held: true, text: '' }),
  mark(at + 4, { mark: 'end', id, kind: 'kill' }),
  mark(at + 4, { mark: 'ended', id, kind: 'kill', held: true, text: '' }),
];

/** A read of process 1, whose home is n2. Without an error, n2 redirects it to n1. */
const read = (at: number, error?: HistoryEvent['error']) => {
  const call = { time: seconds(at), process: 1, f: 'read', key: 'k', value: null };
  const end = error === undefined ? { type: 'ok', node: 'n1' } : { type: 'fail', node: 'n2', error };
  return [
    { ...call, type: 'invoke' },
    { ...call, ...end },
  ];
};

const refused = { code: null, text: 'connect ECONNREFUSED 10.213.192.11:5432' };
const gaps: readonly Coverage[] = [
  { name: 'read ok', f: 'read', met: false, text: 'read succeeded only 1 of 2 times.' },
  { name: 'served after healing', met: false, text: 'Only 0 of 1 final reads succeeded.' },
];

/** n2 serves after its first kill, and is then killed twice more. Returns the headline and the reasons. */
async function explain(log: readonly string[], finalError?: HistoryEvent['error'], coverage = gaps) {
  const steps = [...kill(1, 10), ...read(20), ...kill(2, 27), ...kill(3, 36), ...read(150, finalError)];
  const events = steps.map((event, index) => ({ ...event, index }) as HistoryEvent);
  const marks = marksOf(events);
  const run = { operations: pairOperations(events), marks, faults: faultLog(marks), damaged: [] };
  const unserving = await findUnservingNodes(
    { test: fakeTest(), events },
    run,
    { coverage, finalFrom: events.length - 3 },
    async (onLine) => log.map(logReader(n2, 0)).forEach(onLine),
  );
  const facts = { subject: 'Store', models: [], findings: [], notes: [], decidable: [], hasResults: false };
  const { headline, reasons } = toOutcome(judge({ ...facts, coverage, unserving }));
  return [headline, ...reasons];
}

/** The log of a PostgreSQL replica whose start script copies the primary into a folder that must be empty. */
const replicaLog = [
  '2026-12-30 23:59:29.909 UTC [37] FATAL:  terminating connection due to unexpected postmaster exit',
  '   27.615912 n2 was killed',
  'Waiting for primary to connect...',
  ...Array.from({ length: 111 }, () => [
    'pg_basebackup: error: directory "/var/lib/postgresql/data" exists but is not empty',
    'Waiting for primary to connect...',
  ]).flat(),
];

test('names a node that did not come back, its first fatal kill and the error that it repeats', async () => {
  expect(await explain(replicaLog, refused)).toMatchInlineSnapshot(`
    [
      "Inconclusive: n2 did not come back after the kill at 27 s. Its log repeats 111 times: pg_basebackup: error: directory "/var/lib/postgresql/data" exists but is not empty",
      "n2 last answered a call at 20 s, and 1 call to it failed with: connect ECONNREFUSED 10.213.192.11:5432",
    ]
  `);
});

test('quotes the last error of a log without repeats, or else its last line', async () => {
  const logs = [['error: bad page', 'closing'], ['starting', 'replaying the log', '   40.0 n2 [up]'], []];
  expect(await Promise.all(logs.map(async (log) => (await explain(log, refused))[0]))).toMatchInlineSnapshot(`
    [
      "Inconclusive: n2 did not come back after the kill at 27 s. Its log last reports: error: bad page",
      "Inconclusive: n2 did not come back after the kill at 27 s. Its log ends with: replaying the log",
      "Inconclusive: n2 did not come back after the kill at 27 s. Calls failed with: connect ECONNREFUSED 10.213.192.11:5432",
    ]
  `);
});

test('does not say that a node is down if it responds with errors', async () => {
  expect((await explain(replicaLog, { code: 14, text: 'not the leader' }))[0]).toMatchInlineSnapshot(
    `"Inconclusive: n2 did not serve after the kill at 27 s. Calls failed with: not the leader"`,
  );
});

test('names a node without a status, although its clients are served elsewhere', async () => {
  const observations = [{ kind: 'not-ready', phase: 'quiesce', why: '', hint: '', silent: [n2] }] as const;
  const coverage = [{ name: 'every phase', met: false, text: 'The cluster did not recover.', observations }];
  expect(await explain(['waiting'], undefined, coverage)).toMatchInlineSnapshot(`
    [
      "Inconclusive: n2 did not come back after the kill at 36 s. Its log ends with: waiting",
      "The cluster did not recover.",
      "n2 answered no call.",
    ]
  `);
});

test('names no node if all have served their final reads', async () => {
  expect((await explain(replicaLog))[0]).toBe('Inconclusive: this run did not test Store thoroughly enough.');
});
