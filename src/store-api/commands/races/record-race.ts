/**
 * Handles one request of the workload `races`. It runs the race repeatedly, and runs the same commands serially in as
 * many orders as it takes to find one with the same result. A result that no order gives is _unexplained_.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { seeded } from '../../../core/random.ts';
import { explain, hasOrders, identifySerial, restsOnData } from '../../../core/races/explain.ts';
import { type Mismatch, compareSerialRuns, findError, listAllOrders } from '../../../core/races/orders.ts';
import { formatReply, formatValue, nameChange } from '../../../core/races/result-text.ts';
import {
  type RaceCommand,
  type RaceModel,
  type RaceRecord,
  type RaceRun,
  type Serial,
  type SerialRun,
  confirmation,
  listOwners,
  maxOvertimeSeconds,
  maxRaceSeconds,
  minDataTimeoutMs,
  planWatches,
} from '../../../core/race.ts';
import { DataVariation, type RaceRunner, Variation } from './race-runner.ts';

type Runner = Pick<
  RaceRunner<unknown, unknown>,
  'runAtOnce' | 'runSerially' | 'requireLasting' | 'watch' | 'isScheduled' | 'disconnect'
>;

/**
 * The connections are reopened after this many repetitions of a race, so that the server may move them to other threads.
 */
const runsPerConnection = 20;

/** The number of repetitions for a race whose sessions commute, such as two increments. */
const runsIfOrderless = 3;

class OutOfTime extends Error {}

/** Thrown if the data has changed after it had seemed settled. All results so far may have been read too early. */
class LateData extends Error {
  readonly lateMs: number;

  constructor(lateMs: number) {
    super();
    this.lateMs = lateMs;
  }
}

/**
 * What one run of the race has shown:
 * - `refusal`: a refusal or an error that only the race gives.
 * - `replies`: replies that no serial order gives.
 * - `data`: replies that some serial order gives, but data that none does.
 */
type Finding = 'nothing' | 'refusal' | 'replies' | 'data';

/** A message shows this many characters of a value. */
const maxValueLength = 100;

/** Names what differs between two runs of the same order, and quotes both values. */
function describeVariation(mismatch: Mismatch, runs: readonly SerialRun[]): string {
  const quote = (valueOf: (run: SerialRun) => string): string =>
    runs.map((run) => valueOf(run).slice(0, maxValueLength)).join(', and then ');
  if ('command' in mismatch)
    return `a reply was ${quote(({ order, replies }) => formatReply(replies[order.indexOf(mismatch.command)]!))}`;
  return `${nameChange(mismatch)} was ${quote(({ data }) => formatValue(data ?? {}, mismatch))}`;
}

class Recorder {
  readonly #runner: Runner;
  readonly #command: RaceCommand;
  readonly #model: RaceModel;
  readonly #startedAt = performance.now();
  readonly #serialRuns = new Map<string, SerialRun>();
  readonly #results = new Map<string, RaceRun & { count: number }>();
  readonly #findRun = (serial: Serial): SerialRun | undefined => this.#serialRuns.get(identifySerial(serial));
  #runs = 0;
  /** Whether the store still has the data of the race's latest run, because no serial run has followed. */
  #hasRaceData = false;
  /** Whether a racing command has had an error with an unknown outcome. */
  #hasError = false;
  /** The time spent watching for late data, which does not count toward the call's budget. */
  #watchedMs = 0;
  #initial: SerialRun['data'] = null;

  constructor(runner: Runner, command: RaceCommand, model: RaceModel) {
    this.#runner = runner;
    this.#command = command;
    this.#model = model;
  }

  get record(): RaceRecord {
    const results = [...this.#results.values()];
    const initial = this.#initial === null ? {} : { initial: this.#initial };
    const record = {
      model: this.#model,
      runs: this.#runs,
      results,
      serialRuns: [...this.#serialRuns.values()],
      ...initial,
    };
    return this.#hasError ? { ...record, interruption: 'error' } : record;
  }

  /** Repeats the race until it gives a result that no serial order gives, or until its runs or its time are used up. */
  async search(): Promise<void> {
    const isPromising = (await this.#mayDependOnOrder()) || this.#command.race.copies !== undefined;
    const runs = isPromising ? this.#command.runs : runsIfOrderless;
    const findings = new Set<Finding>();
    do findings.add(await this.#race());
    while (
      !findings.values().some((one) => this.#isSought(one)) &&
      !(this.#hasError || this.#runs >= runs || this.#runner.isScheduled || this.#isOver)
    );
    if (findings.values().every((one) => one === 'nothing')) return;
    // Rerun the serial orders now. This exposes most results that merely depend on the clock, before time goes into
    // shrinking.
    await this.#repeatSerialRuns();
    if (findings.has('data')) await this.lookForLateData();
  }

  /**
   * Repeats the race until no recorded serial run explains its result, or at most `confirmation.runs` times. Then
   * watches whether the data changes.
   * @throws LateData if it does.
   */
  async lookForLateData(): Promise<void> {
    const { raceMs } = planWatches(this.#command);
    if (raceMs === 0 || this.#watchedMs > 0 || this.#hasError) return;
    for (let count = 1; !this.#isLate; count++) {
      const isLast = count >= confirmation.runs || this.#runner.isScheduled || this.#isOver;
      const [result] = await this.#runAtOnce();
      if (this.#hasError) return;
      const { kind } = explain(this.#command.race, this.#model, result!, this.#findRun);
      if (isLast || kind !== 'explained') return await this.#watch(raceMs);
    }
  }

  /**
   * Repeats a suspicious race, alternating with its serial orders, until the unexplained result has recurred
   * `confirmation.hits` times. Gives up if that result is rarer than one in `command.runs`. If only the data is wrong,
   * it waits once for the store to correct it.
   */
  async confirm(): Promise<void> {
    const random = seeded(JSON.stringify(this.#command.race));
    await this.#mayDependOnOrder();
    this.#initial = (await this.#runner.runSerially({ order: [] })).data;
    let hits = 0;
    let dataHits = 0;
    const needsWait = (): boolean => dataHits > 0 && this.#watchedMs === 0 && this.#maySettleLonger;
    // Each serial order must run as often as the race. An order that is added late catches up, so count the runs of each.
    const repeats = new Map<string, number>();
    while (!this.#isOver && (this.#runs < confirmation.runs || hits < confirmation.hits || needsWait())) {
      if (this.#runs >= Math.max(confirmation.runs, this.#command.runs * (hits + 1))) break;
      const finding = await this.#race();
      if (this.#hasError && this.#command.seeksRefusal !== true) return;
      hits += Number(this.#isSought(finding));
      dataHits += Number(finding === 'data');
      if (finding === 'data' && this.#hasRaceData && needsWait()) await this.#waitForData();
      for (const [id, serial] of this.#serialRuns)
        for (let count = repeats.get(id) ?? 1; count < this.#runs; repeats.set(id, ++count)) {
          if (this.#isOver) throw new OutOfTime();
          await this.#repeat(serial);
        }
      // Add a run at random. In a fixed cycle, a counter inside the store could have the same value whenever the race
      // runs.
      if (this.#serialRuns.size > 0 && random.chance(0.5))
        await this.#repeat(random.pick([...this.#serialRuns.values()]));
      await this.#pace(this.#runs);
    }
    if (needsWait()) throw new OutOfTime();
  }

  /** Watches the data of the race, and then that of a serial run, because either may have been read too early. */
  async #waitForData(): Promise<void> {
    const { raceMs, serialMs } = planWatches(this.#command);
    await this.#watch(raceMs);
    const serial = this.#serialRuns.values().find(({ order }) => order.length > 0);
    if (serial === undefined) return;
    await this.#repeat(serial);
    await this.#watch(serialMs);
  }

  async #watch(limitMs: number): Promise<void> {
    if (!this.#maySettleLonger) return;
    const startedAt = performance.now();
    const lateMs = await this.#runner.watch(limitMs);
    this.#watchedMs += performance.now() - startedAt;
    if (lateMs !== undefined) throw new LateData(lateMs);
  }

  /** Whether the settling time is still below the timeout for late data. */
  get #maySettleLonger(): boolean {
    const { settlesForMs, dataTimeoutMs = minDataTimeoutMs } = this.#command;
    return settlesForMs < dataTimeoutMs;
  }

  #isSought(finding: Finding): boolean {
    return finding !== 'nothing' && (finding === 'refusal') === (this.#command.seeksRefusal === true);
  }

  /**
   * Runs every serial order of every subset of the commands, `runs` times. When it confirms a failure, it spreads the
   * repetitions over several seconds.
   */
  async listOrders(): Promise<void> {
    const { race, runs } = this.#command;
    const isConfirming = runs >= confirmation.runs;
    for (const order of listAllOrders(race)) await this.#add({ order });
    // Check that the data does not change by itself, because after a fault it is read much later than after a serial run.
    // The last order contains all commands.
    if (isConfirming) await this.#runner.requireLasting([...this.#serialRuns.values()].at(-1)?.data ?? {});
    for (this.#runs = 1; this.#runs < runs; this.#runs++) {
      for (const serial of this.#serialRuns.values()) {
        if (this.#isOver) throw new OutOfTime();
        await this.#repeat(serial);
      }
      if (isConfirming) await this.#pace(this.#runs + 1);
    }
  }

  /** Sleeps as needed to spread the first `confirmation.runs` repetitions evenly over `confirmation.seconds`. */
  async #pace(runs: number): Promise<void> {
    const aheadMs =
      (1000 * confirmation.seconds * Math.min(runs, confirmation.runs)) / confirmation.runs - this.#elapsedMs;
    if (aheadMs > 0) await sleep(aheadMs);
  }

  get #elapsedMs(): number {
    return performance.now() - this.#startedAt - this.#watchedMs;
  }

  get #isOver(): boolean {
    return this.#elapsedMs > 1000 * maxRaceSeconds(this.#command);
  }

  /** Runs the sessions serially, first as A then B, and then as B then A. Returns false if both give the same result. */
  async #mayDependOnOrder(): Promise<boolean> {
    const { race, stage } = this.#command;
    if (stage === 'shrink' || !hasOrders(race, this.#model)) return true;
    const owners = listOwners(race);
    const order = [...owners.keys()];
    const forward = await this.#add({ order });
    const backward = await this.#add({ order: order.toSorted((one, other) => owners[other]! - owners[one]!) });
    if (compareSerialRuns(forward, backward) === undefined) return false;
    // Rerun the first order, because the difference could also come from a reset that leaves some state behind.
    await this.#repeat(forward);
    return true;
  }

  /** Runs the race once, and records its results. */
  async #race(): Promise<Finding> {
    if (this.#runs % runsPerConnection === runsPerConnection - 1) await this.#runner.disconnect();
    const results = await this.#runAtOnce();
    this.#runs++;
    let found: Finding = 'nothing';
    for (const result of results) {
      this.#results.getOrInsert(JSON.stringify(result), { ...result, count: 0 }).count++;
      const finding = await this.#judge(result);
      if (finding === 'replies' || finding === 'data') return finding;
      if (finding === 'refusal') found = finding;
    }
    return found;
  }

  async #runAtOnce(): Promise<readonly RaceRun[]> {
    const results = await this.#runner.runAtOnce();
    this.#hasRaceData = true;
    this.#hasError ||= results.some((result) => findError(result) !== undefined);
    return results;
  }

  async #judge(result: RaceRun): Promise<Finding> {
    const { race } = this.#command;
    // The loop ends, because each pass adds one of finitely many serial runs.
    for (;;) {
      const explanation = explain(race, this.#model, result, this.#findRun);
      if (explanation.kind === 'unexplained')
        return restsOnData(race, this.#model, result, this.#findRun) ? 'data' : 'replies';
      if (explanation.kind !== 'needs') return explanation.kind === 'refused' ? 'refusal' : 'nothing';
      if (this.#isLate) throw new OutOfTime();
      await this.#add(explanation.serial);
    }
  }

  /** Whether the call must stop to meet its timeout. The serial runs for the last result get `maxOvertimeSeconds` extra. */
  get #isLate(): boolean {
    return this.#elapsedMs > 1000 * (maxRaceSeconds(this.#command) + maxOvertimeSeconds);
  }

  async #add(serial: Serial): Promise<SerialRun> {
    const run = await this.#runSerially(serial);
    this.#serialRuns.set(identifySerial(serial), run);
    return run;
  }

  async #repeatSerialRuns(): Promise<void> {
    for (const serial of this.#serialRuns.values()) if (!this.#isLate) await this.#repeat(serial);
  }

  async #repeat(first: SerialRun): Promise<void> {
    const { order, start } = first;
    const again = await this.#runSerially({ order, ...(start && { start }) });
    if (first.data === null && again.data === null) return;
    if (first.data === null || again.data === null) throw new Variation('the store accepted a snapshot only sometimes');
    const mismatch = compareSerialRuns(first, again);
    if (mismatch === undefined) return;
    throw new ('command' in mismatch ? Variation : DataVariation)(describeVariation(mismatch, [first, again]));
  }

  #runSerially(serial: Serial): Promise<SerialRun> {
    this.#hasRaceData = false;
    return this.#runner.runSerially(serial);
  }
}

export async function recordRace(runner: Runner, command: RaceCommand, model: RaceModel): Promise<RaceRecord> {
  const recorder = new Recorder(runner, command, model);
  const { stage, settlesForMs } = command;
  const running =
    stage === 'orders' ? recorder.listOrders() : stage === 'confirm' ? recorder.confirm() : recorder.search();
  try {
    await running.catch(async (error: unknown) => {
      // A store that is known to work in the background may simply have been read too early.
      if (error instanceof DataVariation && stage === 'search' && settlesForMs > 0) await recorder.lookForLateData();
      throw error;
    });
    return recorder.record;
  } catch (error) {
    if (error instanceof LateData) return { ...recorder.record, results: [], serialRuns: [], lateMs: error.lateMs };
    if (error instanceof OutOfTime) return { ...recorder.record, isCutShort: true };
    if (error instanceof Variation) return { ...recorder.record, variation: error.message };
    throw error;
  }
}
