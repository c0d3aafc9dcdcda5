/** Runs a generator to completion in virtual time, against scripted clients. */
import { Heap } from '../../core/heap.ts';
import { nodeNames, type ProcessId } from '../../core/ids.ts';
import { seeded, type Random } from '../../core/random.ts';
import { instant, plus, type Duration, type Instant } from '../../core/time.ts';
import type { Call } from '../../protocol/client.ts';
import type { Outcome } from '../../protocol/outcomes.ts';
import type { Generator } from '../generator.ts';
import { Interpreter, type InterpreterEffects, type InterpreterInput } from '../interpreter.ts';
import { limit } from '../combinators.ts';

export interface PlayOptions {
  readonly main: Generator;
  /** The generator of the final phase (default: no calls). */
  readonly final?: Generator;
  readonly nodeCount?: number;
  readonly concurrency?: number;
  readonly seed?: number;
  /** Returns the duration of an operation. */
  readonly latency?: (call: Call, random: Random) => Duration;
  readonly answer?: (call: Call, process: ProcessId, random: Random) => Outcome;
  /** Ends the main phase after this many calls (default 10,000). */
  readonly maxCalls?: number;
}

export interface PlayedEvent {
  readonly at: Instant;
  readonly phase: 'main' | 'final';
  readonly kind: 'invoke' | 'complete';
  readonly process: ProcessId;
  readonly call: Call;
  /** Null for an invocation. */
  readonly outcome: Outcome | null;
}

export const ok = (value: Extract<Outcome, { type: 'ok' }>['value'] = null): Outcome => ({ type: 'ok', value });
export const fail: Outcome = { type: 'fail', error: { code: 11, text: 'not now' } };
export const info: Outcome = { type: 'info', error: { code: 0, text: 'no answer' } };

export function play(options: PlayOptions): PlayedEvent[] {
  const { nodeCount = 1, concurrency = 1, seed = 1, maxCalls = 10_000 } = options;
  const random = seeded(seed);
  const interpreter = new Interpreter({
    main: limit(maxCalls, options.main),
    final: options.final ?? limit(0, options.main),
    nodes: nodeNames(nodeCount),
    concurrency,
    random: random.fork('generator'),
  });
  const world = random.fork('world');
  const events: PlayedEvent[] = [];
  const queue = new Heap<() => unknown>();
  let now = instant(0);
  let wakes = 0;
  let phase: PlayedEvent['phase'] = 'main';
  const step = (input: InterpreterInput): void => interpreter.step(now, input, effects);
  const effects: InterpreterEffects = {
    invoke(process, call) {
      events.push({ at: now, phase, kind: 'invoke', process, call, outcome: null });
      const outcome = options.answer?.(call, process, world) ?? ok();
      queue.push(plus(now, options.latency?.(call, world) ?? (1000 as Duration)), () => {
        events.push({ at: now, phase, kind: 'complete', process, call, outcome });
        step({ kind: 'completed', process, outcome });
      });
    },
    wakeAt(at) {
      const mine = ++wakes;
      queue.push(at, () => mine === wakes && step({ kind: 'tick' }));
    },
    done() {
      if (phase === 'final') return;
      phase = 'final';
      queue.push(now, () => step({ kind: 'final' }));
    },
  };
  step({ kind: 'tick' });
  for (let turn = 0; queue.size > 0; turn++) {
    if (turn > 200_000) throw new Error('The generator did not terminate');
    now = instant(queue.nextAt);
    queue.pop()?.();
  }
  return events;
}

/** Returns the invocations, in order. */
export const invoked = (events: readonly PlayedEvent[]): PlayedEvent[] =>
  events.filter(({ kind }) => kind === 'invoke');

/** Returns the function name of each invocation, in order. */
export const functionsOf = (events: readonly PlayedEvent[]): string[] => invoked(events).map(({ call }) => call.f);
