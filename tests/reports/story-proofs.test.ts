/** For each model, a story and its diagram must contain every operation of the proof. */
import { type HistoryEvent, type Operation, type Value, checkSync, consistencyModels } from 'knossos-ts';
import { expect, test } from 'vitest';
import { toEvents } from '../../knossos-ts/src/consistency/testing/events-of.ts';
import { generators } from '../../knossos-ts/src/consistency/testing/trial.ts';
import { seeded } from '../../knossos-ts/src/testing/seeded.ts';
import { buildDiagram } from '../../reports/html/messages/build-diagram.ts';
import { details } from '../../reports/html/messages/diagram.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { anyTransactionModels } from '../../src/protocol/guarantees.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { analyze } from '../../src/run/analysis/analyze.ts';
import { buildMessageTrace } from '../../src/run/explain/trace/message-trace.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { simulateProtocol } from './simulations.ts';

/** Analyzes a history as that of a simulation whose messages were all left out. */
async function tell(request: Omit<PlanRequest, 'seed'>, events: readonly HistoryEvent[]): Promise<RunReport> {
  const planned = expand({ ...request, seed: 1 }, { ...simulation(), reason: '' }, catalogue);
  const named = { name: '', startedAt: '', versions: { harness: '', node: '' }, program: '' };
  const recording = { ...named, test: planned, setup: 0, events, torn: false };
  const report = await analyze(recording, { milliseconds: 60_000, bytes: 2 ** 28, workers: 0, onlyClaims: true });
  const messageTrace = await buildMessageTrace(
    report,
    recording,
    async () => {},
    async ({ window }) => ({ window, messages: [], leftOut: 0 }),
    () => {},
  );
  return { ...report, ...(messageTrace && { messageTrace }) };
}

/** Lists each operation of the proof that no step refers to, or that the lane of its process does not show. */
function findOmissions(report: RunReport, events: readonly HistoryEvent[]): readonly string[] {
  const { evidence } = report.incidents[0]!;
  const { story } = report.messageTrace!;
  const { lanes, periods, events: drawn } = buildDiagram(report, report.messageTrace!, events);
  const proof = 'operations' in evidence ? evidence.operations : [];
  expect(proof).not.toEqual([]);
  return proof.flatMap(({ id, process, invokedAt }) => {
    const isTold = story.some(({ operations }) => operations.includes(id));
    const isDrawn = periods.some(
      ({ start, detail, lanes: [lane = 0] }) =>
        drawn[start ?? -1]?.at === invokedAt && detail === details.story && lanes[lane]?.name === `process ${process}`,
    );
    return [...(isTold ? [] : [`the story omits ${id}`]), ...(isDrawn ? [] : [`the diagram omits ${id}`])];
  });
}

/** The generators start each register at 0, and the workload at null. */
const withNull = (event: HistoryEvent): HistoryEvent => (event.value === 0 ? { ...event, value: null } : event);

test.each(consistencyModels)('the proofs of generated violations of %s', async (claim) => {
  const random = seeded(1);
  const violations = Array.from({ length: 200 }, () => toEvents(generators['registers']!(random)).map(withNull))
    .values()
    .filter((events) => checkSync(events, { models: [claim] }).verdicts.get(claim)?.valid === false)
    .take(8)
    .toArray();
  expect(violations).not.toEqual([]);
  for (const events of violations)
    expect(findOmissions(await tell({ system: 'raft', claim }, events), events)).toEqual([]);
});

const transaction = (id: number, from: number, input: Value, output: Value = input): Operation => {
  const times = { called: from, invokedAt: from, returned: from + 10, completedAt: from + 10 };
  return { id, process: id, f: 'txn', key: null, type: 'ok', input, output, ...times };
};

const keys = Array.from({ length: 10 }, (_, index) => `k${index}`);

/** Ten transactions, each of which overwrites the one before it in a ring. That violates every isolation level. */
const ring = toEvents([
  ...keys.map((key, id) =>
    transaction(id, id, [
      ['append', key, 2],
      ['append', keys[(id + 1) % 10]!, 1],
    ]),
  ),
  transaction(
    10,
    20,
    keys.map((key) => ['r', key, null]),
    keys.map((key) => ['r', key, [1, 2]]),
  ),
]);

test.each(anyTransactionModels)('the proof of a long cycle that violates %s', async (claim) => {
  expect(findOmissions(await tell({ system: 'raft', workload: 'append', claim }, ring), ring)).toEqual([]);
});

test('the story of a simulated cycle has its proof, and no other write', async () => {
  const { report, history } = await simulateProtocol(
    {
      system: 'quorum',
      set: { read: '1', write: '1' },
      claim: 'sequential',
      nemesis: ['partition'],
      nemesisInterval: 2,
      rate: 100,
      timeLimit: 4,
      seed: 6,
    },
    true,
  );
  expect(report.outcome.kind).toBe('violated');
  expect(findOmissions(report, history)).toEqual([]);
  expect(report.messageTrace?.story.map(({ text }) => text)).toMatchInlineSnapshot(`
    [
      "Process 8 wrote 3 to key k1 at node n4.",
      "The network cut n1 off from n2, n3, n4 and n5.",
      "n4 issued stamp 4 n4.1.28 for a write of k1 (n4 has 3 (stamp 3 n4.1.11)).",
      "n4 stored k1 = 4, stamp 4 n4.1.28, replacing 3, stamp 3 n4.1.11, then logged “replied: k1 = 4, stamp 4 n4.1.28 is stored on n4; quorum is 1”.",
      "n4 acknowledged process 8's write of 4 and read k1 = 4 (n4 has 4 (stamp 4 n4.1.28)).",
      "Process 3 read 4 from key k1 at node n4.",
      "n1 issued stamp 1 n1.1.28 for a write of k3 (n1 has nothing), then stored k3 = 1, stamp 1 n1.1.28, then logged “replied: k3 = 1, stamp 1 n1.1.28 is stored on n1; quorum is 1”.",
      "Process 5 wrote 1 to key k3 at node n1.",
      "Process 3 read null from key k3 at node n4.",
      "n1 read k1 = 3 (n1 has 3 (stamp 3 n4.1.11)).",
      "Process 5 read 3 from key k1 at node n1.",
      "Processes 3 and 5 disagree about the order of two writes: for process 3, the write of 4 to k1 came before the write of 1 to k3; for process 5, it came after.",
    ]
  `);
});
