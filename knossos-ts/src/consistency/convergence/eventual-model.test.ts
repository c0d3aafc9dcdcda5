import { expect, test } from 'vitest';
import { checkSync } from '../../check-history.ts';
import { run } from '../../cli/testing/run-command.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';

type Events = readonly Omit<HistoryEvent, 'index'>[];

let processes = 0;

/** An operation that starts at the second `at`, and takes 10 ms. */
function call(at: number, node: string, f: string, value: Value, more: Partial<HistoryEvent> = {}): Events {
  const common = { process: processes++, f, key: 'x', node };
  return [
    { ...common, ...more, time: at * 1e9, type: 'invoke', value: f === 'read' ? null : value },
    { ...common, time: at * 1e9 + 1e7, type: 'ok', value, ...more },
  ];
}

const reads = (at: number, values: readonly Value[], more: Partial<HistoryEvent> = {}): Events =>
  values.flatMap((value, index) => call(at + index / 10, `n${index + 1}`, 'read', value, more));
const finals = (at: number, ...values: Value[]): Events => reads(at, values, { final: true });
const mark = (at: number, f: string, fields: object = {}): Events => [
  { time: at * 1e9, process: 'nemesis', type: 'info', f, key: null, value: { mark: f, ...fields } },
];
const peeks = (at: number, ...values: Value[]): Events =>
  values.flatMap((x, index) => mark(at, 'peek', { round: at, node: `n${index + 1}`, values: { x } }));
const gaveUp = (bound: number | null, nodes = ['n1', 'n2']) => mark(499, 'unconverged', { nodes, bound });

const writes = [...call(0, 'n1', 'write', 1), ...call(1, 'n2', 'write', 2)];
const timedOut = call(2, 'n2', 'write', 3, { type: 'info' });
const failedRead = call(20, 'n2', 'read', null, { type: 'fail', final: true });
const end = mark(500, 'phase', { phase: 'end' });
const add = call(0, 'n1', 'add', 1);

const toHistory = (parts: readonly Events[]): HistoryEvent[] =>
  parts.flat().map((event, index) => ({ ...event, index }));

test.each<[string, boolean | 'unknown', Events[]]>([
  ['final reads that agree', true, [writes, reads(2, [1, 2]), finals(10, 2, 2)]],
  ['final reads that agree on an overwritten value', true, [writes, finals(10, 1, 1)]],
  ['final reads that agree when repeated', true, [writes, finals(10, 1, 2), finals(20, 2, 2)]],
  ['final reads that differ', false, [writes, finals(10, 1, 2)]],
  ['final reads of a value that was never written', false, [writes, finals(10, 7, 7)]],
  ['a transaction with an unknown part', 'unknown', [call(0, 'n1', 'txn', [['incr', 'x', 1]]), finals(10, 1, 1)]],
  ['a set that was emptied', true, [add, call(1, 'n1', 'delete', null), call(2, 'n1', 'add', 2), finals(10, [2], [2])]],
  ['a removal of a list', true, [add, call(1, 'n1', 'add', 2), call(2, 'n1', 'remove', [1]), finals(10, [2], [2])]],
  ['texts with a separator', true, [call(0, 'n1', 'append', 1), call(1, 'n2', 'append', 2), finals(10, '1 2', '1 2')]],
  ['no final reads', 'unknown', [writes, reads(2, [2, 2])]],
  ['no writes', 'unknown', [finals(10, null, null)]],
  ['a single final read', 'unknown', [call(0, 'n1', 'write', 1), finals(10, 1)]],
  ['a node without a final read', 'unknown', [writes, call(2, 'n3', 'write', 3), finals(10, 2, 2)]],
  ['a key without a final read', 'unknown', [writes, call(2, 'n1', 'write', 3, { key: 'y' }), finals(10, 2, 2)]],
  ['a replica that is still catching up', 'unknown', [writes, finals(10, null, 2), finals(20, 1, 2)]],
  ['a repeated final read that failed', 'unknown', [writes, finals(10, 1, 2), failedRead]],
  ['final reads before the last write', 'unknown', [writes, finals(2, 1, 2), call(3, 'n1', 'write', 3)]],
  ['an indeterminate write between two final reads', 'unknown', [writes, timedOut, finals(10, 2, 3)]],
  ['an indeterminate write that never spreads', false, [writes, timedOut, finals(10, 2, 3), finals(60, 2, 3)]],
  ['inferred final reads that agree', true, [writes, reads(10, [2, 2])]],
  ['inferred final reads that differ within three minutes', 'unknown', [writes, reads(180, [1, 2])]],
  ['inferred final reads that differ after three minutes', false, [writes, reads(10, [1, 2]), reads(182, [1, 2])]],
  ['inferred final reads of which only one is late', 'unknown', [writes, reads(10, [1, 2]), reads(200, [1])]],
  ['inferred final reads soon after a fault', 'unknown', [writes, mark(100, 'stop-partition'), reads(200, [1, 2])]],
  ['reads during a partition', 'unknown', [writes, mark(2, 'start-partition'), reads(400, [1, 2])]],
  [
    'the immediate final reads of a run',
    'unknown',
    [writes, mark(2, 'phase', { phase: 'final' }), reads(3, [1, 2]), end],
  ],
  ['peeks that agree', true, [writes, peeks(2, 1, 2), peeks(3, 2, 2), end]],
  ['peeks that differ for the whole bound', false, [writes, peeks(2, 1, 2), peeks(12, 1, 2), gaveUp(1e10), end]],
  ['peeks that differ in a brief comparison', 'unknown', [writes, peeks(2, 1, 2), peeks(3, 1, 2), gaveUp(null), end]],
  ['peeks that differ for three minutes', false, [writes, peeks(2, 1, 2), peeks(183, 1, 2), end]],
  ['a node that answered no peek', 'unknown', [writes, peeks(2, 2, 2), gaveUp(1e10, ['n1', 'n2', 'n3']), end]],
  ['the peeks of a single node', 'unknown', [writes, peeks(2, 2), end]],
  ['a set that converged', true, [add, finals(10, [1], [1])]],
  ['a set that lost an element, which peek cannot see', false, [add, finals(10, [], []), peeks(11, null, null)]],
  ['a set whose inferred final reads are early', 'unknown', [add, reads(10, [[1], []])]],
  ['a counter whose inferred final reads are late', false, [add, reads(200, [1, 0])]],
  ['a set without final reads', 'unknown', [add, reads(1, [[1], [1]])]],
  ['a counter with a node that was never read', 'unknown', [add, call(1, 'n3', 'add', 1), finals(10, 2, 2)]],
  [
    'a set that a run read only briefly',
    'unknown',
    [add, mark(2, 'phase', { phase: 'final' }), reads(27, [[1], []]), end],
  ],
  [
    'a set that a run read for its whole bound',
    false,
    [add, mark(2, 'phase', { phase: 'final', bound: 5e9 }), reads(7, [[1], []]), end],
  ],
  ['a queue', 'unknown', [call(0, 'n1', 'enqueue', 1)]],
])('the verdict on %s is %s', (_, valid, parts) => {
  expect(checkSync(toHistory(parts), { models: ['eventual'] }).eventual?.valid).toBe(valid);
});

const check = (events: readonly object[], ...flags: string[]) =>
  run(['check', '-', ...flags], events.map((event) => JSON.stringify(event)).join('\n'));

test('--final-reads makes early reads final, and --models all leaves the model out', async () => {
  const history = toHistory([writes, reads(3, [1, 2])]);
  expect((await check(history, '--models', 'eventual')).out).toMatchInlineSnapshot(`
    "Eventual consistency is unknown: the history has no successful final read; stop the writes, heal the faults, wait, and then read each key on every node, recording the fields node and final: true (in EDN, :final? true); if the reads after the last write are final, use --final-reads.

    4 operations (jsonl) read in N ms and checked in N ms.
    "
  `);
  expect(await check(history, '--models', 'sequential,eventual', '--final-reads')).toMatchInlineSnapshot(`
    {
      "code": 1,
      "err": "",
      "out": "Eventual consistency is broken. Replicas diverged on key x: n1 ended with 1 and n2 with 2. The replicas had N ms to converge.

    Sequential consistency holds.

    4 operations (jsonl) read in N ms and checked in N ms.
    ",
    }
  `);
  const { out } = await check(history, '--models', 'eventual', '--final-reads', '--output', 'json');
  expect(JSON.parse(out)).toMatchObject({ verdicts: { eventual: { valid: false } }, breaks: ['eventual'] });
  expect((await check(history, '--models', 'all')).out).not.toMatch(/eventual/i);
});

test('a divergence is unknown if an ignored field may be part of the key', async () => {
  // Both nodes hold 1 in one table and 2 in the other, but they read the tables in different orders.
  const rounds = [10, 100].flatMap((at) => [finals(at, 2, 1), finals(at + 1, 1, 2)]);
  const history = toHistory([writes, ...rounds]).map((event, index, all) => ({
    ...event,
    table: (event.value ?? all[index + 1]?.value) === 1 ? 'users' : 'orders',
  }));
  expect((await check(history, '--models', 'eventual')).code).toBe(2);
  expect((await check(history, '--models', 'eventual', '--ignore-fields', 'table')).code).toBe(1);
});

test('a counter gets no note that its reads observed no write', async () => {
  const history = toHistory([add, call(1, 'n2', 'add', 1), finals(10, 2, 2)]);
  expect(await check(history, '--models', 'eventual')).toMatchObject({ code: 0, err: '' });
});
