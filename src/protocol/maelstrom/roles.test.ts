import { expect, test } from 'vitest';
import { RoleInference } from './roles.ts';

const create = (values = {}) =>
  new RoleInference({ bug: null, values: { 'leader-message': '', 'term-field': 'term', ...values } });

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
