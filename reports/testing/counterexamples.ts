/** The history and the counterexamples of two keys that are not linearizable. */
import type { Counterexample, Operation } from 'knossos-ts';
import { type WrittenOperation, bystanders, writtenHistory } from './written-history.ts';

const staleRead: readonly WrittenOperation[] = [
  { process: 1, f: 'write', key: '17', input: 41, from: 17.945, to: 17.9521, node: 'n2' },
  { process: 3, f: 'write', key: '17', input: 42, from: 18.2056, to: 18.5029, node: 'n3' },
  { process: 7, f: 'read', key: '17', output: 41, from: 18.934, to: 18.9362, node: 'n1' },
];

const around: readonly WrittenOperation[] = [
  ...bystanders('17', (at) => (at < 18.4 ? 41 : 42), 14),
  {
    process: 36,
    f: 'cas',
    key: '17',
    input: [40, 45],
    output: { swapped: false, current: 42 },
    from: 18.61,
    to: 18.66,
  },
  { process: 32, f: 'write', key: '17', input: 43, from: 18.7, to: null, type: 'info' },
  { process: 12, f: 'write', key: '17', input: 44, from: 18.3, to: 18.42, type: 'fail', node: 'n2' },
];

const lostWrite: readonly WrittenOperation[] = [
  { process: 14, f: 'write', key: '23', input: 7, from: 33.08, to: 33.0861, node: 'n2' },
  { process: 26, f: 'read', key: '23', output: 7, from: 33.1, to: 33.1043, node: 'n2' },
  { process: 18, f: 'write', key: '23', input: 8, from: 33.15, to: 38.15, type: 'info' },
  { process: 9, f: 'read', key: '23', output: null, from: 38.62, to: 38.6244, node: 'n4' },
];

/** A second stale read on the partitioned node. */
const staleAgain: WrittenOperation = {
  process: 11,
  f: 'read',
  key: '17',
  output: 41,
  from: 19.0391,
  to: 19.0412,
  node: 'n1',
};

export const written = writtenHistory([...staleRead, ...around, ...lostWrite, staleAgain]);

export const operation = (which: number): Operation => written.operations.at(which) as Operation;

export function staleReadCounterexample(): Counterexample {
  const one = operation(0);
  const two = operation(1);
  const read = operation(2);
  return {
    key: '17',
    kind: 'stale-read',
    sentence: 'Process 7 read 41 from key 17 at node n1, 431 ms after process 3’s write of 42 was acknowledged.',
    operations: [one, two, read],
    impossible: read.id,
    order: [
      { operation: one.id, state: '41' },
      { operation: two.id, state: '42' },
    ],
    rejected: { operation: read.id, why: 'the value is 42 here, and the read saw 41' },
    forced: [
      {
        before: one.id,
        after: two.id,
        rule: 'real-time',
        why: 'Process 1 finished write 41 before process 3 started write 42.',
      },
      {
        before: two.id,
        after: read.id,
        rule: 'real-time',
        why: 'Process 3 finished write 42 before process 7 started read 41.',
      },
      { before: one.id, after: read.id, rule: 'reads-from', why: 'Only process 1 ever wrote 41.' },
    ],
    alternatives: [
      { title: 'The read of 41 came before write 42', why: 'Write 42 had finished 431 ms before the read started.' },
      { title: 'Write 41 came after write 42', why: 'Write 41 had finished 254 ms before write 42 started.' },
      { title: 'Write 42 never took effect', why: 'It was acknowledged, and eight reads had returned 42.' },
      { title: 'Another write put 41 back', why: 'Values are unique: only process 1 ever wrote 41.' },
    ],
    verified: true,
  };
}

export function lostWriteCounterexample(): Counterexample {
  const first = staleRead.length + around.length;
  const write = operation(first);
  const seen = operation(first + 1);
  const open = operation(first + 2);
  const read = operation(first + 3);
  return {
    key: '23',
    kind: 'stale-read',
    sentence: 'Process 9 read null from key 23 at node n4, 5.5 s after process 14’s write of 7 was acknowledged.',
    operations: [write, seen, open, read],
    impossible: read.id,
    order: [
      { operation: write.id, state: '7' },
      { operation: seen.id, state: '7' },
      { operation: open.id, state: '8' },
    ],
    rejected: { operation: read.id, why: 'the value is 8 here, and the read saw null' },
    forced: [
      { before: write.id, after: seen.id, rule: 'reads-from', why: 'Only process 14 ever wrote 7.' },
      {
        before: seen.id,
        after: read.id,
        rule: 'real-time',
        why: 'Process 26 had read 7 before process 9 started to read.',
      },
    ],
    alternatives: [{ title: 'The key had never been written', why: 'Process 26 had read 7 from it.' }],
    verified: true,
  };
}
