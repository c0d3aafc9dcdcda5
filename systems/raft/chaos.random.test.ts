import { expect, test } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { Chaos, findViolation } from './testing/chaos.ts';
import { findContradiction } from './testing/invariants.ts';

const seeds = Array.from({ length: sampleSize(40, 40, 80) }, (_, index) => index + 1);

test.each([
  ['index', 'linearizable'],
  ['lease', 'linearizable'],
  ['local', 'sequential'],
] as const)(
  'with reads=%s Raft stays %s under loss, duplicates, partitions, crashes, transfers and membership changes',
  (reads, model) => {
    const sums = { terms: 0, committed: 0, snapshots: 0, ok: 0, fail: 0, info: 0, old: 0 };
    const answers = new Map<string, number>();
    for (const seed of seeds) {
      const chaos = new Chaos(seed, { values: { reads } });
      expect([seed, findViolation(chaos, model)]).toEqual([seed, null]);
      const nodes = chaos.nodes();
      // The cluster recovers: it has one leader, every node is a member, and every node makes progress.
      const leaders = nodes.filter(({ role }) => role.kind === 'leader');
      expect([seed, leaders.length, leaders[0]?.membership.members.length]).toEqual([seed, 1, nodes.length]);
      expect([
        seed,
        Math.min(...nodes.map(({ lastApplied: applied }) => applied)) > chaos.committedDuringFaults,
      ]).toEqual([seed, true]);
      if (findContradiction(chaos.invariants.committed, chaos.maxSessions, chaos.events) !== null) sums.old++;
      sums.terms += chaos.invariants.terms;
      sums.committed += chaos.invariants.committed.length;
      sums.snapshots += chaos.snapshots;
      for (const { outcome } of chaos.events) if (outcome !== null) sums[outcome.type]++;
      for (const [type, count] of chaos.answers) answers.set(type, (answers.get(type) ?? 0) + count);
    }
    // Check that the runs exercised the protocol.
    expect(sums.terms).toBeGreaterThan(3 * seeds.length);
    expect(sums.ok).toBeGreaterThan(100 * seeds.length);
    expect(sums.fail).toBeGreaterThan(seeds.length);
    expect(sums.info).toBeGreaterThan(seeds.length);
    expect(sums.snapshots).toBeGreaterThan(10 * seeds.length);
    for (const type of ['transfer_ok', 'add_server_ok', 'remove_server_ok'])
      expect([type, answers.get(type) ?? 0]).toEqual([type, expect.toSatisfy((count) => count > seeds.length / 4)]);
    // Only local reads produce non-linearizable histories.
    expect(sums.old > 0).toBe(reads === 'local');
  },
);

test('Raft stays linearizable when a small session table keeps evicting sessions', () => {
  let opened = 0;
  for (const seed of seeds) {
    const chaos = new Chaos(seed, { values: { maxSessions: 2 } });
    expect([seed, findViolation(chaos, 'linearizable')]).toEqual([seed, null]);
    opened += chaos.invariants.committed.filter(({ command }) => command.kind === 'open-session').length;
  }
  // Without evictions, a run would open only a few sessions.
  expect(opened).toBeGreaterThan(30 * seeds.length);
});

test('transactions are strictly serializable under the same faults', () => {
  const counts = { ok: 0, fail: 0, info: 0 };
  const some = seeds.slice(0, seeds.length / 2);
  for (const seed of some) {
    const chaos = new Chaos(seed, { transactional: true });
    expect([seed, findViolation(chaos, 'strict-serializable')]).toEqual([seed, null]);
    for (const { outcome } of chaos.events) if (outcome !== null) counts[outcome.type]++;
  }
  expect(counts.ok).toBeGreaterThan(100 * some.length);
  expect(counts.info).toBeGreaterThan(some.length);
});
