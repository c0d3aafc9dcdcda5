import { expect, test } from 'vitest';
import { nodeId } from '../core/ids.ts';
import { ProtocolRules } from './protocol-rules.ts';
import type { ProtocolEvent } from './protocol.ts';

function warn(...events: readonly (readonly [node: string, event: ProtocolEvent, group?: string])[]) {
  const rules = new ProtocolRules();
  for (const [at, [node, event, group]] of events.entries()) rules.add({ at, node, group, event });
  return rules.warnings.map(({ text }) => text);
}

const vote = (term: number, candidate: string) => ({ kind: 'vote', term, candidate: nodeId(candidate) }) as const;
const decide = (value: string) => ({ kind: 'decide', subject: 'entry 5', value, index: 5, term: 2 }) as const;
const lead = (term: number, index: number, logTerm = 2) =>
  ({ kind: 'lead', term, subject: `entry ${index}`, index, logTerm }) as const;

test('a node votes for one candidate per term and group, and remembers the term', () => {
  expect(
    warn(['n1', vote(3, 'n2')], ['n1', vote(3, 'n2')], ['n1', vote(3, 'n3'), 's1'], ['n1', vote(4, 'n3')]),
  ).toEqual([]);
  expect(warn(['n1', vote(3, 'n2')], ['n1', vote(3, 'n3')])).toEqual(['n1 voted for both n2 and n3 in term 3.']);
  expect([3, 1].map((term) => warn(['n1', vote(3, 'n2')], ['n1', { kind: 'recover', term }]))).toEqual([
    [],
    ['n1 restarted in term 1 after voting in term 3.'],
  ]);
});

test('only the first node that contradicts or discards a decision gets a warning', () => {
  const discard = (value: string, term = 3) =>
    warn(['n1', decide('a')], ['n2', { kind: 'discard', subject: 'entry 5', value, term }]);

  expect(warn(['n1', decide('a')], ['n2', decide('a')], ['n3', decide('b')], ['n4', decide('b')])).toEqual([
    'n3 decided on b for entry 5, although n1 had decided on a.',
  ]);
  expect([discard('b'), discard('a', 1), discard('a')]).toEqual([
    [],
    [],
    ['n2 discarded entry 5, although n1 had committed it.'],
  ]);
});

test("a leader's log must have the decisions of earlier terms", () => {
  const events = [lead(3, 5), lead(1, 4), lead(3, 4), lead(3, 9, 1)];

  expect(events.map((event) => warn(['n1', decide('a')], ['n2', event]).length)).toEqual([0, 0, 1, 1]);
});

test('a follower learns only what a leader has decided', () => {
  const learn = ['n2', { ...decide('a'), isLearned: true }] as const;

  expect([warn(['n1', decide('a')], learn), warn(learn)]).toEqual([
    [],
    ['n2 applied entry 5 before any leader had committed it.'],
  ]);
});
