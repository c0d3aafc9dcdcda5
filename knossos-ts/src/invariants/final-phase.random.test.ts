import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { below, pick, seeded, type Random } from '../testing/seeded.ts';
import { InvariantCheck } from './invariant-check.ts';

const runs = sampleSize(500, 3_000, 100_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

type Model = 'eventual-set' | 'eventual-counter';
type Event = Omit<HistoryEvent, 'index' | 'key'>;

function validity(model: Model, events: readonly Event[]): boolean | 'unknown' {
  const check = new InvariantCheck(model, {});
  for (const [index, event] of events.entries()) check.add({ ...event, index, key: null });
  return check.judge().verdict.valid;
}

/**
 * Returns an unmarked history of three correct replicas. They exchange their adds at random moments, and in every pause
 * outside a partition. If `isSlow`, pauses do not help either, and only the last read is sure to be complete.
 */
function correctHistory(model: Model, isSlow: boolean, random: Random): Event[] {
  const unit = pick(random, [1e9, 1e6, 1e3, 1]);
  const hasNodes = random() < 0.5;
  const replicas = [new Set<number>(), new Set<number>(), new Set<number>()];
  const events: Event[] = [];
  let seconds = 0;
  let adds = 0;
  let isPartitioned = false;
  const time = (): number => Math.round((seconds += 0.001) * unit);
  const gossip = (): void => {
    for (const add of replicas.flatMap((one) => [...one])) for (const one of replicas) one.add(add);
  };
  const call = (f: 'add' | 'read'): void => {
    const process = below(random, 3);
    const held = f === 'add' ? replicas[process]!.add(++adds) : replicas[process]!;
    const state: Value = model === 'eventual-set' ? [...held] : [...held].reduce((sum, one) => sum + one, 0);
    const fields = { process, f, ...(hasNodes ? { node: `n${process}` } : {}) };
    events.push({ ...fields, time: time(), type: 'invoke', value: f === 'add' ? adds : null });
    events.push({ ...fields, time: time(), type: 'ok', value: f === 'add' ? null : state });
  };
  for (let left = pick(random, [1, 3, 99, 100, 150]); left > 0; left--) call('add');
  for (let left = below(random, 12); left > 0; left--) {
    const step = pick(random, ['add', 'read', 'read', 'read', 'pause', 'pause', 'nemesis', 'gossip'] as const);
    if (step === 'add' || step === 'read') call(step);
    else if (step === 'nemesis') {
      isPartitioned = !isPartitioned;
      const f = isPartitioned ? 'start-partition' : 'stop-partition';
      events.push({ process: 'nemesis', time: time(), type: 'info', f, value: null });
    } else {
      if (step === 'pause') seconds += pick(random, [1, 6, 60]);
      if (!isPartitioned && (step === 'gossip' || !isSlow)) gossip();
    }
  }
  if (isSlow) gossip();
  call('read');
  return events;
}

test.each(['eventual-set', 'eventual-counter'] as const)(
  `%s blames none of ${runs} correct stores whose final reads are not marked (seed ${seed})`,
  (model) => {
    const blamed = Array.from({ length: runs }, (_, run) => seed + run).find(
      (own) => validity(model, correctHistory(model, own % 2 === 0, seeded(own))) === false,
    );

    expect(blamed).toBeUndefined();
  },
);

/** Returns a history whose final reads time out at random, and whether every node served one in the end. */
function finalPhase(hasNodes: boolean, random: Random): { readonly events: Event[]; readonly isServed: boolean } {
  const events: Event[] = [];
  const record = (node: number, process: number, type: Event['type'], f: string, value: Value): number =>
    events.push({ time: events.length, process, type, f, value, ...(hasNodes ? { node: `n${node}` } : {}) });
  const clients = Array.from({ length: 2 + below(random, 4) }, (_, node) => ({ node, process: node, isServed: false }));
  for (const { node } of clients) for (const type of ['invoke', 'ok'] as const) record(node, node, type, 'add', 1);
  for (let left = clients.length + below(random, 4), at = 0; left > 0; left--) {
    const client = clients[at++] ?? pick(random, clients);
    if (client.isServed) continue;
    client.isServed = random() < 0.6;
    record(client.node, client.process, 'invoke', 'final-read', null);
    record(client.node, client.process, client.isServed ? 'ok' : 'info', 'final-read', client.isServed ? [1] : null);
    client.process += clients.length;
  }
  return { events, isServed: clients.every(({ isServed }) => isServed) };
}

test(`${runs} final phases pass only if every node served a read (seed ${seed})`, () => {
  const wrong = Array.from({ length: runs }, (_, run) => finalPhase(run % 2 === 0, seeded(seed + run))).find(
    ({ events, isServed }) => {
      const passes = validity('eventual-set', events) === true;
      return events[0]?.node === undefined ? passes && !isServed : passes !== isServed;
    },
  );

  expect(wrong).toBeUndefined();
});
