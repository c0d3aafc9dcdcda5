import { pairOperations } from 'knossos-ts';
import { describe, expect, test } from 'vitest';
import { sampleSize } from '../../../knossos-ts/src/testing/sample-size.ts';
import type { Json } from '../../../src/core/json.ts';
import { type Random, seeded } from '../../../src/core/random.ts';
import { microseconds } from '../../../src/core/time.ts';
import type { Generator } from '../../../src/generators/generator.ts';
import { type PlayedEvent, fail, info, invoked, ok, play } from '../../../src/generators/testing/play.ts';
import type { PropertyResult } from '../../../src/generators/workload.ts';
import type { Call } from '../../../src/protocol/client.ts';
import type { Outcome } from '../../../src/protocol/outcomes.ts';
import { toHistoryEvent } from '../../testing/run-workload.ts';
import { checkLogs } from '../../log/checker.ts';
import type { Messages, OffsetMessage, Offsets } from '../../log/logs.ts';
import { finalPolls } from './final-polls.ts';
import { sendsAndPolls } from './generator.ts';

const seeds = Array.from({ length: sampleSize(8, 30, 300) }, (_, index) => index + 1);

const mistakes = {
  'drops a send': ['lost write', 'unseen write'],
  'withholds the last message': ['unseen write'],
  'appends twice': ['duplicate message'],
  'returns the offset of the previous send': ['offset conflict', 'duplicate message'],
  'appends a failed send': ['aborted read'],
  'mixes up logs': ['invented message'],
  'polls from one offset too late': ['skipped message', 'lost write'],
  'polls from offset 0': ['nonmonotonic poll'],
  'lists the end of the log': ['uncommitted offset'],
} as const;

type Mistake = keyof typeof mistakes;

/** A broker that is correct unless it has a mistake. The seed selects among the behaviors that programs may have. */
class Broker {
  readonly #logs = new Map<string, OffsetMessage[]>();
  readonly #committed = new Map<string, number>();
  /** Calls that have timed out and may still take effect. */
  readonly #late: Call[] = [];
  readonly #random: Random;
  readonly #mistake: Mistake | undefined;
  readonly #style;

  constructor(seed: number, mistake?: Mistake) {
    const random = seeded(seed).fork('broker');
    this.#random = random;
    this.#mistake = mistake;
    this.#style = {
      firstOffset: random.pick([0, 1, 1000]),
      maxStep: random.pick([1, 1, 5]),
      maxMessages: random.pick([1, 3, 100]),
      maxKeys: random.pick([1, 100, 100]),
      staleness: random.pick([0, 0.5]),
      errors: random.pick([0, 0.1]),
      listsNext: random.chance(0.5),
    };
  }

  answer(call: Call): Outcome {
    const random = this.#random;
    if (random.chance(0.2)) for (const late of this.#late.splice(0, 1)) this.#apply(late);
    if (this.#errs('appends a failed send') && call.f === 'send') {
      this.#apply(call);
      return fail;
    }
    if (!random.chance(this.#style.errors)) return ok(this.#apply(call));
    if (call.f === 'poll' || call.f === 'list_committed_offsets' || random.chance(0.5)) return fail;
    if (random.chance(0.5)) this.#late.push(call);
    return info;
  }

  #errs(mistake: Mistake): boolean {
    return this.#mistake === mistake && this.#random.chance(0.3);
  }

  #apply({ f, key, value }: Call): Json {
    if (f === 'send') return this.#send(key, value);
    const offsets = Object.entries(value as Offsets);
    if (f === 'list_committed_offsets') return Object.fromEntries(offsets.map(([name]) => [name, this.#list(name)]));
    if (f === 'commit_offsets') {
      for (const [name, offset] of offsets) this.#committed.set(name, offset);
      return value;
    }
    const polled = offsets.map(([name, from]) => [name, this.#poll(name, from)] as const);
    return Object.fromEntries(polled.filter(([, pairs]) => pairs.length > 0).slice(0, this.#style.maxKeys));
  }

  #send(key: string, message: Json): number {
    const log = this.#logs.get(key) ?? [];
    this.#logs.set(key, log);
    const last = log.at(-1)?.[0];
    const offset = last === undefined ? this.#style.firstOffset : last + 1 + this.#random.below(this.#style.maxStep);
    log.push([offset, this.#errs('drops a send') ? null : message]);
    if (this.#errs('appends twice')) log.push([offset + 1, message]);
    return this.#errs('returns the offset of the previous send') ? (last ?? offset) : offset;
  }

  #poll(key: string, from: number): readonly OffsetMessage[] {
    const log = this.#logs.get(this.#errs('mixes up logs') ? '0' : key) ?? [];
    // Like many programs, it misbehaves if a client polls from an offset that no client can have reached.
    if (from > 0 && !log.some(([offset]) => offset === from - 1)) return log;
    const stale = this.#random.chance(this.#style.staleness) ? this.#random.below(log.length + 1) : 0;
    const visible = log.slice(0, log.length - Math.max(stale, this.#mistake === 'withholds the last message' ? 1 : 0));
    const start = this.#errs('polls from offset 0') ? 0 : from;
    const skipped = this.#errs('polls from one offset too late') ? 1 : 0;
    const pairs = visible.filter(([offset, message]) => offset >= start && message !== null);
    return pairs.slice(skipped, skipped + this.#style.maxMessages);
  }

  #list(key: string): number {
    if (this.#errs('lists the end of the log')) return this.#logs.get(key)?.at(-1)?.[0] ?? 0;
    const committed = this.#committed.get(key);
    return committed === undefined ? 0 : committed + (this.#style.listsNext ? 1 : 0);
  }
}

function run(seed: number, broker: Broker, main: Generator = sendsAndPolls(3, 8)): readonly PlayedEvent[] {
  return play({
    main,
    final: finalPolls(),
    nodeCount: 2,
    concurrency: 3 + (seed % 2),
    maxCalls: 150,
    seed,
    answer: (call) => broker.answer(call),
    latency: (_call, random) => microseconds(100 + random.below(random.chance(0.1) ? 20_000 : 900)),
  });
}

const check = (played: readonly PlayedEvent[]): PropertyResult =>
  checkLogs(pairOperations(played.map(toHistoryEvent)), played.findIndex(({ phase }) => phase === 'final') - 1);

/** Repeats calls in order, each on the thread that made it, as a script does. */
const replay = (calls: readonly PlayedEvent[]): Generator => ({
  next({ free, threads }) {
    const [first, ...rest] = calls;
    if (first === undefined) return { kind: 'done' };
    const thread = free.find(({ index }) => index === first.process % threads.length);
    if (thread === undefined) return { kind: 'wait', until: 'event', rest: replay(calls) };
    return { kind: 'call', process: thread.process, call: first.call, rest: replay(rest) };
  },
});

describe('a correct broker', () => {
  test('passes, and delivers every message by the end of the final polls', () => {
    for (const seed of seeds) expect(check(run(seed, new Broker(seed))), `seed ${seed}`).toMatchObject({ valid: true });
  });

  test('has no violation when calls are removed from its run', () => {
    for (const seed of seeds) {
      const random = seeded(seed);
      const calls = invoked(run(seed, new Broker(seed))).filter(({ phase }) => phase === 'main' && random.chance(0.8));
      expect(check(run(seed, new Broker(seed), replay(calls))), `seed ${seed}`).not.toHaveProperty('violation');
    }
  });
});

test('each client commits what it has polled before its next call, and polls from there', () => {
  for (const seed of seeds) {
    const pending = new Map<number, Offsets>();
    const positions = new Map<number, Offsets>();
    const actual: Json[] = [];
    const expected: Json[] = [];
    for (const { process, call, outcome, phase } of run(seed, new Broker(seed))) {
      if (outcome === null || phase === 'final') continue;
      const commit = pending.get(process);
      const from = positions.get(process) ?? {};
      pending.delete(process);
      if (commit !== undefined || call.f === 'poll' || call.f === 'commit_offsets') {
        actual.push([call.f, call.value]);
        expected.push(commit === undefined ? ['poll', from] : ['commit_offsets', commit]);
      }
      if (outcome.type !== 'ok') continue;
      if (call.f === 'list_committed_offsets')
        positions.set(
          process,
          Object.fromEntries(Object.keys(call.value as Offsets).map((key) => [key, from[key] ?? 0])),
        );
      const polled = call.f === 'poll' ? Object.entries(outcome.value as Messages) : [];
      const last = (plus: number): Offsets =>
        Object.fromEntries(polled.map(([key, pairs]) => [key, (pairs.at(-1)?.[0] ?? NaN) + plus]));
      if (polled.length === 0) continue;
      pending.set(process, last(0));
      positions.set(process, { ...from, ...last(1) });
    }
    expect(actual, `seed ${seed}`).toEqual(expected);
  }
});

test('the final polls of a slow broker request one key at a time', () => {
  let offset = 0;
  const played = play({
    main: sendsAndPolls(3, 1),
    final: finalPolls(),
    maxCalls: 20,
    answer: ({ f, value }) =>
      ok(f === 'send' ? offset++ : Object.fromEntries(Object.keys(value as Offsets).map((key) => [key, [[99, 0]]]))),
    latency: () => microseconds(200_000),
  });
  const polls = invoked(played).filter(({ phase, call }) => phase === 'final' && call.f === 'poll');
  expect(polls.map(({ call }) => Object.keys(call.value as Offsets).length)).toEqual(
    Array.from({ length: offset }, () => 1),
  );
});

test.each(Object.keys(mistakes) as Mistake[])('a broker that %s is caught', (mistake) => {
  const found = seeds.slice(0, Math.ceil(seeds.length / 3)).map((seed) => {
    const result = check(run(seed, new Broker(seed, mistake)));
    return result.valid === false ? result.violation.name : null;
  });
  const expected: readonly (string | null)[] = mistakes[mistake];
  expect(found.filter((name) => expected.includes(name)).length).toBeGreaterThan(found.length / 2);
});
