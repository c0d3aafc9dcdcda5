/** The contracts of packet, disk, membership and clock faults, for every environment that supports them. */
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { milliseconds } from '../../src/core/time.ts';
import type { Environment } from '../../src/environments/environment.ts';
import type { DiskProblem, Fault, FaultKind, PacketInterference } from '../../src/environments/faults.ts';
import { ledger } from '../fixtures/ledger.ts';
import { clockContract, type DriftScope } from './clock-contract.ts';
import { failed, ok, type TestCluster, clusterFixture } from './test-cluster.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

/** Returns a packet fault on the link from n1 to n2. */
const packetFault = (how: PacketInterference): Fault => ({ kind: 'packets', links: [[n1, n2]], weather: how });

const diskFault = (how: DiskProblem): Fault => ({ kind: 'disk', nodes: [n2], trouble: how });

/** Makes n1 broadcast numbered notes, `apart` milliseconds apart. */
async function send(driver: TestCluster, count: number, apart: number, word: string): Promise<void> {
  for (let index = 0; index < count; index++) {
    void driver.request(n1, { type: 'note', text: `${word} ${index}` });
    await driver.sleep(apart);
  }
  await driver.sleep(100);
}

/** Returns the numbers of the notes that a node received, in order of arrival. */
async function received(driver: TestCluster, node: NodeId, word: string): Promise<readonly number[]> {
  const { notes } = (await driver.request(node, { type: 'notes' })) as { notes: readonly string[] };
  return notes.filter((note) => note.startsWith(`${n1} ${word} `)).map((note) => Number(note.split(' ')[2]));
}

const inversions = (numbers: readonly number[]): number =>
  numbers.filter((number, index) => number < Math.max(...numbers.slice(0, index + 1))).length;

/** Keeps writing to n2. The returned function stops the writes and resolves to the acknowledged values. */
function writing(driver: TestCluster): () => Promise<readonly number[]> {
  const acknowledged: number[] = [];
  const state = { stopped: false };
  const all = (async () => {
    for (let value = 1; !state.stopped; value++) {
      const reply = await driver.request(n2, { type: 'enter', key: `k${value}`, value }, 500);
      if (typeof reply === 'object' && reply['type'] === 'enter_ok') acknowledged.push(value);
      else await driver.sleep(20);
    }
  })();
  return async () => {
    state.stopped = true;
    await all;
    return acknowledged;
  };
}

export function faultContract(
  name: string,
  environment: () => Environment,
  driftScope: DriftScope = 'both clocks',
): void {
  const { deploy, run } = clusterFixture(environment);
  const can = (kind: FaultKind): boolean => environment().faults.has(kind);

  if (can('clock')) clockContract(name, environment, driftScope);

  if (can('packets'))
    describe(`the packets of the ${name} environment`, () => {
      test('a delay slows frames on its links until it is healed', async () => {
        await run(await deploy(), async (driver) => {
          const delay = packetFault({ type: 'delay', delay: milliseconds(300), jitter: milliseconds(20) });
          const { id, result } = await driver.inject(delay);
          expect(result).toEqual(ok(/^probes take 3\d\d ms longer than before$/));
          expect(await driver.reachedFrom(n1)).toEqual([n3]);
          await driver.sleep(300);
          expect(await received(driver, n2, 'note')).not.toEqual([]);
          expect(await driver.heal(id)).toEqual(ok(/^probes take \d(\.\d+)? ms after healing$/));
          expect(await driver.reachedFrom(n1)).toEqual([n2, n3]);
        });
      });

      test('loss and duplication occur at the given rates, only on their links, until healed', async () => {
        await run(await deploy(), async (driver) => {
          const loss = await driver.inject(packetFault({ type: 'loss', share: 0.4 }));
          expect(loss.result).toEqual(ok(/^\d+ of \d+ probes were lost \(before: \d of \d+\)$/));
          await send(driver, 200, 1, 'lossy');
          expect(new Set(await received(driver, n2, 'lossy')).size / 200).toBeCloseTo(0.6, 0.7);
          expect((await received(driver, n3, 'lossy')).length).toBeGreaterThan(190);
          expect(await driver.heal(loss.id)).toEqual(ok(/^\d of \d+ probes were lost after healing$/));
          const twice = await driver.inject(packetFault({ type: 'duplicate', share: 0.4 }));
          expect(twice.result).toEqual(ok(/^\d+ of \d+ probes were duplicated \(before: \d of \d+\)$/));
          await send(driver, 200, 1, 'twice');
          expect((await received(driver, n2, 'twice')).length / 200).toBeCloseTo(1.4, 0.7);
          expect((await received(driver, n3, 'twice')).length).toBeLessThan(210);
          expect(await driver.heal(twice.id)).toEqual(ok(/^\d of \d+ probes were duplicated after healing$/));
          await send(driver, 200, 1, 'calm');
          expect((await received(driver, n2, 'calm')).length / 200).toBeCloseTo(1, 1);
        });
      });

      test('reordering makes later frames overtake earlier ones until it is healed', async () => {
        await run(await deploy(), async (driver) => {
          const mixed = packetFault({ type: 'reorder', share: 0.4, within: milliseconds(80) });
          const { id, result } = await driver.inject(mixed);
          expect(result).toEqual(ok(/^\d+ of \d+ probes were reordered \(before: \d of \d+\)$/));
          await send(driver, 100, 5, 'mixed');
          expect(inversions(await received(driver, n2, 'mixed'))).toBeGreaterThan(15);
          expect(inversions(await received(driver, n3, 'mixed'))).toBeLessThan(5);
          expect(await driver.heal(id)).toEqual(ok(/were reordered after healing$/));
          await send(driver, 100, 5, 'sorted');
          expect(inversions(await received(driver, n2, 'sorted'))).toBeLessThan(5);
        });
      });

      test('held frames arrive all at once when the fault is healed', async () => {
        await run(await deploy(), async (driver) => {
          const { id, result } = await driver.inject(packetFault({ type: 'hold' }));
          expect(result).toEqual(ok(/^none of 40 probes arrived$/));
          await send(driver, 50, 5, 'held');
          expect(await received(driver, n2, 'held')).toEqual([]);
          expect(await driver.heal(id)).toEqual(
            ok(/^(39|40) of 40 held probes were released; (39|40) of 40 probes arrived after healing$/),
          );
          expect((await received(driver, n2, 'held')).length).toBeGreaterThan(45);
        });
      });

      test('a partition overrides a delay, which applies again when the partition is healed', async () => {
        await run(await deploy(), async (driver) => {
          const delay = await driver.inject(
            packetFault({ type: 'delay', delay: milliseconds(300), jitter: milliseconds(1) }),
          );
          const cut = await driver.inject({ kind: 'partition', cut: [[n1, n2]] });
          expect(cut.result).toEqual(ok(/^1 of 1 cut links dropped/));
          await send(driver, 5, 1, 'cut');
          await driver.sleep(400);
          expect(await received(driver, n2, 'cut')).toEqual([]);
          expect(await driver.heal(cut.id)).toMatchObject({ ok: true });
          expect(await driver.reachedFrom(n1)).toEqual([n3]);
          expect(await driver.heal(delay.id)).toMatchObject({ ok: true });
          expect(await driver.reachedFrom(n1)).toEqual([n2, n3]);
        });
      });

      test('a packet fault on cut links is confirmed once the partition is healed', async () => {
        await run(await deploy(), async (driver) => {
          const cut = await driver.inject({ kind: 'partition', cut: [[n1, n2]] });
          const injected = driver.inject(packetFault({ type: 'loss', share: 0.5 }));
          await driver.sleep(1_000);
          await driver.heal(cut.id);
          const { id, result } = await injected;
          expect(result).toEqual(ok(/were lost/));
          await driver.heal(id);
        });
      });
    });

  if (can('disk'))
    describe(`the disks of the ${name} environment`, () => {
      test.each<readonly [DiskProblem, RegExp]>([
        [{ type: 'torn' }, /^n2 was killed during a write: its disk has \d+ complete records? and a torn one$/],
        [{ type: 'sync-error' }, /^n2 crashed after a failed write \(EIO: .*\)$/],
      ])(
        '%j crashes the node at its next write, keeps it down until healed, preserves durable data, and is not a finding',
        async (how, proof) => {
          const cluster = await deploy();
          await run(cluster, async (driver) => {
            const stop = writing(driver);
            await driver.sleep(50);
            const { id, result } = await driver.inject(diskFault(how));
            expect(result).toEqual(ok(proof));
            expect(await driver.request(n2, { type: 'drawn' })).toBe('undeliverable before');
            const { id: kill } = await driver.inject({ kind: 'kill', nodes: [n2] });
            await driver.heal(kill);
            expect(await driver.inspect(n2)).toMatchObject({ ok: false });
            expect(await driver.heal(id)).toEqual(ok(/^n2 restarted from disk and responding$/));
            await driver.sleep(50);
            const acknowledged = await stop();
            expect(acknowledged.length).toBeGreaterThan(20);
            for (const value of acknowledged) expect(await driver.peek(n2, `k${value}`)).toEqual({ ok: true, value });
            expect(await driver.request(n2, { type: 'drawn' })).toMatchObject({ life: 2 });
          });
          expect(cluster.findings()).toEqual([]);
        },
      );

      test('a full disk fails every write until healed, across restarts, and preserves durable data', async () => {
        const cluster = await deploy();
        await run(cluster, async (driver) => {
          const stop = writing(driver);
          await driver.sleep(50);
          const { id, result } = await driver.inject(diskFault({ type: 'full' }));
          expect(result).toEqual(ok(/^n2 crashed after a failed write \(ENOSPC: .*\)$/));
          const before = await stop();
          // After each restart, the node serves reads and crashes at its next write.
          for (let life = 2; life <= 4; life++) {
            await driver.sleep(1_100);
            expect(await driver.request(n2, { type: 'drawn' })).toMatchObject({ life });
            expect(await driver.request(n2, { type: 'enter', key: 'lost', value: life })).toBe('undeliverable after');
            expect(await driver.request(n2, { type: 'drawn' })).toBe('undeliverable before');
          }
          expect(await driver.heal(id)).toEqual(ok(/^n2 restarted from disk and responding$/));
          expect(before.length).toBeGreaterThan(5);
          for (const value of before) expect(await driver.peek(n2, `k${value}`)).toEqual({ ok: true, value });
          expect(await driver.inspect(n2)).toMatchObject({ value: { life: 5, entries: before.length } });
          expect(await driver.request(n2, { type: 'enter', key: 'room', value: 1 })).toMatchObject({
            type: 'enter_ok',
          });
        });
        expect(cluster.findings()).toEqual([]);
      });

      test('a torn write always leaves a torn record', async () => {
        for (let seed = 1; seed <= 12; seed++)
          await run(await deploy({ seed }), async (driver) => {
            const injected = driver.inject(diskFault({ type: 'torn' }));
            void driver.request(n2, { type: 'enter', key: 'k', value: 'a longer word' });
            const { result } = await injected;
            expect(result, `seed ${seed}`).toEqual(
              ok(/^n2 was killed during a write: its disk has 0 complete records and a torn/),
            );
          });
      });

      test('a slow disk delays every write until it is healed', async () => {
        await run(await deploy(), async (driver) => {
          const took = async (): Promise<number> => {
            const sent = driver.cluster.world.now();
            await driver.request(n2, { type: 'enter', key: 'k', value: 1 });
            return (driver.cluster.world.now() - sent) / 1e6;
          };
          const { id, result } = await driver.inject(diskFault({ type: 'slow', sync: milliseconds(120) }));
          expect(result).toEqual(ok(/^a sync on n2 takes 120 ms \(before: 0\.\d+ ms\)$/));
          expect(await took()).toBeGreaterThanOrEqual(120);
          expect(await took()).toBeGreaterThanOrEqual(120);
          expect(await driver.heal(id)).toEqual(ok(/^a sync on n2 takes 0\.\d+ ms again$/));
          expect(await took()).toBeLessThan(10);
        });
      });

      test('a fault that waits for a write is withdrawn after a timeout', async () => {
        await run(await deploy(), async (driver) => {
          const { id, result } = await driver.inject(diskFault({ type: 'sync-error' }));
          expect(result).toEqual(failed(/^n2 wrote nothing within 20 s$/));
          expect(await driver.request(n2, { type: 'enter', key: 'k', value: 1 })).toMatchObject({ type: 'enter_ok' });
          expect(await driver.heal(id)).toMatchObject({ ok: true });
        });
      });
    });

  if (can('membership'))
    describe(`the membership of the ${name} environment`, () => {
      const leave: Fault = { kind: 'membership', node: n3 };
      const council = { values: { council: true } };

      test('a node is removed from the configuration and added back, whichever node receives the request', async () => {
        await run(await deploy(council), async (driver) => {
          const { id, result } = await driver.inject(leave);
          expect(result).toEqual(ok(/^n3 was removed: leader n1 reports members n1 n2$/));
          expect(await driver.inspect(n1)).toMatchObject({ ok: true, value: { members: ['n1', 'n2'] } });
          expect(await driver.heal(id)).toEqual(ok(/^n3 was added: leader n1 reports members n1 n2 n3$/));
        });
      });

      test('a change is retried until a leader is available', async () => {
        await run(await deploy(council), async (driver) => {
          const { id: kill } = await driver.inject({ kind: 'kill', nodes: [n1] });
          const injected = driver.inject(leave);
          await driver.sleep(500);
          await driver.heal(kill);
          const { id, result } = await injected;
          expect(result).toEqual(ok(/^n3 was removed/));
          expect(await driver.heal(id)).toEqual(ok(/^n3 was added/));
        });
      });

      test('leadership is transferred to a node, and healing does nothing', async () => {
        await run(await deploy(council), async (driver) => {
          const lead: Fault = { kind: 'membership', node: n3, leads: true };
          const { id, result } = await driver.inject(lead);
          expect(result).toEqual(ok(/^leadership was transferred from n1 \(term 1\) to n3 \(term 2\)$/));
          expect(await driver.inspect(n3)).toMatchObject({ ok: true, value: { role: 'leader', term: 2 } });
          expect(await driver.heal(id)).toEqual(ok(/^nothing to undo/));
          expect(await driver.inspect(n3)).toMatchObject({ ok: true, value: { role: 'leader', term: 2 } });
          const again = await driver.inject(lead);
          expect(again.result).toEqual(failed(/^n3 is already the leader, so no transfer was requested$/));
        });
      });

      test('the fault fails for a system without membership changes', async () => {
        const { membership: _, ...system } = ledger;
        await run(await deploy({ system }), async (driver) => {
          const { result } = await driver.inject(leave);
          expect(result).toEqual(failed(/^ledger does not support membership changes$/));
        });
      });
    });
}
