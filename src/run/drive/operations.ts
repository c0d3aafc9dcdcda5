/**
 * The client side of a run. The interpreter passes calls to client processes, and every event is appended to the
 * journal before the generator sees it. A client that hangs must not hang the run, so an operation that outlasts its
 * timeout is completed here as `info`, with a finding.
 */
import { type Choices, chosenStream } from '../../core/choices.ts';
import { isUsageError, messageOf } from '../../core/errors.ts';
import { type NodeId, type ProcessId, noKey } from '../../core/ids.ts';
import type { Observation } from '../../core/observed/observations.ts';
import { seeded } from '../../core/random.ts';
import { Serial } from '../../core/serial.ts';
import { findRejection } from '../../core/store-commands.ts';
import { type Cancel, type Instant, inMilliseconds, since, type Now } from '../../core/time.ts';
import type { World, ClientConnection } from '../../environments/environment.ts';
import { rate } from '../../generators/combinators.ts';
import type { Generator } from '../../generators/generator.ts';
import { Interpreter, type InterpreterEffects, homeOf } from '../../generators/interpreter.ts';
import type { Call, ClientContext, ClientMachine, ClientEffects, ClientInput } from '../../protocol/client.ts';
import { setStepOwner } from '../../protocol/current-step.ts';
import { isReadOnly } from '../../protocol/key-value.ts';
import type { Outcome } from '../../protocol/outcomes.ts';
import { splitCall, splitOutcome } from '../../protocol/scans.ts';
import { clientId } from '../../protocol/wire.ts';
import { finalReadsBound, statedConvergence } from '../plan/convergence-wait.ts';
import { type Test, isFaulty, simulationSeed, systemOptionsOf, workloadPlanOf } from '../plan/plan.ts';
import type { JournalEntry } from '../history/journal.ts';
import { Repeats } from './repeats.ts';
import { loadOf } from '../plan/load.ts';
import { type WorkloadPlan } from '../../generators/workload.ts';

export interface OperationsOptions {
  readonly interpreter: Interpreter;
  readonly world: World;
  readonly choices?: Choices | undefined;
  readonly client: (context: ClientContext) => ClientMachine;
  /** The part of the context that all clients share. */
  readonly shared: Omit<ClientContext, 'process' | 'home'>;
  /** Returns the timeouts of a call. Default: those in `shared`. */
  readonly timeouts?: ((call: Call, now: Instant) => CallTimeouts) | undefined;
  /** A client counts as hung once its operation has been overdue for more than this many calls of `sweep`. */
  readonly maxLateSweeps: number;
  readonly append: (entry: JournalEntry) => void;
  /** Called before a client receives a call. */
  readonly called?: ((process: ProcessId, call: Call) => void) | undefined;
  readonly finding: (text: string) => void;
  readonly observe?: ((observation: Observation) => void) | undefined;
  /** Called whenever an operation completes. */
  readonly ended: (ended: EndedOperation & { readonly process: ProcessId }) => void;
}

export type CallTimeouts = Pick<ClientContext, 'attemptTimeout' | 'operationTimeout'>;

export interface EndedOperation {
  readonly home: NodeId;
  readonly call: Call;
  readonly invokedAt: Instant;
  readonly outcome: Outcome;
  /** The node that responded, if any. */
  readonly node?: NodeId | undefined;
}

interface OpenOperation {
  readonly call: Call;
  readonly invokedAt: Instant;
  readonly timeouts: CallTimeouts;
  /** The number of sweeps since the operation timed out. */
  late: number;
  /**
   * The outcome that the history already holds for this operation. Set if the client keeps repeating the call after it
   * was acknowledged.
   */
  acknowledgment?: Outcome;
}

/**
 * The number of sweeps after which an overdue client counts as hung; ten take one second. The limit is in sweeps, not
 * in elapsed time, because a stall of the harness also delays the client's own timer.
 */
const maxLateSweeps = 10;

/**
 * Creates the clients and the generator of a test, for a cluster with these nodes. `main` replaces the workload's main
 * generator.
 */
export function createOperations(
  test: Test,
  nodes: readonly NodeId[],
  hooks: Pick<
    OperationsOptions,
    'world' | 'choices' | 'append' | 'called' | 'finding' | 'observe' | 'ended' | 'timeouts'
  > &
    Pick<ClientContext, 'clockLead' | 'showDifference'> &
    Pick<WorkloadPlan, 'hasFailed' | 'onSuspicion'>,
  main?: Generator,
): Operations {
  const { plan, system, workload } = test;
  const random = seeded(simulationSeed(plan));
  const workloadPlan = {
    ...workloadPlanOf(plan),
    convergesWithin: finalReadsBound(test),
    statedConvergence: statedConvergence(test),
    hasFailed: hooks.hasFailed,
    onSuspicion: hooks.onSuspicion,
    hasFaults: isFaulty(test),
  };
  const workloadRandom = random.fork('workload');
  const interpreter = new Interpreter({
    main: main ?? rate(loadOf(test).rate(plan), workload.generator(workloadPlan)),
    final: workload.final(workloadPlan),
    nodes,
    concurrency: plan.concurrency,
    random: workloadRandom,
    finalRandom: chosenStream(hooks.choices, 'final reads', workloadRandom),
  });
  return new Operations({
    ...hooks,
    interpreter,
    client: (context) => system.client(context),
    shared: {
      nodes,
      random: random.fork('clients'),
      options: systemOptionsOf(plan),
      attemptTimeout: plan.attemptTimeout,
      operationTimeout: plan.operationTimeout,
      clockLead: hooks.clockLead,
      showDifference: hooks.showDifference,
    },
    maxLateSweeps,
  });
}

const historyKey = (key: string): string | null => (key === noKey ? null : key);

export class Operations {
  readonly #options: OperationsOptions;
  readonly #open = new Map<ProcessId, OpenOperation>();
  readonly #clients = new Map<ProcessId, ClientProcess>();
  /**
   * For each client's process, the processes under which the history records the reads of its scans, because a process
   * has only one operation in flight. The first is the process itself.
   */
  readonly #recordedAs = new Map<ProcessId, ProcessId[]>();
  readonly #effects: InterpreterEffects;
  readonly counts: { ok: number; fail: number; info: number; rejected?: number } = { ok: 0, fail: 0, info: 0 };
  readonly #repeats: Repeats;
  readonly #keys = new Set<string>();
  #cancelWake: Cancel = () => {};
  /** The callback for the end of the current generator. Null once that has ended, and no operation is in flight. */
  #done: (() => void) | null = () => {};

  constructor(options: OperationsOptions) {
    this.#options = options;
    this.#repeats = new Repeats(options.world);
    this.#effects = {
      invoke: (process, call) => this.#invoke(process, call),
      wakeAt: (at) => this.#wakeAt(at),
      done: () => {
        const done = this.#done;
        this.#done = null;
        this.#cancelWake();
        done?.();
      },
    };
  }

  /** Every key that an operation has used so far. */
  get keys(): readonly string[] {
    return [...this.#keys];
  }

  /** Starts the main phase. Calls `done` after `stop`, once no operation is in flight. */
  start(done: () => void): void {
    this.#done = done;
    this.poll();
  }

  /** The oldest call that is in flight. */
  get openCall(): Call | undefined {
    return this.#open.values().next().value?.call;
  }

  /** Calls `done` once the current generator has ended and no operation is in flight. Replaces the earlier callback. */
  whenIdle(done: () => void): void {
    if (this.#done === null) done();
    else this.#done = done;
  }

  /** Asks the generator for calls. */
  poll(): void {
    this.#step('tick');
  }

  /** Stops invoking operations in the current phase. */
  stop(): void {
    this.#step('stop');
  }

  /** Invokes no operation before `until`. Overrides any earlier pause. */
  pauseClients(until: Instant): void {
    this.#options.interpreter.step(this.#options.world.now(), { kind: 'pauseClients', until }, this.#effects);
  }

  /** Asks the workload to continue on new keys. */
  replaceKeys(): void {
    this.#options.interpreter.keyEpoch++;
  }

  /** Makes a client whose home node is `home` issue a write or a read now. See `ScheduleEffects`. */
  sendRequest(home: NodeId, purpose: 'write' | 'read', key?: string): void {
    this.sendCall(home, (call) => isReadOnly(call) === (purpose === 'read') && (key === undefined || key === call.key));
  }

  /**
   * Makes a client whose home node is `home` issue a call now, if possible one that `accepts` approves. A workload that
   * supports it reads `keyToRead`, even if it has retired that key.
   */
  sendCall(home: NodeId, accepts: (call: Call) => boolean, keyToRead?: string): void {
    const input = { kind: 'sendRequest', home, accepts, ...(keyToRead !== undefined && { keyToRead }) } as const;
    this.#options.interpreter.step(this.#options.world.now(), input, this.#effects);
  }

  /** Starts the final phase. */
  final(done: () => void): void {
    this.#done = done;
    this.#repeats.settleAll();
    this.#step('final');
  }

  /** Continues the workload of the main phase after a recovery. Calls `done` after `stop`, as `start` does. */
  resume(done: () => void): void {
    this.#done = done;
    this.#step('resume');
  }

  /** Runs another generator, after `final` or `resume` has called its `done`. */
  runGenerator(generator: Generator, done: () => void): void {
    this.#done = done;
    this.#options.interpreter.step(this.#options.world.now(), { kind: 'more', generator }, this.#effects);
  }

  /** Completes the operations of hung clients as `info`. Must be called periodically. */
  timeOutHungCalls(): void {
    const now = this.#options.world.now();
    const late = [...this.#open].filter(
      ([, open]) => open.acknowledgment === undefined && since(open.invokedAt, now) > open.timeouts.operationTimeout,
    );
    for (const [process, open] of late) {
      if (++open.late <= this.#options.maxLateSweeps) continue;
      const text = `The client of process ${process} did not complete its ${open.call.f} within the ${inMilliseconds(open.timeouts.operationTimeout)} ms timeout.`;
      this.#options.finding(text);
      this.#complete(process, { type: 'info', error: { code: null, text } }, undefined);
    }
  }

  close(): void {
    this.#cancelWake();
    this.#repeats.settleAll();
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
  }

  #step(kind: 'tick' | 'stop' | 'final' | 'resume'): void {
    this.#options.interpreter.step(this.#options.world.now(), { kind }, this.#effects);
  }

  #wakeAt(at: Instant): void {
    this.#cancelWake();
    this.#cancelWake = this.#options.world.after(since(this.#options.world.now(), at), () => this.#step('tick'));
  }

  #invoke(process: ProcessId, call: Call): void {
    const now = this.#options.world.now();
    this.#open.set(process, {
      call,
      invokedAt: now,
      timeouts: this.#options.timeouts?.(call, now) ?? this.#options.shared,
      late: 0,
    });
    this.#options.called?.(process, call);
    for (const [index, { f, key, value }] of splitCall(call).entries()) {
      if (key !== noKey) this.#keys.add(key);
      const own = this.#processOf(process, index);
      this.#options.append({ time: now, process: own, type: 'invoke', f, key: historyKey(key), value });
    }
    let client = this.#clients.get(process);
    if (client === undefined) this.#clients.set(process, (client = this.#connect(process)));
    client.invoke(call);
  }

  #processOf(process: ProcessId, index: number): ProcessId {
    if (index === 0) return process;
    const all = this.#recordedAs.get(process) ?? [process];
    this.#recordedAs.set(process, all);
    return (all[index] ??= this.#options.interpreter.newProcess(process));
  }

  #connect(process: ProcessId): ClientProcess {
    const { shared, client, world, choices, finding } = this.#options;
    const random = chosenStream(choices, clientId(process), shared.random.fork(String(process)));
    const timeouts = (): CallTimeouts => this.#open.get(process)?.timeouts ?? shared;
    const machine = client({
      ...shared,
      process,
      home: homeOf(process, shared.nodes),
      random,
      get attemptTimeout() {
        return timeouts().attemptTimeout;
      },
      get operationTimeout() {
        return timeouts().operationTimeout;
      },
    });
    return new ClientProcess(process, machine, world, {
      completed: (outcome, node) => this.#complete(process, outcome, node),
      misbehaved: (text) => finding(`Process ${process}: ${text}`),
      repeats: this.#followRepeats(process),
    });
  }

  #followRepeats(process: ProcessId): NonNullable<ClientEffects['repeats']> {
    const { interpreter, world, append, observe } = this.#options;
    const current = (): OpenOperation => this.#open.get(process) as OpenOperation;
    return {
      sent: (when, node, within) => {
        const { f, key, value } = current().call;
        observe?.({ kind: 'repeated-call', process, f, key, node, when });
        this.#repeats.watch(current(), within, () => {
          const event = { time: world.now(), process: interpreter.newProcess(process), f, key: historyKey(key), value };
          append({ ...event, type: 'invoke' });
          append({ ...event, type: 'info', error: { code: null, text: 'an attempt may outlast the time of its id' } });
        });
      },
      ended: (attempt) => observe?.({ kind: 'ended-attempt', process, ...attempt }),
      acknowledge: (outcome, node) => this.#recordAll(process, current(), (current().acknowledgment = outcome), node),
      settle: () => this.#repeats.settle(current()),
    };
  }

  #complete(process: ProcessId, given: Outcome, node: string | undefined): void {
    const open = this.#open.get(process);
    if (open === undefined) return;
    this.#open.delete(process);
    const now = this.#options.world.now();
    const { acknowledgment: outcome = given } = open;
    if (open.acknowledgment === undefined) this.#recordAll(process, open, outcome, node, now);
    if (outcome.type === 'info') {
      this.#clients.get(process)?.close();
      this.#clients.delete(process);
    }
    this.#options.interpreter.step(now, { kind: 'completed', process, outcome }, this.#effects);
  }

  #recordAll(
    process: ProcessId,
    open: OpenOperation,
    outcome: Outcome,
    node: string | undefined,
    now = this.#options.world.now(),
  ): void {
    const home = homeOf(process, this.#options.shared.nodes);
    for (const [index, call] of splitCall(open.call).entries())
      this.#record(now, {
        process: this.#processOf(process, index),
        home,
        call,
        invokedAt: open.invokedAt,
        outcome: splitOutcome(open.call, outcome, index),
        node: node as NodeId | undefined,
      });
  }

  #record(time: Instant, ended: EndedOperation & { readonly process: ProcessId }): void {
    const { process, call, outcome, node } = ended;
    const { f, key, value } = call;
    this.counts[outcome.type]++;
    if (outcome.type === 'ok' && findRejection({ f, output: outcome.value }) !== undefined)
      this.counts.rejected = (this.counts.rejected ?? 0) + 1;
    const entry: JournalEntry =
      outcome.type === 'ok'
        ? { time, process, type: 'ok', f, key: historyKey(key), value: outcome.value }
        : { time, process, type: outcome.type, f, key: historyKey(key), value, error: outcome.error };
    this.#options.append(node === undefined ? entry : Object.assign(entry, { node }));
    this.#options.ended(ended);
  }
}

export interface ProcessListener extends Pick<ClientEffects, 'repeats'> {
  completed(outcome: Outcome, node: string | undefined): void;
  /** Reports a bug in the client: its state machine threw, or completed an operation that was not in progress. */
  misbehaved(text: string): void;
}

/** Hosts the state machine of one client process, with its connections to the nodes and its timers. */
export class ClientProcess {
  readonly #machine: ClientMachine;
  readonly #world: World;
  readonly #listener: ProcessListener;
  readonly #connection: ClientConnection;
  readonly #timers = new Map<string, Cancel>();
  readonly #serial: Serial<ClientInput, ClientEffects>;
  readonly #effects: ClientEffects;
  #busy = false;
  #closed = false;

  constructor(process: ProcessId, machine: ClientMachine, world: World, listener: ProcessListener) {
    this.#machine = machine;
    this.#world = world;
    this.#listener = listener;
    this.#serial = new Serial((now, input, effects) => this.#handle(now, input, effects));
    this.#connection = world.connect(clientId(process), {
      reply: (attempt, body) => this.#step({ kind: 'reply', attempt, body }),
      undeliverable: (attempt, when, why) => this.#step({ kind: 'undeliverable', attempt, when, why }),
    });
    this.#effects = {
      ...(listener.repeats && { repeats: listener.repeats }),
      request: (attempt, node, body) => this.#connection.request(attempt, node, body),
      complete: (outcome, node) => this.#complete(outcome, node),
      setTimer: (timer, after) => {
        this.#timers.get(timer)?.();
        this.#timers.set(
          timer,
          world.after(after, () => this.#step({ kind: 'timer', timer }), true),
        );
      },
      clearTimer: (timer) => {
        this.#timers.get(timer)?.();
        this.#timers.delete(timer);
      },
    };
  }

  invoke(call: Call): void {
    this.#busy = true;
    this.#step({ kind: 'invoke', call });
  }

  /** Cancels the timers and disconnects. The listener is not called after this. */
  close(): void {
    this.#closed = true;
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
    this.#connection.close();
  }

  #step(input: ClientInput): void {
    if (!this.#closed) this.#serial.step(this.#world.now(), input, this.#effects);
  }

  #handle(at: Instant, input: ClientInput, effects: ClientEffects): void {
    if (this.#closed) return;
    const now: Now = { wall: at, monotonic: at };
    const previous = setStepOwner('a client');
    try {
      this.#machine.step(now, input, effects);
    } catch (error) {
      // Do not blame the client for a UsageError. It comes from the workload's generator, which runs when an operation
      // completes, and reports a mistake in the store's definition.
      if (isUsageError(error)) throw error;
      this.#listener.misbehaved(
        `The client threw an exception while handling the ${input.kind} event: ${messageOf(error)}`,
      );
      this.#complete({ type: 'info', error: { code: null, text: 'The client threw an exception.' } }, undefined);
    } finally {
      setStepOwner(previous);
    }
  }

  #complete(outcome: Outcome, node: string | undefined): void {
    if (this.#closed) return;
    if (!this.#busy) return this.#listener.misbehaved('The client completed an operation that was not in progress.');
    this.#busy = false;
    const previous = setStepOwner(null);
    this.#listener.completed(outcome, node);
    setStepOwner(previous);
  }
}
