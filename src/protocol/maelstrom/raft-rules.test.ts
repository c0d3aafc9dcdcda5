import { expect, test } from 'vitest';
import type { JsonObject } from './envelope.ts';
import { type RaftMessage, readRaftMessage } from './raft-message.ts';
import { RaftRules } from './raft-rules.ts';

type Step = (rules: RaftRules) => void;

const read = (body: JsonObject) =>
  readRaftMessage(body, { bug: null, values: { 'leader-message': '', 'term-field': 'term' } }) as RaftMessage;
const lose =
  (from: string, to: string, body: JsonObject): Step =>
  (rules) =>
    rules.sent(from, to, read(body));
const send =
  (from: string, to: string, body: JsonObject): Step =>
  (rules) => {
    rules.sent(from, to, read(body));
    rules.received(to, from, read(body));
  };
const restart =
  (node: string): Step =>
  (rules) =>
    rules.started(node);
const append = (Term: number, terms: readonly number[] = [], LeaderCommit = 0, PrevLogIndex = 0) => ({
  type: 'AppendEntries',
  Term,
  PrevLogIndex,
  Entries: terms.map((one) => ({ Term: one })),
  LeaderCommit,
});
const vote =
  (voter: string, candidate: string, term: number, more: JsonObject = {}): Step =>
  (rules) => {
    send(candidate, voter, { type: 'request_vote', term, ...more })(rules);
    send(voter, candidate, { type: 'request_vote_res', term, vote_granted: true, in_reply_to: more['msg_id'] ?? 0 })(
      rules,
    );
  };
const leads = (node: string, term: number): Step => send(node, 'n3', append(term));
const commits = [send('n1', 'n3', append(2, [2])), send('n1', 'n3', append(2, [], 1, 1))];

const acknowledges = (body: JsonObject): readonly Step[] => [
  send('n1', 'n3', body),
  send('n3', 'n1', { type: 'AppendEntriesReply', Term: 1, Success: true }),
];
const hasTwo = acknowledges(append(1, [1, 1]));
const endsAt = (index: number) => ({ last_log_index: index, last_log_term: 1 });

function play(steps: readonly Step[]): readonly string[] {
  const rules = new RaftRules(() => 0);
  for (const step of [...['n1', 'n2', 'n3'].map(restart), ...steps]) step(rules);
  return rules.warnings.map(({ text }) => text);
}

test.each<[string, readonly Step[]]>([
  ['n1 and n2 both led term 1.', [leads('n1', 1), leads('n2', 1), leads('n2', 1)]],
  ['n2 restarted in term 0 after leading term 4.', [leads('n2', 4), restart('n2'), vote('n1', 'n2', 1)]],
  ['n2 went back to term 3 after leading term 4.', [leads('n2', 4), vote('n2', 'n1', 3, { msg_id: 1 })]],
  ['n3 voted for both n1 and n2 in term 1.', [vote('n3', 'n1', 1), leads('n1', 1), restart('n3'), vote('n3', 'n2', 1)]],
  [
    'n1 committed entry 1 in term 1, when it had reached only 1 of 3 nodes.',
    [lose('n1', 'n2', append(1, [1])), send('n1', 'n2', append(1, [], 1, 1))],
  ],
  [
    'n2, the leader of term 3, replaced entry 1, which n1 had committed in term 2.',
    [...commits, send('n2', 'n3', append(3, [3]))],
  ],
  [
    'n3 voted in term 2 for n2, whose log ended at entry 1 of term 1, although n3 had acknowledged entry 2 of term 1.',
    [...hasTwo, vote('n3', 'n2', 2, endsAt(1))],
  ],
  [
    'n3 had acknowledged entry 2 of term 1, but after accepting an append that ended at entry 1, it requested votes with a log that ended at entry 1 of term 1.',
    [...hasTwo, ...acknowledges(append(1, [1])), vote('n2', 'n3', 2, endsAt(1))],
  ],
  [
    'n3 had acknowledged entry 2 of term 1, but after restarting, it requested votes with a log that ended at entry 1 of term 1.',
    [...hasTwo, restart('n3'), vote('n2', 'n3', 2, endsAt(1))],
  ],
  [
    'n3 had acknowledged entry 2 of term 1, but after accepting an append that ended at entry 1 and after a restart, it requested votes with a log that ended at entry 1 of term 1.',
    [...hasTwo, ...acknowledges(append(1, [1])), restart('n3'), vote('n2', 'n3', 2, endsAt(1))],
  ],
  [
    "n1 led term 2 with only 1 of 3 votes in that term, after receiving n2's vote from term 1.",
    [vote('n2', 'n1', 1), leads('n1', 1), lose('n1', 'n2', { type: 'request_vote', term: 2 }), leads('n1', 2)],
  ],
])('warns that %s', (text, steps) => {
  expect(play(steps)).toEqual([text]);
});

test.each<[string, readonly Step[]]>([
  ['pre-votes with a flag', [vote('n3', 'n1', 1, { trial: true }), vote('n3', 'n2', 1), leads('n2', 1)]],
  ['pre-votes with a type', [vote('n3', 'n1', 1, { type: 'PreVote', msg_id: 1 }), vote('n3', 'n2', 1), leads('n2', 1)]],
  ['a thread that sends an old request', [leads('n1', 4), leads('n1', 2), vote('n3', 'n1', 2)]],
  ["a candidate's lost vote for itself", [vote('n3', 'n1', 1), restart('n1'), vote('n1', 'n2', 1), leads('n2', 1)]],
  ['the entries of a deposed leader', [...commits, send('n2', 'n3', append(1, [1]))]],
  ["the commit of an earlier leader's entry", [send('n2', 'n3', append(2, [1], 1))]],
  ['a commit index that counts entries from 0', [send('n1', 'n2', append(1, [1], 0, -1))]],
  ['votes without a log', [vote('n3', 'n1', 1), vote('n3', 'n2', 1)]],
  ['a vote for an equal log', [...hasTwo, vote('n3', 'n2', 2, endsAt(2))]],
  ['entries that a later leader may have removed', [...hasTwo, leads('n2', 2), vote('n3', 'n2', 3, endsAt(1))]],
  ['entries that a leader sent before they were durable', [...hasTwo, restart('n1'), vote('n2', 'n1', 2, endsAt(1))]],
  ['a reply that may belong to a shorter append', [leads('n1', 1), ...hasTwo, vote('n3', 'n2', 2, endsAt(1))]],
  ['votes that it cannot recognize', [lose('n1', 'n2', { type: 'request_vote', term: 1 }), leads('n1', 1)]],
])('does not warn of %s', (_, steps) => {
  expect(play(steps)).toEqual([]);
});
