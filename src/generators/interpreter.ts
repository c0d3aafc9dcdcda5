/**
 * Runs a generator: dispatches its calls to processes and feeds their results back. The interpreter is a synchronous
 * state machine that only requests effects, so the same code drives both simulated and real clients. Processes follow
 * Jepsen's rules (jepsen.generator.interpreter): a process whose operation ended in `info` never acts again, and its
 * thread continues with the old process number plus the concurrency, or the next such number that is unused.
 */
import { invariant } from '../core/errors.ts';
import { processId, type NodeId, type ProcessId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import { Serial } from '../core/serial.ts';
import type { Instant } from '../core/time.ts';
import type { Call } from '../protocol/client.ts';
import type { Outcome } from '../protocol/outcomes.ts';
import type { Generator, GeneratorEvent, GeneratorStep, Thread } from './generator.ts';

export interface InterpreterPlan {
  readonly main: Generator;
  /**
   * The generator of the final phase. It sees every event outside that phase, but generates calls only after the `final`
   * input arrives. Each such input starts it afresh.
   */
  readonly final: Generator;
  readonly nodes: readonly NodeId[];
  /** Number of threads, at least 1. */
  readonly concurrency: number;
  readonly random: Random;
  /** The random stream to use from the start of the final phase. Defaults to `random`. */
  readonly finalRandom?: Random;
}

export type InterpreterInput =
  /** The first tick starts the main phase; later ticks respond to `wakeAt`. Extra ticks are harmless. */
  | { readonly kind: 'tick' }
  | { readonly kind: 'completed'; readonly process: ProcessId; readonly outcome: Outcome }
  /** Suspends calls until the given instant. Replaces the previous pause. */
  | { readonly kind: 'pauseClients'; readonly until: Instant }
  /**
   * Invokes one call immediately, even during a pause. The call uses a thread whose home node is `home`, or any thread
   * if no thread has that home. Does nothing if all eligible threads are busy.
   */
  | {
      readonly kind: 'sendRequest';
      readonly home: NodeId;
      readonly accepts: (call: Call) => boolean;
      readonly keyToRead?: string;
    }
  /** Ends the phase. No more calls are invoked, and `done` follows when the operations in flight have completed. */
  | { readonly kind: 'stop' }
  /** Starts the final phase. Only allowed after `done`. */
  | { readonly kind: 'final' }
  /** Continues the main generator. Only allowed after `done`. */
  | { readonly kind: 'resume' }
  /** Runs another generator, as a further part of the current phase. Only allowed after `done`. */
  | { readonly kind: 'more'; readonly generator: Generator };

/** The host may respond to an effect synchronously, from within the step that requested it. */
export interface InterpreterEffects {
  /**
   * Starts an operation. If the process number is new, the host must open a client for it, and close the client of the
   * thread's previous process.
   */
  invoke(process: ProcessId, call: Call): void;
  /** Requests a tick at that instant. Replaces the previous request. */
  wakeAt(at: Instant): void;
  /** Called once per phase, when the phase has ended and no operation is in flight. */
  done(): void;
}

type RequestInput = Extract<InterpreterInput, { kind: 'sendRequest' }>;

const drawsPerThread = 5;

/** The node that a process contacts first for each operation. */
export const homeOf = (process: ProcessId, nodes: readonly NodeId[]): NodeId => nodes[process % nodes.length] as NodeId;

export class Interpreter {
  /** See `GeneratorContext`. */
  keyEpoch = 0;
  readonly #nodes: readonly NodeId[];
  #random: Random;
  readonly #mainRandom: Random;
  readonly #finalRandom: Random;
  readonly #threads: Thread[];
  /** The highest process number of each thread. */
  readonly #newest: number[];
  /** The free threads, in any order. `#freeIndex` holds each thread's index in this list, or -1 while it is busy. */
  readonly #free: Thread[];
  readonly #freeIndex: number[];
  /** The call in progress of each busy thread. */
  readonly #calls: (Call | null)[];
  readonly #serial: Serial<InterpreterInput, InterpreterEffects>;
  #generator: Generator;
  /** The main generator while another one runs. */
  #suspended: Generator | null = null;
  #final: Generator;
  #isFinal = false;
  #phase: 'running' | 'ending' | 'done' = 'running';
  #armed: Instant | null = null;
  #pausedUntil: Instant | null = null;

  constructor(plan: InterpreterPlan) {
    const { main, final, nodes, concurrency, random } = plan;
    invariant(nodes.length > 0 && concurrency > 0, () => `${nodes.length} nodes, concurrency ${concurrency}`);
    this.#nodes = nodes;
    this.#random = random;
    this.#mainRandom = random;
    this.#finalRandom = plan.finalRandom ?? random;
    this.#generator = main;
    this.#final = final;
    this.#threads = Array.from({ length: concurrency }, (_, index) => this.#thread(index, index));
    this.#newest = this.#threads.map((thread) => thread.index);
    this.#free = [...this.#threads];
    this.#freeIndex = this.#threads.map((thread) => thread.index);
    this.#calls = this.#threads.map(() => null);
    this.#serial = new Serial((now, input, effects) => {
      this.#handle(now, input, effects);
      this.#proceed(now, effects);
    });
  }

  /** Number of operations in flight. */
  get inFlight(): number {
    return this.#threads.length - this.#free.length;
  }

  step(now: Instant, input: InterpreterInput, effects: InterpreterEffects): void {
    this.#serial.step(now, input, effects);
  }

  /** Returns an unused process number of the same thread as `process`. */
  newProcess(process: ProcessId): ProcessId {
    const index = process % this.#threads.length;
    return processId((this.#newest[index] = (this.#newest[index] as number) + this.#threads.length));
  }

  #thread(index: number, process: number): Thread {
    return { index, process: processId(process), home: homeOf(processId(process), this.#nodes) };
  }

  #handle(now: Instant, input: InterpreterInput, effects: InterpreterEffects): void {
    switch (input.kind) {
      case 'tick':
        // A real timer may fire slightly early. Clear the deadline, so that #wakeAt requests a tick for it again.
        this.#armed = null;
        break;
      case 'completed':
        this.#complete(now, input.process, input.outcome);
        break;
      case 'pauseClients':
        this.#pausedUntil = input.until;
        break;
      case 'sendRequest':
        if (this.#phase === 'running') this.#sendRequest(now, input, effects);
        break;
      case 'stop':
        if (this.#phase === 'running') this.#phase = 'ending';
        break;
      case 'final':
        invariant(this.#phase === 'done' && !this.#isFinal, () => 'received final before done, or twice');
        this.#startPhase(this.#final);
        this.#isFinal = true;
        this.#random = this.#finalRandom;
        break;
      case 'resume':
        invariant(this.#phase === 'done', () => 'received resume before done');
        this.#startPhase(this.#suspended ?? this.#generator);
        this.#isFinal = false;
        this.#random = this.#mainRandom;
        this.#suspended = null;
        break;
      case 'more':
        invariant(this.#phase === 'done', () => 'received more before done');
        this.#startPhase(input.generator);
        break;
    }
  }

  #startPhase(generator: Generator): void {
    this.#suspended ??= this.#generator;
    this.#generator = generator;
    this.#phase = 'running';
    this.#armed = null;
  }

  #complete(at: Instant, process: ProcessId, outcome: Outcome): void {
    const index = process % this.#threads.length;
    const thread = this.#threads[index] as Thread;
    const call = this.#calls[index] ?? null;
    invariant(
      call !== null && thread.process === process,
      () => `process ${process} completed an operation that it did not invoke`,
    );
    const next = outcome.type === 'info' ? this.#thread(index, this.newProcess(process)) : thread;
    this.#threads[index] = next;
    this.#calls[index] = null;
    this.#freeIndex[index] = this.#free.length;
    this.#free.push(next);
    this.#notify({ kind: 'complete', at, thread: index, process, call, outcome });
  }

  #notify(event: GeneratorEvent): void {
    this.#generator = this.#generator.update?.(event) ?? this.#generator;
    if (!this.#isFinal) this.#final = this.#final.update?.(event) ?? this.#final;
  }

  #proceed(now: Instant, effects: InterpreterEffects): void {
    while (this.#phase === 'running' && this.#free.length > 0) {
      if (this.#pausedUntil !== null && now < this.#pausedUntil) return this.#wakeAt(now, this.#pausedUntil, effects);
      const context = { now, free: this.#free, threads: this.#threads, random: this.#random, keyEpoch: this.keyEpoch };
      const step = this.#generator.next(context);
      if (step.kind === 'done') {
        this.#phase = 'ending';
        break;
      }
      this.#generator = step.rest;
      if (step.kind === 'call') {
        this.#invoke(now, step.process, step.call, effects);
        continue;
      }
      if (step.until === 'event')
        invariant(this.inFlight > 0, () => 'a generator waits for an event, but no operation is in flight');
      else this.#wakeAt(now, step.until, effects);
      return;
    }
    if (this.#phase !== 'ending' || this.inFlight > 0) return;
    this.#phase = 'done';
    effects.done();
  }

  /**
   * Draws calls from the generator until `accepts` returns true for one, and invokes that call. If none is accepted,
   * invokes the last call drawn. Generators are immutable, so a discarded call has no effect. Threads are tried in a
   * fixed order, which favors clients that have been used before and so are ready immediately.
   */
  #sendRequest(now: Instant, { home, accepts, keyToRead }: RequestInput, effects: InterpreterEffects): void {
    let step: GeneratorStep | null = null;
    const local = this.#threads.filter((thread) => thread.home === home);
    const idle = (local.length > 0 ? local : this.#threads).filter(({ index }) => this.#freeIndex[index] !== -1);
    for (let draw = 0; draw < drawsPerThread * idle.length; draw++) {
      const free = idle.slice(Math.floor(draw / drawsPerThread)).slice(0, 1);
      const drawn = this.#generator.next({
        now,
        free,
        threads: this.#threads,
        random: this.#random,
        keyEpoch: this.keyEpoch,
        isUrgent: true,
        keyToRead,
      });
      if (drawn.kind !== 'call') continue;
      step = drawn;
      if (accepts(drawn.call)) break;
    }
    if (step === null) return;
    this.#generator = step.rest;
    this.#invoke(now, step.process, step.call, effects);
  }

  #invoke(at: Instant, process: ProcessId, call: Call, effects: InterpreterEffects): void {
    const index = process % this.#threads.length;
    const freeIndex = this.#freeIndex[index] ?? -1;
    invariant(freeIndex >= 0 && this.#free[freeIndex]?.process === process, () => `process ${process} is not free`);
    const last = this.#free.pop() as Thread;
    if (last.index !== index) {
      this.#free[freeIndex] = last;
      this.#freeIndex[last.index] = freeIndex;
    }
    this.#freeIndex[index] = -1;
    this.#calls[index] = call;
    this.#notify({ kind: 'invoke', at, thread: index, process, call });
    effects.invoke(process, call);
  }

  #wakeAt(now: Instant, until: Instant, effects: InterpreterEffects): void {
    invariant(until > now, () => `a generator waits until ${until}, which is not after ${now}`);
    if (this.#armed === until) return;
    this.#armed = until;
    effects.wakeAt(until);
  }
}
