/** Stale and reordered messages, injected by hand into a single node. */
import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { seeded } from '../../src/core/random.ts';
import { instant, milliseconds } from '../../src/core/time.ts';
import type { Effects } from '../../src/protocol/protocol.ts';
import type { Entry, RaftDialect, RaftMessage, RaftRecord } from './messages.ts';
import { RaftMachine } from './protocol.ts';

const names = nodeNames(5);
const [self, n2, n3, n4] = names as [(typeof names)[0], (typeof names)[0], (typeof names)[0], (typeof names)[0]];
const noOp = (term: number): Entry => ({ term, command: { kind: 'no-op' } });

/** Starts one node of a five-node cluster from `records`. Times are in milliseconds. */
function startNode(records: readonly RaftRecord[]) {
  let sent: RaftMessage[] = [];
  const effects = {
    send: (_to: unknown, message: RaftMessage) => void sent.push(message),
    reply: () => {},
    setTimer: () => {},
    clearTimer: () => {},
    persist: () => {},
    compact: () => {},
  } as unknown as Effects<RaftDialect>;
  const at = (ms: number) => ({ wall: instant(milliseconds(ms)), monotonic: instant(milliseconds(ms)) });
  const context = {
    self,
    nodes: names,
    members: names,
    life: 1,
    random: seeded(1),
    options: { bug: null, values: {} },
  };
  const machine = new RaftMachine(at(0), context, records, effects);
  return {
    machine,
    receive(ms: number, from: (typeof names)[0], message: RaftMessage): RaftMessage[] {
      sent = [];
      machine.step(at(ms), { kind: 'message', from, message }, effects);
      return sent;
    },
    fire(ms: number): void {
      machine.step(at(ms), { kind: 'timer', timer: 'election' }, effects);
    },
  };
}

const termThreeRecords: readonly RaftRecord[] = [
  { kind: 'state', term: 3, vote: null },
  { kind: 'entries', from: 1, entries: [noOp(1), noOp(3)] },
];

/** Elects the node for term 4: its pre-vote and its vote are granted by n2 and n3. */
function startLeader() {
  const node = startNode(termThreeRecords);
  node.fire(5_000);
  for (const from of [n2, n3])
    node.receive(5_001, from, { type: 'pre-vote-reply', term: 3, proposed: 4, granted: true });
  for (const from of [n2, n3]) node.receive(5_002, from, { type: 'vote-reply', term: 4, granted: true });
  expect(node.machine.inspect()).toMatchObject({ role: 'leader', term: 4, length: 3, commit: 0 });
  return node;
}

test('a candidate with an outdated log is denied the vote, even if it passed the pre-vote', () => {
  const ask = (lastIndex: number, lastTerm: number) =>
    startNode(termThreeRecords).receive(5_000, n2, { type: 'vote', term: 4, lastIndex, lastTerm });
  expect(ask(1, 1)).toEqual([{ type: 'vote-reply', term: 4, granted: false }]);
  expect(ask(9, 2)).toEqual([{ type: 'vote-reply', term: 4, granted: false }]);
  expect(ask(2, 3)).toEqual([{ type: 'vote-reply', term: 4, granted: true }]);
});

test('votes from an earlier term are not counted', () => {
  const node = startNode(termThreeRecords);
  node.fire(5_000);
  for (const from of [n2, n3])
    node.receive(5_001, from, { type: 'pre-vote-reply', term: 3, proposed: 4, granted: true });
  expect(node.machine.inspect()).toMatchObject({ role: 'candidate', term: 4 });
  for (const from of [n2, n3, n4]) node.receive(5_002, from, { type: 'vote-reply', term: 3, granted: true });
  expect(node.machine.inspect()).toMatchObject({ role: 'candidate', term: 4 });
});

test('pre-votes for an earlier term are not counted', () => {
  const node = startNode(termThreeRecords);
  node.fire(5_000);
  for (const from of [n2, n3, n4])
    node.receive(5_001, from, { type: 'pre-vote-reply', term: 3, proposed: 3, granted: true });
  expect(node.machine.inspect()).toMatchObject({ role: 'pre-candidate', term: 3 });
});

test('an acknowledgment from an earlier term commits nothing', () => {
  const accepted = (term: number): RaftMessage => ({
    type: 'append-reply',
    term,
    round: 0,
    accepted: true,
    match: 3,
  });
  const node = startLeader();
  for (const from of [n2, n3]) node.receive(5_003, from, accepted(3));
  expect(node.machine.inspect()).toMatchObject({ role: 'leader', commit: 0 });
  for (const from of [n2, n3]) node.receive(5_004, from, accepted(4));
  expect(node.machine.inspect()).toMatchObject({ role: 'leader', commit: 3 });
});

test('a reordered acknowledgment does not lower the match index', () => {
  const accepted = (match: number): RaftMessage => ({ type: 'append-reply', term: 4, round: 0, accepted: true, match });
  const node = startLeader();
  node.receive(5_003, n2, accepted(3));
  node.receive(5_004, n2, accepted(1));
  node.receive(5_005, n3, accepted(3));
  expect(node.machine.inspect()).toMatchObject({ commit: 3 });
});
