import { expect, test } from 'vitest';
import type { JsonObject } from './envelope.ts';
import { readRaftMessage } from './raft-message.ts';
import { RoleInference } from './roles.ts';

function create(values = {}) {
  const roles = new RoleInference();
  const options = { bug: null, values: { 'leader-message': '', 'term-field': 'term', ...values } };
  const observe = (event: 'sent' | 'received') => (body: JsonObject) => {
    const message = readRaftMessage(body, options);
    if (message !== null) roles[event](message);
  };
  return {
    sent: observe('sent'),
    received: observe('received'),
    get inspection() {
      return roles.inspection;
    },
  };
}

test.each<JsonObject>([
  { type: 'AppendEntries', Term: 3 },
  { type: 'rpc', method: 'Raft.AppendEntries', args: { CurrentTerm: 3 } },
  { type: 'raft', payload: { message: { type: 'MsgApp', term: 3 } } },
  { type: 'ping', term: 3, commit: 0 },
])('%j comes from a leader', (body) => {
  const roles = create();
  roles.sent(body);
  roles.sent({ type: 'preVoteResp', term: 4 });
  expect(roles.inspection).toEqual({ role: 'leader', term: 3 });
});

test("a Raft node's messages reveal its role and term", () => {
  const roles = create();
  const steps = [
    () => roles.received({ type: 'append_entries', term: 1 }),
    () => roles.sent({ type: 'append_entries_res', term: 1, in_reply_to: 4 }),
    () => roles.sent({ type: 'RequestVote', term: 2 }),
    () => roles.sent({ type: 'AppendEntries', term: 2 }),
    () => roles.received({ type: 'append_entries', term: 1 }),
    () => roles.sent({ type: 'request_vote_ok', term: 3 }),
  ];
  expect(steps.map((step) => (step(), Object.values(roles.inspection).join(' ')))).toEqual([
    'follower 1',
    'follower 1',
    'candidate 2',
    'leader 2',
    'leader 2',
    'follower 3',
  ]);
});

test('a node that gossips without terms has no role', () => {
  const roles = create();
  roles.sent({ type: 'replicate', value: [1] });
  roles.sent({ type: 'heartbeat' });
  expect(roles.inspection).toEqual({ role: 'up' });
});

test('the options name the message of a leader and the field of its term', () => {
  const roles = create({ 'leader-message': 'prepare', 'term-field': 'view' });
  roles.sent({ type: 'prepare', view: 7 });
  expect(roles.inspection).toEqual({ role: 'leader', term: 7 });
});

test('a retransmitted vote request does not make a leader a candidate again', () => {
  const roles = create();
  const requests = [1, 2].map((term) => ({ type: 'RequestVote', term }));
  for (const body of [...requests, { type: 'AppendEntries', term: 2 }, ...requests]) roles.sent(body);
  expect(roles.inspection).toEqual({ role: 'leader', term: 2 });
});
