import { type HistoryEvent, checkSync } from 'knossos-ts';
import { describe, expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { seeded } from '../../core/random.ts';
import type { RequestBody } from '../wire.ts';
import { Services } from './services.ts';

const sendAll = (service: string, ...bodies: RequestBody[]) => {
  const services = new Services(seeded(1));
  return bodies.map((body) => services.handle(service, 'n0', body));
};

const missing = { type: 'error', code: 20, text: 'key does not exist' };

/** Returns the history of three senders that take turns at reading and writing two keys. */
function randomHistory(service: string, seed: number): readonly HistoryEvent[] {
  const random = seeded(seed);
  const services = new Services(seeded(seed));
  return Array.from({ length: 150 }, (_, step): HistoryEvent[] => {
    // Process 2 is rarely chosen, so that it falls behind by more than the visible versions.
    const process = random.chance(0.02) ? 2 : random.below(2);
    const key = random.pick(['x', 'y']);
    const f = random.pick(['read', 'write']);
    const input = f === 'read' ? null : step;
    const reply = services.handle(service, `n${process}`, { type: f, key, value: input });
    const output = f === 'read' ? ((reply['value'] ?? null) as number | null) : input;
    return [
      { index: 2 * step, time: 2 * step, process, type: 'invoke', f, key, value: input },
      { index: 2 * step + 1, time: 2 * step + 1, process, type: 'ok', f, key, value: output },
    ];
  }).flat();
}

const verdicts = (service: string, model: 'linearizable' | 'sequential') =>
  new Set(
    [1, 2, 3, 4, 5, 6].map(
      (seed) => checkSync(randomHistory(service, seed), { models: [model] }).verdicts.get(model)?.valid,
    ),
  );

describe('lin-kv', () => {
  it('compares keys and values structurally', () => {
    expect(
      sendAll(
        'lin-kv',
        { type: 'write', key: { a: 1, b: [{ c: 2, d: 3 }] }, value: { x: 1, y: 2 } },
        { type: 'cas', key: { b: [{ d: 3, c: 2 }], a: 1 }, from: { y: 2, x: 1 }, to: null },
        { type: 'read', key: { a: 1, b: [{ c: 2, d: 3 }] } },
        { type: 'write', key: 1, value: 1 },
        { type: 'read', key: '1' },
      ),
    ).toEqual([
      { type: 'write_ok' },
      { type: 'cas_ok' },
      { type: 'read_ok', value: null },
      { type: 'write_ok' },
      missing,
    ]);
  });

  it('creates a key in a cas only on request, and then compares', () => {
    const cas = { type: 'cas', key: 'k', from: 1, to: 2 };
    const creating = { ...cas, create_if_not_exists: true };
    expect(sendAll('lin-kv', cas, creating, creating)).toEqual([
      missing,
      { type: 'cas_ok' },
      { type: 'error', code: 22, text: 'current value 2 is not 1' },
    ]);
  });

  it('treats an omitted field as null, but rejects a misnamed field and an unknown type', () => {
    expect(
      sendAll(
        'lin-kv',
        { type: 'write', msg_id: 1 },
        { type: 'read', key: null },
        { type: 'cas', key: 1, from: 1, value: 2 },
        { type: 'get', key: 1 },
      ),
    ).toEqual([
      { type: 'write_ok' },
      { type: 'read_ok', value: null },
      { type: 'error', code: 12, text: 'a cas request needs the field "to", but has the unknown field "value"' },
      { type: 'error', code: 10, text: 'lin-kv does not support the request type "get"; use read, write or cas' },
    ]);
  });

  it('is linearizable', () => {
    expect(verdicts('lin-kv', 'linearizable')).toEqual(new Set([true]));
  });
});

describe('seq-kv', () => {
  it('is sequentially consistent, and serves stale reads', () => {
    expect(verdicts('seq-kv', 'sequential')).toEqual(new Set([true]));
    expect(verdicts('seq-kv', 'linearizable')).toEqual(new Set([false]));
  });

  it('shows a new sender exactly the last 32 versions', () => {
    const services = new Services(seeded(1));
    for (let value = 1; value <= 100; value++) services.handle('seq-kv', 'n0', { type: 'write', key: 'k', value });
    const seen = Array.from(
      { length: 1000 },
      (_, sender) => services.handle('seq-kv', `r${sender}`, { type: 'read', key: 'k' })['value'],
    );
    expect(new Set(seen)).toEqual(new Set(Array.from({ length: 32 }, (_, age) => 100 - age)));
  });

  it('never applies a cas to a stale value', () => {
    const services = new Services(seeded(1));
    services.handle('seq-kv', 'n0', { type: 'write', key: 'k', value: 0 });
    const replies = Array.from({ length: 20 }, (_, sender) =>
      services.handle('seq-kv', `n${sender}`, { type: 'cas', key: 'k', from: 0, to: 1 }),
    );
    expect(replies.filter(({ type }) => type === 'cas_ok')).toHaveLength(1);
  });
});

describe('lww-kv', () => {
  it('is not sequentially consistent', () => {
    expect(verdicts('lww-kv', 'sequential')).toEqual(new Set([false]));
  });

  it('converges to a written value', () => {
    for (let seed = 1; seed <= 50; seed++) {
      const services = new Services(seeded(seed));
      for (let value = 1; value <= 5; value++) services.handle('lww-kv', 'n0', { type: 'write', key: 'k', value });
      const read = (): Json | undefined => services.handle('lww-kv', 'n0', { type: 'read', key: 'k' })['value'];
      const late = new Set(Array.from({ length: 100 }, read).slice(60));
      expect([...late], `seed ${seed}`).toEqual([expect.any(Number)]);
    }
  });

  it('ignores create_if_not_exists', () => {
    expect(sendAll('lww-kv', { type: 'cas', key: 1, from: 1, to: 2, create_if_not_exists: true })).toEqual([missing]);
  });
});

describe('lin-tso', () => {
  it('counts from 0', () => {
    expect(sendAll('lin-tso', { type: 'ts' }, { type: 'read' }, { type: 'ts' })).toEqual([
      { type: 'ts_ok', ts: 0 },
      { type: 'error', code: 10, text: 'lin-tso does not support the request type "read"; use ts' },
      { type: 'ts_ok', ts: 1 },
    ]);
  });
});
