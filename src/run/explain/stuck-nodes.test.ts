import { describe, expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import type { LogLine } from '../../core/log-lines.ts';
import { instant, seconds } from '../../core/time.ts';
import type { FindingReport, ModelReport } from '../../report/run-report.ts';
import type { Test } from '../plan/plan.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { type TimedEvent, fault, mark, timedHistory } from '../testing/timed-history.ts';
import { reportDifference } from '../judge/models/replicas.ts';
import { quoteStuckNodes } from './stuck-nodes.ts';

const base = fakeTest();

describe('the finding of a stall at 100 s, with a recovery time of 30 s,', () => {
  const test: Test = { ...base, plan: { ...base.plan, recoveryTime: seconds(30) } };
  const stall = (...nodes: string[]): FindingReport => ({
    kind: 'liveness',
    node: '',
    at: seconds(100),
    text: 'Stalled.',
    nodes,
  });
  const repeat = (node: string, text: string, { at = 90, count = 5 } = {}): readonly LogLine[] =>
    Array.from({ length: count }, () => ({ at: instant(seconds(at)), node: nodeId(node), text }));
  const pause = (node: string, from: number, to: number) =>
    fault(1, { kind: 'pause', nodes: [nodeId(node)] }, from, to);

  async function quote(
    findings: readonly FindingReport[],
    lines: readonly LogLine[],
    history: readonly TimedEvent[] = [],
    given: Test = test,
  ): Promise<readonly FindingReport[]> {
    return await quoteStuckNodes(given, findings, timedHistory(history), async (onLine) => lines.forEach(onLine));
  }

  /** Returns the texts that the finding about these nodes quotes. */
  async function listQuotes(nodes: string[], lines: readonly LogLine[], history?: readonly TimedEvent[]) {
    const [finding] = await quote([stall(...nodes)], lines, history);
    return Array.from(finding?.text.matchAll(/"(.*?)"/g) ?? [], ([, text]) => text);
  }

  it('quotes the line that each stuck node repeats, with its count', async () => {
    const lines = [...repeat('n1', 'waiting', { count: 1200 }), ...repeat('n2', 'fine'), ...repeat('n3', 'retrying')];
    expect(await quote([stall('n1', 'n3')], lines)).toMatchInlineSnapshot(`
      [
        {
          "at": 100000000000,
          "kind": "liveness",
          "node": "",
          "nodes": [
            "n1",
            "n3",
          ],
          "text": "Stalled. The log of n1 repeats 1,200 times: "waiting". The log of n3 repeats 5 times: "retrying".",
        },
      ]
    `);
  });

  it('quotes at most two nodes', async () => {
    const lines = [...repeat('n1', 'one'), ...repeat('n2', 'two'), ...repeat('n3', 'three')];
    expect(await listQuotes(['n1', 'n2', 'n3'], lines)).toEqual(['one', 'two']);
  });

  it('skips a node that repeats no line, and quotes the next ones instead', async () => {
    const lines = [...repeat('n1', 'one', { count: 4 }), ...repeat('n2', 'two'), ...repeat('n3', 'three')];
    expect(await listQuotes(['n1', 'n2', 'n3'], lines)).toEqual(['two', 'three']);
  });

  it.each([
    [69.999, []],
    [70, ['waiting']],
    [100, ['waiting']],
    [100.001, []],
  ])('quotes only lines of the recovery time: those at %d s give %j', async (at, quotes) => {
    expect(await listQuotes(['n1'], repeat('n1', 'waiting', { at }))).toEqual(quotes);
  });

  it.each([
    ['skips a line that names only a peer that is cut off', 'cannot reach n3', false],
    ['skips a line that names only its own node and a peer that is cut off', 'n1 cannot reach n3', false],
    ['quotes a line that also names a connected peer', 'cannot reach n2 or n3', true],
    ['quotes a line that names no peer', 'n1 is waiting', true],
  ])('%s', async (_, text, isQuoted) => {
    expect(await listQuotes(['n1'], repeat('n1', text), pause('n3', 60, 110))).toEqual(isQuoted ? [text] : []);
  });

  it.each([
    [60, 99.999, ['cannot reach n3']],
    [60, 100, []],
    [100, 110, []],
    [100.001, 110, ['cannot reach n3']],
  ])('counts a peer as cut off only during its fault: one from %d to %d s gives %j', async (from, to, quotes) => {
    expect(await listQuotes(['n1'], repeat('n1', 'cannot reach n3'), pause('n3', from, to))).toEqual(quotes);
  });

  it('replaces a member id with the name of its node', async () => {
    const member = mark(1, { mark: 'member', node: 'n2', id: '8e9e05c52164694d' });
    expect(await listQuotes(['n1'], repeat('n1', 'rejected 8e9e05c52164694d'), member)).toEqual(['rejected n2']);
  });

  it('skips the lines after the end of the run', async () => {
    expect(await listQuotes(['n1'], repeat('n1', 'stopping'), mark(89, { mark: 'phase', phase: 'end' }))).toEqual([]);
  });

  it('stays unchanged if it names no node', async () => {
    const crash = { kind: 'crash', node: 'n1', at: seconds(100), text: 'Crashed.' };
    expect(await quote([crash], repeat('n1', 'waiting'))).toEqual([crash]);
  });

  it('stays unchanged if the run has no recovery time after all', async () => {
    expect(await quote([stall('n1')], repeat('n1', 'waiting', { at: 100 }), [], base)).toEqual([stall('n1')]);
  });
});

describe('replicas that differ at the end of a run', () => {
  const differingReplicas = { keys: ['a', 'b'], nodes: ['n3'] };
  const { marks } = timedHistory(
    mark(1, { mark: 'phase', phase: 'final' }),
    mark(2, { mark: 'observation', observation: { kind: 'uncompared-replicas', nodes: ['n2'] } }),
    mark(3, { mark: 'observation', observation: { kind: 'differing-replicas', ...differingReplicas, waited: 2e9 } }),
  );
  const store = (converges?: true) => ({ ...base, system: { ...base.system, kind: 'store', converges } }) as Test;
  const model = (name: string, judged: boolean) => ({ model: name, judged }) as ModelReport;
  const finding = (kind: string): FindingReport => ({ kind, node: '', at: 0, text: '' });
  const unjudged = { models: [], findings: [] };

  it('get a note that suggests declaring converges', () => {
    expect(reportDifference(store(), marks, unjudged)).toMatchInlineSnapshot(`
      {
        "differingReplicas": {
          "keys": [
            "a",
            "b",
          ],
          "nodes": [
            "n3",
          ],
        },
        "notes": [
          "n3 still differed on 2 keys, such as a, 2 s after the last operation. If the replicas must converge, declare converges: true.",
        ],
      }
    `);
  });

  it('get a note that explains the missing finding, if the store declares converges', () => {
    expect(reportDifference(store(true), marks, unjudged).notes).toMatchInlineSnapshot(`
      [
        "n3 still differed on 2 keys, such as a, 2 s after the last operation. That is not a finding, because a correct store need not have converged in this run.",
      ]
    `);
  });

  it.each([
    ['a finding reports the divergence', { models: [], findings: [finding('crash'), finding('divergence')] }],
    ['eventual consistency is enforced', { models: [model('causal', false), model('eventual', true)], findings: [] }],
  ])('get no note if %s', (_, report) => {
    expect(reportDifference(store(), marks, report)).toEqual({ differingReplicas, notes: [] });
  });

  it('keep their note if only other findings and models decide the run', () => {
    const report = { models: [model('eventual', false), model('linearizable', true)], findings: [finding('crash')] };
    expect(reportDifference(store(), marks, report)).toEqual(reportDifference(store(), marks, unjudged));
  });

  it('are not reported unless the run has observed them', () => {
    expect(reportDifference(store(), marks.slice(0, 2), unjudged)).toEqual({ notes: [] });
  });
});
