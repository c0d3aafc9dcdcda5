/** The contracts of packet, disk, membership and clock faults, for every environment that supports them. */
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { milliseconds } from '../../src/core/time.ts';
import type { Environment } from '../../src/environments/environment.ts';
import type { DiskProblem, Fault, FaultKind, PacketInterference } from '../../src/environments/faults.ts';
import { ledger } from '../fixtures/ledger.ts';
import { clockContract, type DriftScope } from './clock-contract.ts';
import { failed, ok, type TestCluster, clusterFixture } from './stage.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

/** Returns a packet fault on the link from n1 to n2. */
const packetFault = (how: PacketInterference): Fault => ({ kind: 'packets', links: [[n1, n2]], weather: how });

const diskFault = (how: DiskProblem): Fault => ({ kind: 'disk', nodes: [n2], trouble: how });

/** Makes n1 broadcast numbered notes, `apart` milliseconds apart. */
async function send(stage: TestCluster, count: number, apart: number, word: string): Promise<void> {
  for (let index = 0; index < count; index++) {
    void stage.request(n1, { type: 'note', text: `${word} ${index}` });
    await stage.sleep(apart);
  }
  await stage.sleep(100);
}

/** Returns the numbers of the notes that a node received, in order of arrival. */
async function received(stage: TestCluster, node: NodeId, word: string): Promise<readonly number[]> {
  const { notes } = (await stage.request(node, { type: 'notes' })) as { notes: readonly string[] };
  return notes.filter((note) => note.startsWith(`${n1} ${word} `)).map((note) => Number(note.split(' ')[2]));
}

const inversions = (numbers: readonly number[]): number =>
  numbers.filter((number, index) => number < Math.max(...numbers.slice(0, index + 1))).length;

/** Keeps writing to n2. The returned function stops the writes and resolves to the acknowledged values. */
function writing(stage: TestCluster): () => Promise<readonly number[]> {
  const acknowledged: number[] = [];
  const state = { stopped: false };
  const all = (async () => {
    for (let value = 1; !state.stopped; value++) {
      const reply = await stage.request(n2, { type: 'enter', key: `k${value}`, value }, 500);
      if (typeof reply === 'object' && reply['type'] === 'enter_ok') acknowledged.push(value);
      else await stage.sleep(20);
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
  const { deploy, run: play } = clusterFixture(environment);
  const can = (kind: FaultKind): boolean => environment().faults.has(kind);

  if (can('clock')) clockContract(name, environment, driftScope);

  if (can('packets'))
    describe(`the packets of the ${name} environment`, () => {
      test('a delay slows frames on its links until it is healed', async () => {
        await play(await deploy(), async (stage) => {
          const delay = packetFault({ type: 'delay', delay: milliseconds(300), jitter: milliseconds(20) });
          const { id, answer } = await stage.inject(delay);
          expect(answer).toEqual(ok(/^probes take 3\d\d ms longer than before$/));
          expect(await stage.reachedFrom(n1)).toEqual([n3]);
          await stage.sleep(300);
          expect(await received(stage, n2, 'note')).not.toEqual([]);
          expect(await stage.heal(id)).toEqual(ok(/^probes take \d(\.\d+)? ms after healing$/));
          expect(await stage.reachedFrom(n1)).toEqual([n2, n3]);
        });
      });

      test('loss and duplication occur at the given rates, only on their links, until healed', async () => {
        await play(await deploy(), async (stage) => {
          const loss = await stage.inject(packetFault({ type: 'loss', share: 0.4 }));
          expect(loss.answer).toEqual(ok(/^\d+ of \d+ probes were lost \(before: \d of \d+\)$/));
          await send(stage, 200, 1, 'lossy');
          expect(new Set(await received(stage, n2, 'lossy')).size / 200).toBeCloseTo(0.6, 0.7);
          expect((await received(stage, n3, 'lossy')).length).toBeGreaterThan(190);
          expect(await stage.heal(loss.id)).toEqual(ok(/^\d of \d+ probes were lost after healing$/));
          const twice = await stage.inject(packetFault({ type: 'duplicate', share: 0.4 }));
          expect(twice.answer).toEqual(ok(/^\d+ of \d+ probes were duplicated \(before: \d of \d+\)$/));
          await send(stage, 200, 1, 'twice');
          expect((await received(stage, n2, 'twice')).length / 200).toBeCloseTo(1.4, 0.7);
          expect((await received(stage, n3, 'twice')).length).toBeLessThan(210);
          expect(await stage.heal(twice.id)).toEqual(ok(/^\d of \d+ probes were duplicated after healing$/));
          await send(stage, 200, 1, 'calm');
          expect((await received(stage, n2, 'calm')).length / 200).toBeCloseTo(1, 1);
        });
      });

      test('reordering makes later frames overtake earlier ones until it is healed', async () => {
        await play(await deploy(), async (stage) => {
          const mixed = packetFault({ type: 'reorder', share: 0.4, within: milliseconds(80) });
          const { id, answer } = await stage.inject(mixed);
          expect(answer).toEqual(ok(/^\d+ of \d+ probes were reordered \(before: \d of \d+\)$/));
          await send(stage, 100, 5, 'mixed');
          expect(inversions(await received(stage, n2, 'mixed'))).toBeGreaterThan(15);
          expect(inversions(await received(stage, n3, 'mixed'))).toBeLessThan(5);
          expect(await stage.heal(id)).toEqual(ok(/were reordered after healing$/));
          await send(stage, 100, 5, 'sorted');
          expect(inversions(await received(stage, n2, 'sorted'))).toBeLessThan(5);
        });
      });

      test('held frames arrive all at once when the fault is healed', async () => {
        await play(await deploy(), async (stage) => {
          const { id, answer } = await stage.inject(packetFault({ type: 'hold' }));
          expect(answer).toEqual(ok(/^none of 40 probes arrived$/));
          await send(stage, 50, 5, 'held');
          expect(await received(stage, n2, 'held')).toEqual([]);
          expect(await stage.heal(id)).toEqual(
            ok(/^(39|40) of 40 held probes were released; (39|40) of 40 probes arrived after healing$/),
          );
          expect((await received(stage, n2, 'held')).length).toBeGreaterThan(45);
        });
      });

      test('a partition overrides a delay, which applies again when the partition is healed', async () => {
        await play(await deploy(), async (stage) => {
          const delay = await stage.inject(
            packetFault({ type: 'delay', delay: milliseconds(300), jitter: milliseconds(1) }),
          );
          const cut = await stage.inject({ kind: 'partition', cut: [[n1, n2]] });
          expect(cut.answer).toEqual(ok(/^1 of 1 cut links dropped/));
          await send(stage, 5, 1, 'cut');
          await stage.sleep(400);
          expect(await received(stage, n2, 'cut')).toEqual([]);
          expect(await stage.heal(cut.id)).toMatchObject({ ok: true });
          expect(await stage.reachedFrom(n1)).toEqual([n3]);
          expect(await stage.heal(delay.id)).toMatchObject({ ok: true });
          expect(await stage.reachedFrom(n1)).toEqual([n2, n3]);
        });
      });

      test('a packet fault on cut links is confirmed once the partition is healed', async () => {
        await play(await deploy(), async (stage) => {
          const cut = await stage.inject({ kind: 'partition', cut: [[n1, n2]] });
          const injected = stage.inject(packetFault({ type: 'loss', share: 0.5 }));
          await stage.sleep(1_000);
          await stage.heal(cut.id);
          const { id, answer } = await injected;
          expect(answer).toEqual(ok(/were lost/));
          await stage.heal(id);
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
          await play(cluster, async (stage) => {
            const stop = writing(stage);
            await stage.sleep(50);
            const { id, answer } = await stage.inject(diskFault(how));
            expect(answer).toEqual(ok(proof));
            expect(await stage.request(n2, { type: 'drawn' })).toBe('undeliverable before');
            const { id: kill } = await stage.inject({ kind: 'kill', nodes: [n2] });
            await stage.heal(kill);
            expect(await stage.inspect(n2)).toMatchObject({ ok: false });
            expect(await stage.heal(id)).toEqual(ok(/^n2 restarted from disk and responding$/));
            await stage.sleep(50);
            const acknowledged = await stop();
            expect(acknowledged.length).toBeGreaterThan(20);
            for (const value of acknowledged) expect(await stage.peek(n2, `k${value}`)).toEqual({ ok: true, value });
            expect(await stage.request(n2, { type: 'drawn' })).toMatchObject({ life: 2 });
          });
          expect(cluster.findings()).toEqual([]);
        },
      );

      test('a full disk fails every write until healed, across restarts, and preserves durable data', async () => {
        const cluster = await deploy();
        await play(cluster, async (stage) => {
          const stop = writing(stage);
          await stage.sleep(50);
          const { id, answer } = await stage.inject(diskFault({ type: 'full' }));
          expect(answer).toEqual(ok(/^n2 crashed after a failed write \(ENOSPC: .*\)$/));
          const before = await stop();
          // After each restart, the node serves reads and crashes at its next write.
          for (let life = 2; life <= 4; life++) {
            await stage.sleep(1_100);
            expect(await stage.request(n2, { type: 'drawn' })).toMatchObject({ life });
            expect(await stage.request(n2, { type: 'enter', key: 'lost', value: life })).toBe('undeliverable after');
            expect(await stage.request(n2, { type: 'drawn' })).toBe('undeliverable before');
          }
          expect(await stage.heal(id)).toEqual(ok(/^n2 restarted from disk and responding$/));
          expect(before.length).toBeGreaterThan(5);
          for (const value of before) expect(await stage.peek(n2, `k${value}`)).toEqual({ ok: true, value });
          expect(await stage.inspect(n2)).toMatchObject({ value: { life: 5, entries: before.length } });
          expect(await stage.request(n2, { type: 'enter', key: 'room', value: 1 })).toMatchObject({ type: 'enter_ok' });
        });
        expect(cluster.findings()).toEqual([]);
      });

      test('a torn write always leaves a torn record', async () => {
        for (let seed = 1; seed <= 12; seed++)
          await play(await deploy({ seed }), async (stage) => {
            const injected = stage.inject(diskFault({ type: 'torn' }));
            void stage.request(n2, { type: 'enter', key: 'k', value: 'a longer word' });
            const { answer } = await injected;
            expect(answer, `seed ${seed}`).toEqual(
              ok(/^n2 was killed during a write: its disk has 0 complete records and a torn/),
            );
          });
      });

      test('a slow disk delays every write until it is healed', async () => {
        await play(await deploy(), async (stage) => {
          const took = async (): Promise<number> => {
            const sent = stage.cluster.world.now();
            await stage.request(n2, { type: 'enter', key: 'k', value: 1 });
            return (stage.cluster.world.now() - sent) / 1e6;
          };
          const { id, answer } = await stage.inject(diskFault({ type: 'slow', sync: milliseconds(120) }));
          expect(answer).toEqual(ok(/^a sync on n2 takes 120 ms \(before: 0\.\d+ ms\)$/));
          expect(await took()).toBeGreaterThanOrEqual(120);
          expect(await took()).toBeGreaterThanOrEqual(120);
          expect(await stage.heal(id)).toEqual(ok(/^a sync on n2 takes 0\.\d+ ms again$/));
          expect(await took()).toBeLessThan(10);
        });
      });

      test('a fault that waits for a write is withdrawn after a timeout', async () => {
        await play(await deploy(), async (stage) => {
          const { id, answer } = await stage.inject(diskFault({ type: 'sync-error' }));
          expect(answer).toEqual(failed(/^n2 wrote nothing within 20 s$/));
          expect(await stage.request(n2, { type: 'enter', key: 'k', value: 1 })).toMatchObject({ type: 'enter_ok' });
          expect(await stage.heal(id)).toMatchObject({ ok: true });
        });
      });
    });

  if (can('membership'))
    describe(`the membership of the ${name} environment`, () => {
      const leave: Fault = { kind: 'membership', node: n3 };
      const council = { values: { council: true } };

      test('a node is removed from the configuration and added back, whichever node receives the request', async () => {
        await play(await deploy(council), async (stage) => {
          const { id, answer } = await stage.inject(leave);
          expect(answer).toEqual(ok(/^n3 was removed: leader n1 reports members n1 n2$/));
          expect(await stage.inspect(n1)).toMatchObject({ ok: true, value: { members: ['n1', 'n2'] } });
          expect(await stage.heal(id)).toEqual(ok(/^n3 was added: leader n1 reports members n1 n2 n3$/));
        });
      });

      test('a change is retried until a leader is available', async () => {
        await play(await deploy(council), async (stage) => {
          const { id: kill } = await stage.inject({ kind: 'kill', nodes: [n1] });
          const injected = stage.inject(leave);
          await stage.sleep(500);
          await stage.heal(kill);
          const { id, answer } = await injected;
          expect(answer).toEqual(ok(/^n3 was removed/));
          expect(await stage.heal(id)).toEqual(ok(/^n3 was added/));
        });
      });

      test('leadership is transferred to a node, and healing does nothing', async () => {
        await play(await deploy(council), async (stage) => {
          const lead: Fault = { kind: 'membership', node: n3, leads: true };
          const { id, answer } = await stage.inject(lead);
          expect(answer).toEqual(ok(/^leadership was transferred from n1 \(term 1\) to n3 \(term 2\)$/));
          expect(await stage.inspect(n3)).toMatchObject({ ok: true, value: { role: 'leader', term: 2 } });
          expect(await stage.heal(id)).toEqual(ok(/^nothing to undo/));
          expect(await stage.inspect(n3)).toMatchObject({ ok: true, value: { role: 'leader', term: 2 } });
          const again = await stage.inject(lead);
          expect(again.answer).toEqual(failed(/^n3 is already the leader, so no transfer was requested$/));
        });
      });

      test('the fault fails for a system without membership changes', async () => {
        const { membership: _, ...system } = ledger;
        await play(await deploy({ system }), async (stage) => {
          const { answer } = await stage.inject(leave);
          expect(answer).toEqual(failed(/^ledger does not support membership changes$/));
        });
      });
    });
}
