import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { RequestBody } from '../../src/protocol/wire.ts';
import { raft } from './system.ts';
import { TestCluster } from './testing/cluster.ts';

const nodes = nodeNames(5);

const given = (values: SystemOptions['values']) => ({ bug: null, values });

test('raft claims linearizability under all faults, and progress while a majority is healthy', () => {
  const [claim, transactions] = raft.claims(given({}), nodes);

  expect(claim).toMatchObject({ model: 'linearizable', operations: ['read', 'write', 'cas', 'delete'], assumes: {} });
  expect(claim?.live(nodes.slice(0, 3), nodes)).toEqual(['read', 'write', 'cas', 'delete']);
  expect(claim?.live(nodes.slice(0, 2), nodes)).toEqual([]);
  expect(claim?.live(nodes.slice(0, 2), nodes.slice(0, 4))).toEqual([]);
  expect(transactions).toMatchObject({ model: 'strict-serializable', operations: ['read', 'txn'], assumes: {} });
  expect(transactions?.live(nodes.slice(0, 3), nodes)).toEqual(['read', 'txn']);
});

test('timeouts that prevent a stable leader are rejected with an explanation', () => {
  expect(() => raft.claims(given({ heartbeat: 500 }), nodes)).toThrow(
    'raft: heartbeat must be shorter than electionMin, or followers would start elections between heartbeats.',
  );
  expect(() => raft.claims(given({ electionMin: 1000 }), nodes)).toThrow(
    'raft: electionMin must be below electionMax, or all nodes would campaign at once.',
  );
});

test('the claimed models depend on the read mode', () => {
  const claimed = (values: { readonly [name: string]: number | string }) =>
    raft.claims(given(values), nodes).map(({ model, assumes }) => ({ model, assumes }));

  const both = (assumes: object) => ['linearizable', 'strict-serializable'].map((model) => ({ model, assumes }));

  expect(claimed({ reads: 'index' })).toEqual(both({}));
  expect(claimed({ reads: 'lease', maxDrift: 0.02 })).toEqual(both({ maxDrift: 0.02 }));
  expect(claimed({ reads: 'lease' })).toEqual(both({ maxDrift: 0.05 }));
  expect(claimed({ reads: 'local' })).toEqual([
    { model: 'sequential', assumes: {} },
    { model: 'session-serializable', assumes: {} },
  ]);
});

test('the recovery bound follows from the timeouts, and is omitted if normal delays can exceed them', () => {
  const within = (values: SystemOptions['values']) =>
    raft
      .claims(given(values), nodes)
      .slice(0, 1)
      .map((claim) => (claim.recoversWithin ?? Number.NaN) / 1e9);

  expect(within({})).toEqual([30]);
  expect(within({ electionMin: 30_000, electionMax: 60_000 })).toEqual([1800]);
  expect(within({ electionMin: 10, electionMax: 20, heartbeat: 5 })).toEqual([Number.NaN]);
  expect(within({ electionMin: 500, electionMax: 1000, heartbeat: 401 })).toEqual([Number.NaN]);
  expect(within({ electionMin: 500, electionMax: 503 })).toEqual([Number.NaN]);
  for (const { options } of raft.bugs) expect(within(options)[0]).toBeGreaterThan(5);
});

test('the convergence bound allows for two snapshot transfers', () => {
  const agreeing = (values: SystemOptions['values'], keys: number): number =>
    (raft.claims(given(values), nodes)[0]?.agreesWithin?.(keys) ?? Number.NaN) / 1e9;

  expect(agreeing({}, 76)).toBe(30);
  expect(agreeing({ snapshotChunk: 1 }, 76)).toBe(220);
});

test('writes are live only with a large enough session table', () => {
  const live = (maxSessions: number) => raft.claims(given({ maxSessions }), nodes)[0]?.live(nodes.slice(0, 3), nodes);

  expect(live(24)).toEqual(['read', 'write', 'cas', 'delete']);
  expect(live(23)).toEqual(['read']);
  const { explored = [] } = raft.options.find(({ name }) => name === 'maxSessions') ?? {};
  expect(Math.min(...explored.map(Number))).toBeGreaterThanOrEqual(24);
});

test('explored option values do not change the claimed models', () => {
  for (const { name, explored = [] } of raft.options)
    for (const value of explored)
      expect(raft.claims(given({ [name]: value }), nodes).map(({ model }) => model)).toEqual([
        'linearizable',
        'strict-serializable',
      ]);
});

test('every bug uses valid options, so that its control run can use them too', () => {
  const names = raft.options.map(({ name }) => name);
  for (const { options } of raft.bugs) {
    expect(names).toEqual(expect.arrayContaining(Object.keys(options)));
    expect(raft.claims({ bug: null, values: options }, nodes)).toHaveLength(2);
  }
  expect(raft.bugs.filter(({ sync }) => sync === 'every-second').map(({ name }) => name)).toEqual(['no-fsync']);
});

test('the membership adapter adds, removes and lists members', () => {
  const cluster = new TestCluster();
  const [n1, , n3] = nodeNames(3);
  cluster.elect('n1');
  const removal = raft.membership?.change({ type: 'remove', node: n3 as NodeId });
  const addition = raft.membership?.change({ type: 'add', node: n3 as NodeId });

  expect(cluster.ask('n1', removal as RequestBody)).toMatchObject({ type: 'remove_server_ok' });
  expect(raft.membership?.members(cluster.machine('n1').inspect())).toEqual([n1, 'n2']);
  expect(cluster.ask('n1', addition as RequestBody)).toMatchObject({ type: 'add_server_ok' });
  expect(raft.membership?.members(cluster.machine('n1').inspect())).toEqual(nodeNames(3));
  expect(raft.membership?.members({ role: 'unknown' })).toEqual([]);
});
