import { type Operation, pairOperations } from 'knossos-ts';
import { expect, test } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import type { Json } from '../../src/core/json.ts';
import { type Random, seeded } from '../../src/core/random.ts';
import { microseconds, seconds } from '../../src/core/time.ts';
import { fail, info, ok, play } from '../../src/generators/testing/play.ts';
import { type PropertyResult, listProperties } from '../../src/generators/workload.ts';
import type { Call } from '../../src/protocol/client.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';
import { type Step, operationsOf } from '../testing/operations.ts';
import { toHistoryEvent } from '../testing/run-workload.ts';
import { log } from './log.ts';
import type { OffsetMessage } from './logs.ts';

const [exactlyOnce, atLeastOnce] = listProperties(log);
const nameOf = (result: PropertyResult | undefined): unknown =>
  result?.valid === false ? result.violation.name : result?.valid;

const mistakes = {
  'drops a send': 'lost write',
  'loses the end of a log': 'lost write',
  'never replicates the end of a log to one node': 'unreplicated write',
  'appends twice': 'duplicate message',
  'reverses a poll': 'nonmonotonic poll',
  'skips a message': 'skipped message',
  'reuses an offset': 'offset conflict',
  'appends a failed send': 'aborted read',
} as const;

type Mistake = keyof typeof mistakes;

/** A store that is correct unless it has a mistake. It has gaps, errors, short polls and stale replicas. */
class Store {
  readonly #logs = new Map<string, OffsetMessage[]>();
  /** Sends that have timed out and may still take effect. */
  readonly #late: Call[] = [];
  readonly #mistake: Mistake | undefined;
  isFinal = false;

  constructor(mistake?: Mistake) {
    this.#mistake = mistake;
  }

  answer(call: Call, node: number, random: Random): Outcome {
    const errs = (mistake: Mistake): boolean => this.#mistake === mistake && random.chance(0.2);
    if (random.chance(0.05)) for (const late of this.#late.splice(0, 1)) this.#send(late, random);
    if (random.chance(0.05)) return fail;
    if (call.f === 'poll') {
      const messages = this.#poll(call, node, random);
      if (errs('reverses a poll')) return ok(messages.toReversed());
      return ok(!this.isFinal && errs('skips a message') ? messages.slice(1) : messages);
    }
    if (random.chance(0.05)) return (this.#late.push(call), info);
    const last = this.#logs.get(call.key)?.at(-1);
    if (last !== undefined && errs('reuses an offset')) return ok(last[0]);
    const offset = this.#send(errs('drops a send') ? { ...call, value: null } : call, random);
    if (errs('appends twice')) this.#send(call, random);
    return errs('appends a failed send') ? fail : ok(offset);
  }

  #send({ key, value }: Call, random: Random): number {
    const messages = this.#logs.get(key) ?? [];
    const offset = (messages.at(-1)?.[0] ?? -1) + random.pick([1, 1, 7]);
    this.#logs.set(key, [...messages, [offset, value]]);
    return offset;
  }

  #poll({ key, value }: Call, node: number, random: Random): readonly OffsetMessage[] {
    const isCut =
      this.#mistake === 'loses the end of a log'
        ? this.isFinal
        : this.#mistake === 'never replicates the end of a log to one node' && node === 1;
    const lag = isCut ? 3 : random.pick([0, 0, 2]);
    return (this.#logs.get(key) ?? [])
      .slice(0, lag === 0 ? undefined : -lag)
      .filter(([offset, message]) => offset >= (value as number) && message !== null)
      .slice(0, random.pick([1, 5]));
  }
}

function run(seed: number, store: Store): readonly [operations: readonly Operation[], finalFrom: number] {
  const plan = { values: { keys: 2, 'operations-per-key': 40 }, rate: 1, timeLimit: seconds(1) };
  const cluster = { nodeCount: 2, concurrency: 4 };
  let calls = 0;
  const played = play({
    ...cluster,
    main: log.generator({ ...plan, ...cluster }),
    final: log.final({ ...plan, ...cluster }),
    maxCalls: 150,
    seed,
    answer(call, process, random) {
      store.isFinal = ++calls > 150;
      return store.answer(call, process % 2, random);
    },
    latency: (_call, random) => microseconds(100 + random.below(900)),
  });
  return [pairOperations(played.map(toHistoryEvent)), played.findIndex(({ phase }) => phase === 'final') - 1];
}

test('a correct store passes', () => {
  for (let seed = 1; seed <= sampleSize(10, 30, 200); seed++)
    expect(exactlyOnce?.check(...run(seed, new Store())), `seed ${seed}`).toMatchObject({ valid: true });
});

test.each(Object.keys(mistakes) as Mistake[])('a store that %s fails', (mistake) => {
  const history = run(1, new Store(mistake));
  expect(nameOf(exactlyOnce?.check(...history))).toBe(mistakes[mistake]);
  expect(nameOf(atLeastOnce?.check(...history))).toBe(mistake === 'appends twice' ? true : mistakes[mistake]);
});

test('a run is inconclusive if a node was not read to the end', () => {
  const [operations, finalFrom] = run(1, new Store());
  const cut = operations.filter(
    ({ called, process, input }) => called <= finalFrom || process % 2 === 0 || input === 0,
  );
  expect(nameOf(exactlyOnce?.check(cut, finalFrom))).toBe('unknown');
});

const offsets = [0, 1, 2, 3];
const values = [1, 2, 3];

/** Every log with these offsets and values. Null is a gap. */
const allLogs = offsets.reduce<readonly (readonly (number | null)[])[]>(
  (logs) => logs.flatMap((one) => [null, ...values].map((value) => [...one, value])),
  [[]],
);

/** Whether some log explains every reply. Each operation is on a node of its own, so sends may be in any order. */
const isExplained = (steps: readonly Step[], allowsDuplicates: boolean): boolean =>
  allLogs.some((candidate) => {
    const messages = candidate.flatMap((value, offset) => (value === null ? [] : [[offset, value] as const]));
    if (!allowsDuplicates && new Set(messages.map(([, value]) => value)).size < messages.length) return false;
    return steps.every(({ f, type, input, output, from }) => {
      if (f === 'send') return type !== 'ok' || candidate[output as number] === input;
      const polled = output as readonly OffsetMessage[];
      const isSent = (value: Json): boolean =>
        steps.some((send) => send.f === 'send' && send.input === value && send.type !== 'fail' && send.from < from);
      const expected = messages.filter(([offset]) => offset >= (input as number)).slice(0, polled.length);
      return JSON.stringify(polled) === JSON.stringify(expected) && polled.every(([, value]) => isSent(value));
    });
  });

/** Draws the replies from one log, with a few random ones among them. */
function drawSteps(random: Random): readonly Step[] {
  const truth = random.pick(allLogs);
  const sends = values.map((input) => {
    const output = random.chance(0.1) ? random.pick(offsets) : truth.indexOf(input);
    const type = output === -1 || random.chance(0.2) ? random.pick(['info', 'info', 'fail'] as const) : 'ok';
    return { f: 'send', input, type, output } as const;
  });
  const polls = [1, 2].map(() => {
    const input = random.pick(offsets);
    const source = random.chance(0.2) ? random.pick(allLogs) : truth;
    const start = random.chance(0.1) ? random.pick(offsets) : input;
    const all = source.flatMap((value, offset) => (value === null || offset < start ? [] : [[offset, value]]));
    return { f: 'poll', input, output: (random.chance(0.1) ? random.shuffle(all) : all).slice(0, random.below(5)) };
  });
  const steps = random.chance(0.2) ? random.shuffle([...sends, ...polls]) : [...sends, ...polls];
  return steps.map((step, node) => ({ ...step, node, from: 10 * node }));
}

test('the checker agrees with a search over all small logs', () => {
  const verdicts = new Set<boolean>();
  for (let seed = 1; seed <= sampleSize(200, 500, 4000); seed++) {
    const steps = drawSteps(seeded(seed));
    const expected = [isExplained(steps, false), isExplained(steps, true)];
    const found = [exactlyOnce, atLeastOnce].map((property) => property?.check(operationsOf(steps), null).valid);
    expect(found, `seed ${seed}`).toEqual(expected);
    for (const verdict of expected) verdicts.add(verdict);
  }
  expect(verdicts.size).toBe(2);
});
