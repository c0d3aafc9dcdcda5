/** The incidents, roles and node logs of the `violated` run. */
import type { Counterexample } from 'knossos-ts';
import type { Incident, LogLine, OperationEvidence, RoleChange } from '../../src/report/incident.ts';
import { lostWriteCounterexample, operation, staleReadCounterexample } from './counterexamples.ts';
import { kill, partition } from './faults.ts';

/** Parses lines of the form `seconds node role term`. The roles `leader` and `head` lead, and `down` means no role. */
export const roleChanges = (...lines: readonly string[]): readonly RoleChange[] =>
  lines.map((line) => {
    const [at = '', node = '', role = '', term] = line.split(' ');
    const leads = role === 'leader' || role === 'head';
    return {
      at: Number(at) * 1e9,
      node,
      role: role === 'down' ? '' : role,
      term: term === undefined ? null : Number(term),
      leads,
    };
  });

/** Parses lines of the form `seconds node text`. */
export const logLines = (...lines: readonly string[]): readonly LogLine[] =>
  lines.map((line) => {
    const [, at = '', node = '', text = ''] = /^(\S+) (\S+) (.*)$/su.exec(line) ?? [];
    return { at: Number(at) * 1e9, node, text };
  });

export const roles = roleChanges(
  '0.01 n1 follower 1',
  '0.01 n2 follower 1',
  '0.01 n3 follower 1',
  '0.01 n4 follower 1',
  '0.01 n5 follower 1',
  '0.612 n1 leader 2',
  '18.4387 n3 candidate 3',
  '18.4531 n3 leader 3',
  '28.1102 n1 follower 3',
  '33.12 n2 down',
  '33.12 n5 down',
  '38.41 n2 follower 3',
  '38.455 n5 follower 3',
);

const staleReadLog = logLines(
  '18.0644 n1 hears from n2 only, and still leads term 2',
  '18.4122 n4 has heard from no leader for 350 ms',
  '18.4387 n3 has heard from no leader for 377 ms, and asks for votes in term 3',
  '18.4387 n3 [candidate, term 3]',
  '18.4455 n5 votes for n3 in term 3',
  '18.4469 n4 votes for n3 in term 3',
  '18.4531 n3 [leader, term 3, leads]',
  '18.4998 n3 commits entry 811 of term 3',
  '18.9344 n1 answers a read of key 17 from its own state',
);

export const evidenceOf = (counterexample: Counterexample): OperationEvidence => ({
  operations: counterexample.operations,
  impossible: counterexample.impossible,
  alsoImpossible: [],
  reasons: counterexample.forced,
  verified: counterexample.verified,
});

export function staleReadIncident(): Incident {
  const counterexample = staleReadCounterexample();
  return {
    sentence:
      'Process 7 read 41 from key 17 at node n1, which a partition had cut off, 431 ms after process 3’s write of 42 was acknowledged.',
    models: ['linearizable'],
    promised: true,
    window: { from: 17.9521e9, to: 18.9362e9 },
    quiet: [{ from: 18.51e9, to: 18.93e9 }],
    keys: ['17', '18', '19', '20', '21', '22', '24', '25', '26', '27', '28', '29', '30', '31', '32', '33', '34', '35'],
    keyCount: 20,
    nodes: ['n1'],
    faults: [{ id: partition.id, state: 'active' }],
    log: staleReadLog,
    logLeftOut: 0,
    evidence: { kind: 'key', counterexample, ...evidenceOf(counterexample), alsoImpossible: [operation(-1)] },
  };
}

export function lostWriteIncident(): Incident {
  const counterexample = lostWriteCounterexample();
  return {
    sentence:
      'Process 9 read null from key 23 at node n4, 5.5 s after process 14’s write of 7 was acknowledged, and after n2 and n5 had been killed.',
    models: ['linearizable'],
    promised: true,
    window: { from: 33.1043e9, to: 38.6244e9 },
    quiet: [{ from: 33.2e9, to: 38.1e9 }],
    keys: ['23'],
    keyCount: 1,
    nodes: ['n4'],
    faults: [{ id: kill.id, state: 'ended' }],
    log: logLines(
      '33.12 n2 [down]',
      '33.12 n5 [down]',
      '38.4022 n2 incarnation 2 of raft: 804 of 811 records survived',
      '38.41 n2 [follower, term 3]',
      '38.455 n5 [follower, term 3]',
    ),
    logLeftOut: 12,
    evidence: { kind: 'key', counterexample, ...evidenceOf(counterexample) },
  };
}
