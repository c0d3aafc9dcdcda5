import { expect, it } from 'vitest';
import { type NoticeFacts, findNotices } from './notices.ts';

const find = (evidence: Partial<NoticeFacts>) =>
  findNotices({ operations: [], observations: [], exits: [], down: [], warnings: [], untolerated: [], ...evidence });

const observations = [{ kind: 'differing-replicas', keys: ['a'], nodes: ['n3'], waited: 2e9 }] as const;
const checks = [{ name: 'convergence', skipped: 'comparison', because: 'clock' }] as const;

it('an uneventful run has no notice', () => {
  expect(find({ isPlainPass: true })).toEqual([]);
});

it('replicas that differ despite converges name the exemption that applied', () => {
  expect(find({ observations, checks })).toMatchObject([
    {
      kind: 'differing-replicas',
      advice: 'That is not a finding, because a clock fault may have set a timer far ahead.',
    },
  ]);
});

it('replicas that have been judged get no notice', () => {
  expect(find({ observations, hasJudgedReplicas: true })).toEqual([]);
});

it('only a pass names the checks that it skipped', () => {
  const text = 'The run did not check converges, because a clock fault may have set a timer far ahead.';
  expect([find({ checks }), find({ checks, isPlainPass: true })]).toEqual([[], [{ kind: 'skipped-check', text }]]);
});
