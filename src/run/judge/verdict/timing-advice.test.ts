import { expect, it } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import { seconds } from '../../../core/time.ts';
import { type UnservingNodes, runLonger } from '../../../report/reasons.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { call, fault, mark, timedHistory } from '../../testing/timed-history.ts';
import type { Verdict } from './outcome.ts';
import { adviseMoreTime, withLostNode } from './timing-advice.ts';

const inconclusive = { kind: 'inconclusive', exitCode: 2, headline: '' } as const;

/** Whether more time is advised for n2, which has been silent since its kill ended. The run ends at 200 s. */
function isAdvised(restartAt: number, log: UnservingNodes['log'], hasDeadNode = false): boolean {
  const { operations, marks } = timedHistory(
    call(1, 'n1', 'read', 'k', null),
    fault(1, { kind: 'kill', nodes: [nodeId('n2')] }, 5, restartAt),
    fault(2, { kind: 'pause', nodes: [nodeId('n1')] }, 190, 195),
    mark(200, { mark: 'timing', restart: seconds(1), timeLimit: seconds(60) }),
  );
  const nodes = [{ name: 'n2' }];
  const silent = {
    kind: 'unserving-nodes',
    nodes,
    isSilent: true,
    servedAt: null,
    fault: null,
    error: null,
    log,
  } as const;
  const coverage = [{ name: 'every phase', met: false, text: '' }];
  const run = { test: fakeTest({}), program: 'harness', coverage, operations, marks, hasDeadNode };
  return adviseMoreTime({ ...inconclusive, reasons: [silent] }, run).reasons.some(({ kind }) => kind === 'rerun');
}

const repeated = (text: string) => ({ kind: 'repeated', text, count: 100 }) as const;

it('advises more time for a node that may still be starting', () => {
  expect([isAdvised(195, null), isAdvised(195, repeated('replaying the log'))]).toEqual([true, true]);
});

it('advises no more time for a node that is dead, or that keeps logging an error', () => {
  expect([isAdvised(195, null, true), isAdvised(195, repeated('error: the folder is not empty'))]).toEqual([
    false,
    false,
  ]);
});

it('counts the time that a node has had from its own last fault', () => {
  expect(isAdvised(10, null)).toBe(false);
});

it('removes only the advice on timing from a run that lost a node', () => {
  const kept = { text: 'Check the client.' };
  const remark = { kind: 'remark', text: 'Little was tested.' } as const;
  const verdict: Verdict = { ...inconclusive, reasons: [{ ...remark, advice: [runLonger(), kept] }] };
  expect(withLostNode(verdict).reasons).toEqual([{ ...remark, advice: [kept] }]);
  expect(withLostNode({ ...verdict, exitCode: 1 }).reasons).toEqual([]);
});
