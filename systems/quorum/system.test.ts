import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { quorum } from './system.ts';

type Values = { readonly [name: string]: number | string };

const claimed = (values: Values, count = 5) =>
  quorum.claims({ bug: null, values }, nodeNames(count)).map(({ model, assumes }) => ({ model, assumes }));

const linearizable = [{ model: 'linearizable', assumes: {} }];
const eventual = [{ model: 'eventual', assumes: {} }];

test('claims linearizability with R > N - W, write-back and logical stamps', () => {
  expect(claimed({})).toEqual(linearizable);
  for (let count = 1; count <= 7; count++) expect([count, claimed({}, count)]).toEqual([count, linearizable]);
  expect(claimed({ read: 5, write: 1 })).toEqual(linearizable);
  expect(claimed({ read: 1, write: 5 })).toEqual(linearizable);
  expect(claimed({ antiEntropy: 'off', handoff: 'off', readRepair: 'off' })).toEqual(linearizable);
});

test.each<[string, Values]>([
  ['R + W <= N', { read: 2, write: 3 }],
  ['R = W = 1', { read: 1, write: 1 }],
  ['no write-back', { writeBack: 'off' }],
  ['last-write-wins', { versions: 'wall-clock' }],
])('with %s, claims eventual consistency if handoff or anti-entropy is on', (_what, values) => {
  expect(claimed(values)).toEqual(eventual);
  expect(claimed({ ...values, handoff: 'off', readRepair: 'off' })).toEqual(eventual);
  expect(claimed({ ...values, antiEntropy: 'off' })).toEqual([{ model: 'eventual', assumes: { noCrash: true } }]);
  expect(claimed({ ...values, antiEntropy: 'off', handoff: 'off' })).toEqual([]);
  expect(claimed({ ...values, antiEntropy: 'off', handoff: 'off', readRepair: 'off' })).toEqual([]);
});

test('the convergence bound depends on the repair interval, batch size, cluster size and timeouts', () => {
  const within = (values: Values) => quorum.claims({ bug: null, values }, nodeNames(5))[0]?.convergesWithin?.(10);

  expect(within({})).toBeUndefined();
  expect(within({ read: 1, write: 1 })).toBe(9.1e9);
  expect(within({ read: 1, write: 1, repairInterval: 2000 })).toBe(81.1e9);
  expect(within({ read: 1, write: 1, batch: 1 })).toBe(45.1e9);
  expect(within({ read: 1, write: 1, batch: 1, antiEntropy: 'off' })).toBe(9.9e9);
  expect(within({ read: 1, write: 1, resend: 60_000 })).toBe(69e9);
});

test('the recovery bound grows with resend and timeout, and is not claimed for a very short timeout', () => {
  const recovers = (values: Values) => quorum.claims({ bug: null, values }, nodeNames(5))[0]?.recoversWithin;

  expect(recovers({})).toBe(5e9);
  expect(recovers({ resend: 60_000 })).toBe(300e9);
  expect(recovers({ timeout: 100 })).toBe(0.5e9);
  expect(recovers({ timeout: 1, resend: 1 })).toBeUndefined();
});

test('an operation must succeed while enough nodes are healthy for its quorums', () => {
  const nodes = nodeNames(5);
  const live = (values: Values) => {
    const [claim] = quorum.claims({ bug: null, values }, nodes);
    return [1, 2, 3, 4, 5].map((count) => claim?.live(nodes.slice(0, count), nodes).join(' '));
  };

  expect(live({})).toEqual(['', '', 'read write delete', 'read write delete', 'read write delete']);
  expect(live({ read: 1, write: 1 })).toEqual(Array.from({ length: 5 }, () => 'read write delete'));
  expect(live({ read: 2, write: 4, writeBack: 'off' })).toEqual([
    '',
    'read',
    'read',
    'read write delete',
    'read write delete',
  ]);
  expect(live({ read: 4, write: 2, versions: 'wall-clock' })).toEqual([
    '',
    'write delete',
    'write delete',
    'read write delete',
    'read write delete',
  ]);
});

test('the report states whether R > N - W holds for the run', () => {
  const remarks = (values: Values, count: number) => quorum.remarks?.({ bug: null, values }, nodeNames(count));

  expect(remarks({}, 3)).toMatchInlineSnapshot(`
    [
      "R = 2 > N - W = 3 - 2: every read quorum includes a replica that has the latest write.",
    ]
  `);
  expect(remarks({ read: 1, write: 1 }, 5)).toMatchInlineSnapshot(`
    [
      "R = 1 <= N - W = 5 - 1: a read quorum can miss every replica that has the latest write.",
    ]
  `);
  expect(quorum.remarks?.({ bug: 'stale-quorum', values: {} }, nodeNames(3))).toEqual([]);
  // With a slow clock, the latest acknowledged write can have an old stamp, so no replica has to keep it.
  expect(remarks({ versions: 'wall-clock' }, 3)).toMatchInlineSnapshot(`
    [
      "R = 2 > N - W = 3 - 2: every read quorum includes a replica that has the write with the highest wall-clock timestamp.",
    ]
  `);
});

test('a quorum larger than the cluster is rejected with advice', () => {
  expect(() => claimed({ read: 4 }, 3)).toThrow(
    'quorum: read=4 exceeds the number of nodes (3). Set it to 3 or less, or raise --node-count.',
  );
});

test('every bug uses valid options, under which the correct system makes a claim', () => {
  for (const { options } of quorum.bugs) {
    for (const [name, value] of Object.entries(options)) {
      const definition = quorum.options.find((option) => option.name === name);
      expect(typeof value).toBe(typeof definition?.fallback);
      expect(definition?.choices ?? [value]).toContain(value);
    }
    expect(quorum.claims({ bug: null, values: options }, nodeNames(3))).toHaveLength(1);
  }
});
