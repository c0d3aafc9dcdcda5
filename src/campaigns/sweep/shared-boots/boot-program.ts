/**
 * Drives one boot: a run of the system in which a network sweep tests many faults (cases) in a row. It makes one call
 * at a time, leaves the system idle, and resets all connections (see `Moment`). When the system sends a message that a
 * pending case targets, the program injects that case's fault, and waits for recovery before it goes on to the next
 * case. The sweep's first run takes the same steps without cases, to discover the kinds of message.
 */
import { operationsIn } from 'knossos-ts';
import { testClients } from '../../../core/observed/messages.ts';
import { type Duration, milliseconds, nanoseconds, seconds } from '../../../core/time.ts';
import type { SentMessage } from '../../../environments/environment.ts';
import type { RunControls } from '../../../run/drive/director.ts';
import { claimedProperty } from '../../../run/judge/models/model-reports.ts';
import { pause } from '../../cases/baseline.ts';
import { CaseFaults } from './case-faults.ts';
import type { Moment, BootCase, Occurrence } from '../network/boot-cases.ts';
import { type Steps, until } from './pacing.ts';
import { type SentCall, SerialClients, type NextCall } from './serial-clients.ts';
import { type Work, hasOutgrownBoot } from './work.ts';

export interface BootPlan {
  readonly cases: readonly BootCase[];
  /**
   * After this many cycles without a case to run, the program stops calling the client functions in a loop. A cycle calls
   * each function once, for example a read and a write. Null in the sweep's first run, which has no cases.
   */
  readonly cycles: number | null;
  /** Whether the sweep's first run resets all connections once, to discover the messages sent while reconnecting. */
  readonly listsReconnect?: boolean;
  /** How long the system is left idle, so that its timers fire. */
  readonly idle: Duration;
  readonly hold: Duration;
  /**
   * The estimated cost of a restart. If set, the run stops once it has so much data to check after each case that
   * restarting the system is cheaper.
   */
  readonly work?: Work | undefined;
  /** Returns whether to end the run early. It is called between cases, but not before the first case has finished. */
  readonly shouldStop?: (() => boolean) | undefined;
  readonly onCase?: ((one: BootCase) => void) | undefined;
}

/** A case that has run. It covers the period from the end of the previous case to the end of its own checks. */
export interface CaseRecord {
  readonly case: BootCase;
  /** The situation, such as `idle`, in which the targeted message was sent. Empty if the case targets no message. */
  readonly moments: readonly Moment[];
  /** The case's events are `history.slice(from, to)`. */
  readonly from: number;
  readonly to: number;
  /** The range of indexes in the run's faults that were injected during this case. The case's own fault is the last. */
  readonly faults: readonly [from: number, to: number];
  /** The index in the history after which the reads that checked the case start. */
  readonly checkedFrom: number;
  /** Whether the system served again after the case, and finished its work within the workload's deadline. */
  readonly hasSettled: boolean;
}

const times = {
  /** The pause after a call, in which its background work starts. */
  gap: milliseconds(100),
  /** The pause after a fault at a message such as `COMMIT`, which lets retries in the background take effect. */
  aftermath: seconds(2),
  /**
   * While a message is delayed, the other clients make calls only in this last part of the delay. Earlier calls are not
   * needed, because leases expire even while the clients are idle.
   */
  endOfHold: seconds(3),
  /** How long the services get to reconnect after a reset of all connections. */
  reconnect: seconds(3),
  /** How long the system may take to serve again after a case. */
  recovery: seconds(60),
};

/**
 * Decides when the sweep's first run stops. That run calls the client functions in a loop, to discover the kinds of message
 * that the system sends. It stops when it has seen no new kind for `cycles` iterations and for `messages` messages. It also
 * stops after `maxCalls` calls.
 *
 * The limits are counts and not times, so they do not depend on the machine's speed.
 */
const listing = { cycles: 3, messages: 600, maxCalls: 150 };

/** The number of cycles through the client functions that use the same key. Only the first finds the key empty. */
const cyclesPerKey = 3;

/** The number of calls in a case that repeats calls. Whether concurrent attempts collide depends on their timing. */
const repeatedCalls = 4;

export class BootProgram {
  readonly clients: SerialClients;
  readonly faults: CaseFaults;
  readonly records: CaseRecord[] = [];
  /** The messages that the services have sent. Collected only in the sweep's first run. */
  readonly occurrences: Occurrence[] = [];
  /** How many times the program has called every client function. Each case resets this count to 0. */
  cycles = 0;
  /** The simulation steps spent calling the client functions, either to discover messages or to reach a fault's target. */
  steps = 0;
  /** Whether the program has left its pending cases to a new boot, because its checks have become too expensive. */
  isOutgrown = false;
  readonly #controls: RunControls;
  readonly #plan: BootPlan;
  readonly #pending: Set<BootCase>;
  /**
   * How long the system may take to finish background work, such as queued jobs. Undefined if the workload has no such
   * work. A workload with a deadline has no keys.
   */
  readonly #deadline: Duration | undefined;
  /** How many simulation steps each successful round of the final reads took. The cost grows as the cases add data. */
  readonly #checks: number[] = [];
  /** The situation that the program is creating, such as `idle`. Null while it completes and checks a case. */
  #moment: Moment | null = null;
  #cyclesOnKey = 0;
  #isWarm = false;
  #lastCall: SentCall | null = null;
  /** The case that has had its fault, but has no record yet. */
  #current: BootCase | null = null;
  #isStopped = false;

  constructor(controls: RunControls, plan: BootPlan) {
    const { workload, plan: run } = controls.test;
    this.#controls = controls;
    this.#plan = plan;
    this.#pending = new Set(plan.cases);
    this.#deadline = workload.finalWait?.(run.workloadOptions);
    this.clients = new SerialClients(controls);
    this.faults = new CaseFaults(controls);
  }

  observe(message: SentMessage): void {
    const moment = this.#moment;
    if (this.#plan.cycles !== null) this.faults.observe(message);
    else if (moment !== null && message.link !== null)
      for (const site of message.sites) if (site.from !== testClients) this.occurrences.push({ site, moment, message });
  }

  *run(): Steps {
    yield* this.#plan.cycles === null ? this.#list() : this.#runCases(this.#plan.cycles);
    // Call each function once more if that has not happened since the last fault. The verdict would be inconclusive if
    // no call had succeeded without a fault, or if no job had ever run.
    //
    // Skip these calls if the system did not recover from the last fault, because they could hide the damage, for
    // example by waking a stuck worker. The exception is `needsJob`: the fault hit the very first calls, so no job may
    // have run yet.
    const last = this.records.at(-1);
    const needsJob = last?.moments[0] === 'first' && this.#controls.test.workload.sharesState !== true;
    const hasClosed = this.cycles > 0;
    if (!this.#isStopped && !hasClosed && (last?.hasSettled !== false || needsJob)) yield* this.#cycle();
  }

  /** Must be called when the run has ended. A case can end it early, for example by making a service spin. */
  close(): void {
    const one = this.#current ?? this.faults.fired;
    if (one !== null) this.#record(one, one.moments, { hasSettled: false, checkedFrom: Infinity });
  }

  *#list(): Steps {
    const known = new Set<string>();
    let lastNew = { cycles: 0, messages: 0 };
    const isComplete = (): boolean =>
      this.cycles - lastNew.cycles >= listing.cycles && this.occurrences.length - lastNew.messages >= listing.messages;
    while (!isComplete() && this.cycles * this.clients.functions.length < listing.maxCalls) {
      const size = known.size;
      const from = this.occurrences.length;
      yield* this.#attemptCycle();
      for (const { site } of this.occurrences.slice(from)) known.add(site.id);
      if (known.size > size) lastNew = { cycles: this.cycles, messages: this.occurrences.length };
    }
    yield* this.#attempt('idle', [], this.#idle());
    if (this.#plan.listsReconnect === true) yield* this.#attempt('reconnect', [], this.#reconnect());
  }

  *#runCases(cycles: number): Steps {
    // Some messages are sent only on first use. If the workload has no keys, there is no new key to trigger them again,
    // so look for them only until each node has had its first call.
    const firstCycles = this.#deadline === undefined ? cycles : this.clients.servers.length;
    const wants = (moment: Moment, limit: number): boolean => this.#select(moment).length > 0 && this.cycles < limit;
    while (wants('steady', cycles) || wants('first', firstCycles)) yield* this.#attemptCycle();
    // Keep the `steady` cases armed while idle, because a slow worker may handle a call only after the clients stop.
    yield* this.#repeat(['idle', 'steady'], () => this.#idle());
    yield* this.#repeat(['reconnect'], () => this.#reconnect());
    for (const one of this.#pending)
      if (one.moments.length === 0 && !this.#isStopped) yield* this.#runWithoutMessage(one);
  }

  /** Repeats the steps until they trigger no further fault. Only the cases of the `wanted` situations are armed. */
  *#repeat(wanted: readonly [Moment, ...Moment[]], steps: () => Steps): Steps {
    while (this.#select(...wanted).length > 0) {
      if (!this.#isWarm) yield* this.#cycle();
      if (!(yield* this.#attempt(wanted[0], this.#select(...wanted), steps()))) return;
    }
  }

  #select(...wanted: readonly Moment[]): readonly BootCase[] {
    return this.#isStopped
      ? []
      : [...this.#pending].filter(({ moments }) => wanted.some((one) => moments.includes(one)));
  }

  /**
   * Calls each client function once. If the system sends a message that a pending case targets, this injects the case's
   * fault.
   *
   * The first calls on a new key are reserved for the cases that need a new key, as long as any are pending. A fault on a
   * durable write, such as a `COMMIT`, waits for later calls, because the key then has data, which may also be cached.
   */
  *#attemptCycle(): Steps {
    if (this.#cyclesOnKey >= cyclesPerKey) this.#replaceKeys();
    const first = this.#select('first');
    const steady = this.#select('steady');
    const onNewKey = first.length > 0 || !this.#isWarm ? first : steady.filter(({ isDurable }) => !isDurable);
    const isFirst = this.#cyclesOnKey === 0;
    const cases = isFirst ? onNewKey : [...first, ...steady];
    if (yield* this.#attempt(isFirst ? 'first' : 'steady', cases, this.#cycle())) return;
    // The invariants are checked after each case, and those reads may fill caches. Check them here too, so that the
    // first case starts from the same state as the later ones.
    if (isFirst && this.#controls.test.workload.sharesState === true) yield* this.#awaitWork(0, nanoseconds(0));
    this.cycles++;
    this.#cyclesOnKey++;
  }

  #replaceKeys(): void {
    if (this.#deadline !== undefined) return;
    this.clients.replaceKeys();
    this.#cyclesOnKey = 0;
  }

  /** Performs the steps until one of the cases gets its fault, and then completes that case. Returns whether one did. */
  *#attempt(moment: Moment, cases: readonly BootCase[], steps: Steps<unknown>): Steps<boolean> {
    const { faults } = this;
    this.#moment = moment;
    faults.armed = cases;
    const start = this.#controls.countSteps();
    for (const time of steps) {
      yield* until(() => faults.fired !== null, time);
      if (faults.fired !== null) break;
    }
    if (moment === 'first' || moment === 'steady') this.steps += this.#controls.countSteps() - start;
    const one = faults.fired;
    this.#moment = null;
    faults.armed = [];
    faults.fired = null;
    this.#current = one;
    if (one === null) {
      // Check here too whether to stop, because reaching the next targeted message may take long. The finished cases
      // need only the final reads to get their results.
      this.#isStopped ||= this.records.length > 0 && this.#plan.shouldStop?.() === true;
      return false;
    }
    yield* one.problem.effect === 'hold' ? this.#hold() : [pause];
    yield* this.#heal();
    yield* this.#complete(one, one.moments.includes(moment) ? [moment] : one.moments);
    return true;
  }

  /** Calls each function once. Returns whether the system served a call. */
  *#cycle(functions: readonly string[] = this.clients.functions): Steps<boolean> {
    let isServed = false;
    for (const f of functions) isServed = (yield* this.#call({ f })) || isServed;
    this.#isWarm = true;
    return isServed;
  }

  *#call(request: NextCall): Steps<boolean> {
    const sent = this.clients.call(request);
    if (sent === null) return false;
    this.#lastCall = sent;
    yield* until(() => sent.outcome !== null, Infinity);
    yield times.gap;
    return sent.outcome?.type === 'ok';
  }

  *#idle(): Steps {
    yield* this.#cycle();
    yield this.#plan.idle;
  }

  *#reconnect(): Steps {
    const { armed } = this.faults;
    this.faults.armed = [];
    yield* this.#resetAllConnections(armed);
    // With several replicas, each has its own connections to open.
    for (let turn = 0; turn <= this.clients.servers.length; turn++) yield* this.#cycle();
    yield times.reconnect;
  }

  /** Resets all connections, and arms the cases in `armed` right afterward, because a service may reconnect at once. */
  *#resetAllConnections(armed: readonly BootCase[] = []): Steps {
    this.faults.resetAllConnections();
    this.faults.heal();
    this.faults.armed = armed;
    yield times.gap;
  }

  /**
   * Waits while a message is delayed. Near the end of the delay, when any shorter lease has expired, other clients make
   * calls on the same key, to compete with the delayed call.
   */
  *#hold(): Steps {
    const { hold } = this.#plan;
    const end = Math.min(times.endOfHold, hold / 2);
    yield nanoseconds(hold - end);
    const held = this.#lastCall?.call;
    const again = held === undefined ? [] : [{ f: held.f, value: held.value }];
    const requests = [...again, ...this.clients.functions.flatMap((f) => (f === held?.f ? [] : { f }))];
    for (const request of requests) {
      this.clients.call(request);
      yield nanoseconds(Math.floor(end / requests.length));
    }
  }

  *#heal(): Steps {
    this.faults.heal();
    yield* until(() => this.#controls.injector.active.length === 0 && this.clients.isIdle, Infinity);
  }

  *#runWithoutMessage(one: BootCase): Steps {
    const { repeats } = one;
    this.#current = one;
    yield* this.#cycle();
    if (repeats === undefined) yield* this.#resetAllConnections();
    else for (let count = 0; count < repeatedCalls; count++) yield* this.#call({ f: repeats.f, repeat: repeats.when });
    if (repeats === undefined) yield* this.#cycle();
    yield* this.#complete(one, []);
  }

  /** Lets the system recover from a case, and records the case. Stops the boot if later cases could not be trusted. */
  *#complete(one: BootCase, moments: readonly Moment[]): Steps {
    const { journal, test } = this.#controls;
    const from = this.records.at(-1)?.to ?? 0;
    yield one.isDurable ? times.aftermath : times.gap;
    const check = this.#deadline === undefined ? this.#awaitService(one) : this.#awaitWork(from, this.#deadline);
    const { hasSettled, checkedFrom } = yield* check;
    let isUsable = hasSettled;
    // This case has left a job unfinished. Test with one more job, without a fault, whether the system still works, and
    // go on to the other cases if so. Skip that test after a fault in the first calls: other cases may target messages
    // that are sent only on first use, and the extra job would use those up.
    if (!hasSettled && this.#deadline !== undefined && test.workload.sharesState !== true && this.#pending.size > 1) {
      const next = journal.events.length;
      isUsable =
        moments[0] === 'first' || ((yield* this.#cycle()) && (yield* this.#awaitWork(next, this.#deadline)).hasSettled);
    }
    this.#record(one, moments, { hasSettled, checkedFrom });
    this.#plan.onCase?.(one);
    const { work } = this.#plan;
    this.isOutgrown = work !== undefined && hasOutgrownBoot(this.#checks, this.#pending.size, work);
    this.#isStopped = this.#pending.size > 0 && (!isUsable || this.isOutgrown || this.#plan.shouldStop?.() === true);
    this.cycles = 0;
    this.#replaceKeys();
  }

  #record(one: BootCase, moments: readonly Moment[], check: Check): void {
    const last = this.records.at(-1);
    const from = last?.to ?? 0;
    const to = this.#controls.journal.events.length;
    this.records.push({ case: one, moments, from, to, faults: [last?.faults[1] ?? 0, this.faults.count], ...check });
    this.#pending.delete(one);
    this.#current = null;
  }

  /**
   * Reads the case's key until the system serves again. If the fault hit a message that changes durable data, such as
   * `COMMIT`, it then calls every function once more, so that the key is also written again.
   */
  *#awaitService({ isDurable }: BootCase): Steps<Check> {
    const { functions } = this.clients;
    const reads = functions.filter((f) => this.clients.onlyReads(f));
    const checkedFrom = this.#controls.journal.events.length - 1;
    const hasSettled = yield* this.#retry(times.recovery, () => this.#cycle(reads.length > 0 ? reads : functions));
    if (hasSettled && isDurable) yield* this.#cycle();
    return { hasSettled, checkedFrom };
  }

  /**
   * Repeats the workload's final reads until they show that all work, such as submitted jobs, is done. `from` is the
   * index in the history of the first call that counts. The check cannot wait until the end of the run, because a later
   * fault could hide a loss, for example by restarting a worker that hangs.
   */
  *#awaitWork(from: number, deadline: Duration): Steps<Check> {
    const { journal, test, countSteps } = this.#controls;
    const { clients } = this;
    const checks = this.#checks;
    const reads = clients.listFinalReads();
    let checkedFrom = 0;
    function* isDone(): Steps<boolean> {
      checkedFrom = journal.events.length - 1;
      const start = countSteps();
      for (const node of clients.servers)
        for (const read of reads) {
          const sent = clients.callAt(node, read);
          yield* until(() => sent?.outcome !== null, Infinity);
          if (sent?.outcome?.type !== 'ok') return false;
        }
      checks.push(countSteps() - start);
      const since = test.workload.sharesState === true ? 0 : from;
      const operations = operationsIn(journal.events).filter(({ called }) => called >= since);
      const { valid } = claimedProperty(test)?.check(operations, checkedFrom) ?? {};
      const isOwed = operations.some(({ f, type }) => type === 'ok' && test.workload.updates?.includes(f) === true);
      return valid === true || (valid !== false && !isOwed);
    }
    return { hasSettled: yield* this.#retry(deadline, isDone), checkedFrom };
  }

  /** Repeats the steps with growing pauses until they return true, or for `limit`. */
  *#retry(limit: Duration, steps: () => Steps<boolean>): Steps<boolean> {
    const { world } = this.#controls;
    const end = world.now() + limit;
    for (let wait: number = pause; !(yield* steps()); wait *= 2) {
      if (world.now() >= end) return false;
      yield nanoseconds(Math.min(wait, end - world.now()));
    }
    return true;
  }
}

type Check = Pick<CaseRecord, 'hasSettled' | 'checkedFrom'>;
