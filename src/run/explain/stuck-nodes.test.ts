import { describe, expect, it } from 'vitest';
import { nodeId, nodeNames } from '../../core/ids.ts';
import type { LogLine } from '../../core/logs/log-lines.ts';
import { instant, seconds } from '../../core/time.ts';
import type { FindingReport } from '../../report/run-report.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import type { Test } from '../plan/plan.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { type TimedEvent, call, fault, mark, timedHistory } from '../testing/timed-history.ts';
import { quoteStuckNodes } from './stuck-nodes.ts';

const base = fakeTest();

describe('the finding of a stall from 40 to 100 s, with a recovery time of 30 s,', () => {
  const plan = { ...base.plan, nodes: nodeNames(3), stallTime: seconds(30) };
  const store = { ...base, plan, system: { ...base.system, kind: 'store', origin: { kind: 'launched' } } } as Test;
  const stall = (...nodes: string[]): FindingReport => ({
    kind: 'liveness',
    node: '',
    at: seconds(100),
    text: 'Stalled.',
    nodes,
  });
  const repeat = (node: string, text: string, { at = 90, count = 5 } = {}): readonly LogLine[] =>
    Array.from({ length: count }, () => ({ at: instant(seconds(at)), node: nodeId(node), text }));
  const pause = (node: string, from = 60, to = 110) => fault(1, { kind: 'pause', nodes: [nodeId(node)] }, from, to);
  const calls = [
    call(39.99, 'n1', 'write', 'k', 1),
    ...[41, 80].map((at) => call(at, 'n1', 'write', 'k', 2, { type: 'fail' })),
  ];

  /** Returns the text of the finding. By default, n3 is paused. */
  async function quote(
    finding: FindingReport,
    lines: readonly (readonly LogLine[])[],
    history: readonly TimedEvent[] = pause('n3'),
    test: Test = store,
  ): Promise<string> {
    const read: ReadLogs = async (onLine) => lines.flat().forEach(onLine);
    return (await quoteStuckNodes(test, [finding], timedHistory(...calls, history), read))[0]?.text ?? '';
  }

  const listQuotes = async (...given: Parameters<typeof quote>) =>
    Array.from((await quote(...given)).matchAll(/"(.*?)"/g), ([, text]) => text);
  const both = stall('n1', 'n2');

  it('quotes the last repeat of one line per stuck node, with its count in the whole stall', async () => {
    const lines = [
      repeat('n1', 'retrying'),
      repeat('n2', 'waiting for 7', { at: 45, count: 1200 }),
      repeat('n2', 'waiting for 8', { count: 1 }),
      repeat('n2', 'idle', { count: 6 }),
    ];
    expect(await quote(both, lines)).toMatchInlineSnapshot(
      `"Stalled. The log of n2 repeats 1,201 times: "waiting for 8". The log of n1 repeats 5 times: "retrying"."`,
    );
  });

  it('quotes at most two nodes', async () => {
    const lines = [repeat('n1', 'one'), repeat('n2', 'two'), repeat('n3', 'three')];
    expect(await listQuotes(stall('n1', 'n2', 'n3'), lines, [])).toEqual(['one', 'two']);
  });

  it.each([
    ['occurs four times', [repeat('n1', 'waiting', { count: 4 })]],
    ['stopped before the recovery time', [repeat('n1', 'waiting', { at: 69 })]],
    ['follows the finding', [repeat('n1', 'waiting', { at: 101 })]],
    ['the node repeated before', [repeat('n1', 'tick', { at: 9, count: 40 }), repeat('n1', 'tick', { count: 60 })]],
    ['another node repeated before', [repeat('n3', 'tick', { at: 9, count: 40 }), repeat('n1', 'tick', { count: 60 })]],
    ['only the disabled node repeats', [repeat('n3', 'waiting')]],
    ['reports a role', [repeat('n1', '[follower, term 3]')]],
  ])('does not quote a line that %s', async (_, lines) => {
    expect(await listQuotes(both, lines)).toEqual([]);
  });

  it('prefers a new line to a more frequent one that also occurred before', async () => {
    const votes = [repeat('n2', 'voting', { at: 9, count: 2 }), repeat('n1', 'voting', { count: 200 })];
    expect(await listQuotes(both, [...votes, repeat('n1', 'rejecting', { count: 100 })])).toEqual(['rejecting']);
  });

  it.each([
    ['cannot reach n3', 'waiting'],
    ['n1 cannot reach n3', 'waiting'],
    ['dial 10.0.0.3:9090: refused', 'waiting'],
    ['dial 10.0.0.30:9090: refused', 'dial 10.0.0.30:9090: refused'],
    ['cannot reach n2 or n3', 'cannot reach n2 or n3'],
  ])('ranks a line last if it names only the disabled peer: beside "%s", it quotes "%s"', async (text, best) => {
    expect(await listQuotes(both, [repeat('n1', text, { count: 99 }), repeat('n1', 'waiting')])).toEqual([best]);
  });

  it('compares a lagging node with the healthy nodes, and not with its own past', async () => {
    const lines = [
      repeat('n1', 'rejected', { at: 9, count: 40 }),
      repeat('n1', 'rejected'),
      ...['n1', 'n2'].map((node) => repeat(node, 'not ready', { count: 99 })),
      repeat('n2', 'resending'),
    ];
    expect(await listQuotes(stall('n1'), lines)).toEqual(['rejected']);
    expect(await listQuotes({ ...stall('n1'), kind: 'divergence' }, lines, [])).toEqual(['rejected']);
  });

  it('takes the running nodes that served no update for stuck, if it names none', async () => {
    const lines = [repeat('n1', 'one'), repeat('n2', 'two'), repeat('n3', 'three')];
    expect(await listQuotes(stall(), lines)).toEqual(['one', 'two']);
    expect(await listQuotes(stall(), lines, [...pause('n3'), ...call(85, 'n2', 'write', 'j', 1)])).toEqual(['one']);
  });

  it('replaces a member id with the name of its node', async () => {
    const member = mark(1, { mark: 'member', node: 'n2', id: '8e9e05c52164694d' });
    expect(await listQuotes(both, [repeat('n1', 'rejected 8e9e05c52164694d')], member)).toEqual(['rejected n2']);
  });

  it('skips the lines after the end of the run', async () => {
    expect(await listQuotes(both, [repeat('n1', 'stopping')], mark(89, { mark: 'phase', phase: 'end' }))).toEqual([]);
  });

  it('is the only kind of finding that gets quotes without naming a node', async () => {
    const crash = { kind: 'crash', node: 'n1', at: seconds(100), text: 'Crashed.' };
    expect(await quote(crash, [repeat('n1', 'waiting')])).toBe('Crashed.');
  });

  it('stays unchanged if the run has no recovery time after all', async () => {
    expect(await quote(both, [repeat('n1', 'waiting', { at: 100 })], [], base)).toBe('Stalled.');
  });
});
