/**
 * A run for each kind of incident that `runs.ts` lacks: a transaction cycle, diverged replicas, a crash and a stall.
 */
import type { Operation } from 'knossos-ts';
import type { Incident } from '../../src/report/incident.ts';
import type { RunOutcome, RunReport } from '../../src/report/run-report.ts';
import { kill, partition } from './faults.ts';
import { logLines, roleChanges } from './incidents.ts';
import { type Fixture, valid, violated } from './runs.ts';
import { type WrittenHistory, writtenHistory } from './written-history.ts';

type Overrides = Partial<Omit<RunReport, 'plan' | 'outcome'>> & {
  readonly system: string;
  readonly workload?: string;
  readonly outcome: Pick<RunOutcome, 'kind' | 'headline'>;
  readonly incidents: readonly Incident[];
};

function failedRun(
  { system, workload = 'register', outcome, ...more }: Overrides,
  { events }: WrittenHistory,
): Fixture {
  const { run } = valid();
  const plan = { ...run.plan, system, workload, systemOptions: {} };
  return { run: { ...run, ...more, plan, outcome: { ...outcome, exitCode: 1, reasons: [] } }, history: events };
}

const noKeys = { proven: 0, violated: 0, undecided: 0 };

/** Returns a run in which two transfers and an audit of a bank form a dependency cycle. */
export function transactions(): Fixture {
  const parts = (...all: readonly (readonly [string, string, number])[]) => ({
    committed: true,
    parts: all.map((part) => [...part]),
  });
  const txn = { f: 'txn', key: null, input: [] } as const;
  const written = writtenHistory([
    {
      ...txn,
      process: 3,
      from: 33.0904,
      to: 33.0971,
      node: 'n1',
      output: parts(['c', 'alice', 12], ['w', 'alice', 70], ['w', 'bob', 130]),
    },
    {
      ...txn,
      process: 8,
      from: 38.4912,
      to: 38.4961,
      node: 'n3',
      output: parts(['r', 'alice', 70], ['r', 'carol', 100]),
    },
    {
      ...txn,
      process: 6,
      from: 38.4523,
      to: 38.5012,
      node: 'n2',
      output: parts(['c', 'carol', 9], ['w', 'carol', 60], ['r', 'bob', 100]),
    },
  ]);
  const [transfer, audit, late] = written.operations as readonly [Operation, Operation, Operation];
  const sentence = `Process 6's transaction #${late.id} at node n2 did not see what process 3's transaction #${transfer.id} had written to bob 5.36 s before, and after n2 and n5 had been killed.`;
  const operations = [transfer, late, audit];
  const reasons = [
    {
      before: transfer.id,
      after: audit.id,
      rule: 'wr',
      why: `#${audit.id} read the alice that #${transfer.id} wrote`,
    },
    {
      before: audit.id,
      after: late.id,
      rule: 'rw',
      why: `#${audit.id} read the carol that #${late.id} replaced`,
    },
    {
      before: late.id,
      after: transfer.id,
      rule: 'rw',
      why: `#${late.id} read the bob that #${transfer.id} replaced`,
    },
  ];
  const incident: Incident = {
    sentence,
    models: ['strict-serializable', 'serializable'],
    promised: true,
    window: { from: 33.0971e9, to: 38.5012e9 },
    quiet: [{ from: 33.2e9, to: 38.1e9 }],
    keys: ['bob', 'alice', 'carol'],
    keyCount: 3,
    nodes: ['n2'],
    faults: [{ id: kill.id, state: 'ended' }],
    log: logLines(
      '33.0962 n1 logged the decision to commit transaction 811',
      '33.0968 n2 took the decision of transaction 811 from n1, and has not logged it',
      '33.12 n2 [down]',
      '33.12 n5 [down]',
      '38.4022 n2 incarnation 2 of two-phase-commit: 804 of 806 records survived',
      '38.4031 n2 [participant]',
      '38.4032 n2 asks n1 for the decision of transaction 811',
      '38.4523 n2 took the lock of carol for transaction 902',
    ),
    logLeftOut: 3,
    evidence: { kind: 'cycle', operations, impossible: late.id, alsoImpossible: [], reasons, verified: true },
  };
  const refutation = { sentence, operations, cycle: [], verified: true };
  return failedRun(
    {
      system: 'two-phase-commit',
      workload: 'txn-bank',
      outcome: { kind: 'violated', headline: 'Two-phase-commit violated strict serializability.' },
      incidents: [incident],
      roles: roleChanges(
        '0.01 n1 participant',
        '0.01 n2 participant',
        '33.12 n2 down',
        '33.12 n5 down',
        '38.4031 n2 participant',
        '38.455 n5 participant',
      ),
      models: ['strict-serializable', 'serializable'].map((model) => ({
        model,
        claimed: model.startsWith('strict'),
        judged: model.startsWith('strict'),
        valid: false,
        summary: 'violated by 3 operations (G-single)',
        keys: noKeys,
        counterexamples: [],
        refutation,
      })),
      consistency: { holds: [], breaks: ['serializable'] },
    },
    written,
  );
}

/** Returns a run in which the replicas never converged. */
export function diverged(): Fixture {
  const written = writtenHistory([
    { process: 4, f: 'write', key: 'k5', input: 105, from: 18.012, to: 18.0151, node: 'n5' },
    { process: 8, f: 'write', key: 'k5', input: 106, from: 27.9104, to: 27.9188, node: 'n4' },
  ]);
  const held = ['n1', 'n2', 'n3', 'n4', 'n5'].map((node, index) => ({
    node,
    value: index < 2 ? 105 : 106,
    at: 61.2e9 + index * 1e6,
  }));
  const incident: Incident = {
    sentence:
      'n1 and n2 still hold 105 for key k5, 33.1 s after they could be reached again, although 106 was acknowledged at n4 while they were cut off.',
    models: ['eventual'],
    promised: true,
    window: { from: 27.9188e9, to: 61.204e9 },
    quiet: [{ from: 28.2e9, to: 61.1e9 }],
    keys: ['k5'],
    keyCount: 1,
    nodes: ['n1', 'n2'],
    faults: [{ id: partition.id, state: 'ended' }],
    log: logLines(
      '27.9121 n4 keeps a hint for n1 and n2: 106 for k5',
      '28.0102 n4 sends the hint for k5 to n1, and drops it',
      '28.0102 n4 sends the hint for k5 to n2, and drops it',
    ),
    logLeftOut: 0,
    evidence: { kind: 'replicas', key: 'k5', held, lost: null },
  };
  return failedRun(
    {
      system: 'quorum',
      workload: 'converge',
      outcome: { kind: 'violated', headline: 'Quorum violated eventual consistency.' },
      incidents: [incident],
      roles: [],
      models: [
        {
          model: 'eventual',
          claimed: true,
          judged: true,
          valid: false,
          summary: '9 of 10 keys are the same at all 5 nodes',
          keys: noKeys,
          counterexamples: [],
          refutation: { sentence: incident.sentence, operations: [], cycle: [], verified: false },
        },
      ],
      convergence: { valid: false, keys: 10, nodes: 5, agreed: 9, after: null, lost: 1 },
    },
    written,
  );
}

/** Returns a run in which a node crashed. */
export function crashed(): Fixture {
  const text =
    'Invariant broken: entry 811 would be replaced, but all up to 811 are committed\n    at invariant (src/core/errors.ts:24:15)\n    at truncate (systems/raft/log.ts:88:5)\n    at append (systems/raft/follower.ts:141:9)\n    at Host.take (src/protocol/host.ts:88:7)';
  const incident: Incident = {
    sentence: 'n5 crashed 92 ms after it was restarted: entry 811 would be replaced, but all up to 811 are committed.',
    models: [],
    promised: true,
    window: { from: 38.13e9, to: 38.502e9 },
    quiet: [],
    keys: [],
    keyCount: 0,
    nodes: ['n5'],
    faults: [{ id: kill.id, state: 'ended' }],
    log: logLines(
      '38.4022 n2 incarnation 2 of raft: 804 of 811 records survived',
      '38.41 n2 [follower, term 3]',
      '38.4101 n5 incarnation 2 of raft: 811 records survived',
      '38.4102 n5 [follower, term 3]',
      '38.4871 n5 takes entries 811 to 815 from n3',
      '38.502 n5 [down]',
    ),
    logLeftOut: 0,
    evidence: { kind: 'crash', text, line: 'systems/raft/log.ts:88' },
  };
  return failedRun(
    {
      system: 'raft',
      outcome: { kind: 'finding', headline: 'Raft crashed.' },
      incidents: [incident],
      findings: [{ kind: 'crash', node: 'n5', at: 38.502e9, text }],
      roles: roleChanges(
        '0.01 n1 follower 1',
        '0.01 n4 follower 1',
        '18.4531 n3 leader 3',
        '33.12 n2 down',
        '33.12 n5 down',
        '38.41 n2 follower 3',
        '38.4102 n5 follower 3',
        '38.502 n5 down',
      ),
    },
    writtenHistory([]),
  );
}

/** Returns a run in which the cluster made no progress after all faults were healed. */
export function stuck(): Fixture {
  const calls = Array.from({ length: 120 }, (_, index) => {
    const from = 20 + index * 0.41;
    const stalled = from > 33.12;
    const f = index % 3 === 0 ? 'write' : 'read';
    return {
      process: index % 10,
      f,
      key: `k${index % 5}`,
      input: f === 'write' ? index : null,
      output: f === 'write' ? null : index,
      from,
      to: from + (stalled ? 4 : 0.004),
      type: stalled ? ('fail' as const) : ('ok' as const),
      node: `n${(index % 5) + 1}`,
    };
  });
  const text = 'The cluster did not recover in time: term 13 has no leader.';
  const incident: Incident = {
    sentence: 'No operation succeeded in the 36.4 s after n2 and n5 had been killed: term 13 has no leader.',
    models: [],
    promised: true,
    window: { from: 33.12e9, to: 69.5e9 },
    quiet: [{ from: 39.5e9, to: 69e9 }],
    keys: [],
    keyCount: 0,
    nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    faults: [{ id: kill.id, state: 'ended' }],
    log: logLines(
      '33.12 n2 [down]',
      '33.12 n5 [down]',
      '34.02 n1 was removed from the chain by n3',
      '38.41 n2 [follower, term 12]',
      '38.455 n5 [follower, term 12]',
      '39.21 n4 votes for n2 in term 13',
    ),
    logLeftOut: 1204,
    evidence: { kind: 'progress', text },
  };
  return failedRun(
    {
      system: 'craq',
      outcome: { kind: 'finding', headline: 'Craq stalled.' },
      incidents: [incident],
      findings: [{ kind: 'liveness', node: '', at: 69.5e9, text }],
      roles: roleChanges(
        '0.01 n1 head 1',
        '0.01 n2 middle 1',
        '0.01 n3 middle 1',
        '0.01 n4 middle 1',
        '0.01 n5 tail 1',
        '33.12 n2 down',
        '33.12 n5 down',
        '34.02 n1 removed 12',
        '38.41 n2 joining 12',
        '38.455 n5 joining 12',
      ),
    },
    writtenHistory(calls),
  );
}

/** Returns the fixture with only its first incident, changed as given. */
export function withIncident({ run, history }: Fixture, change: Partial<Incident>): Fixture {
  const incidents = run.incidents.slice(0, 1).map((incident) => ({ ...incident, ...change }));
  return { run: { ...run, incidents }, history };
}

/** Returns the `violated` run as if shrinking had shown that the failure depends on the partition. */
export function shrunkViolation(): Fixture {
  const fixture = violated();
  return withIncident(fixture, {
    cause: 'The failure needs a partition that cuts n1 and n2 off from n3, n4 and n5.',
    faults: (fixture.run.incidents[0]?.faults ?? []).map((fault) => ({ ...fault, needed: true })),
  });
}
