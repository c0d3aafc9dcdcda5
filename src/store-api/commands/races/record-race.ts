/** Answers one call of the workload `races`: repeats the race, and makes the serial runs that its results need. */
import { setTimeout as sleep } from 'node:timers/promises';
import { seeded } from '../../../core/random.ts';
import { explain, hasOrders, identifySerial } from '../../../core/races/explain.ts';
import { type Mismatch, compareSerialRuns, listAllOrders } from '../../../core/races/orders.ts';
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
} from '../../../core/race.ts';
import { type RaceRunner, Variation } from './race-runner.ts';

type Runner = Pick<
  RaceRunner<unknown, unknown>,
  'runAtOnce' | 'runSerially' | 'requireLasting' | 'isScheduled' | 'disconnect'
>;

/** A race that is repeated for long gets new connections after this many runs. */
const runsPerConnection = 20;

/** How often a race runs although its sessions give the same result in both directions, as two increments do. */
const runsIfOrderless = 3;

class OutOfTime extends Error {}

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
  #runs = 0;

  constructor(runner: Runner, command: RaceCommand, model: RaceModel) {
    this.#runner = runner;
    this.#command = command;
    this.#model = model;
  }

  get record(): RaceRecord {
    const results = [...this.#results.values()];
    return { model: this.#model, runs: this.#runs, results, serialRuns: [...this.#serialRuns.values()] };
  }

  /** Stops at the first unexplained result. */
  async search(): Promise<void> {
    const isPromising = (await this.#mayDependOnOrder()) || this.#command.race.copies !== undefined;
    const runs = isPromising ? this.#command.runs : runsIfOrderless;
    while (!(await this.#race())) if (this.#runs >= runs || this.#runner.isScheduled || this.#isOver) return;
    // Most results that depend on the clock show here, before any time goes into shrinking.
    await this.#repeatSerialRuns();
  }

  /** Gives up once the unexplained results are rarer than one in `runs` runs. */
  async confirm(): Promise<void> {
    const random = seeded(JSON.stringify(this.#command.race));
    await this.#mayDependOnOrder();
    let hits = 0;
    // Each order must run as often as the race, so an order that only a later result needs has to catch up.
    const repeats = new Map<string, number>();
    while (!this.#isOver && (this.#runs < confirmation.runs || hits < confirmation.hits)) {
      if (this.#runs >= Math.max(confirmation.runs, this.#command.runs * (hits + 1))) return;
      hits += Number(await this.#race());
      for (const [id, serial] of this.#serialRuns)
        for (let count = repeats.get(id) ?? 1; count < this.#runs; repeats.set(id, ++count)) {
          if (this.#isOver) throw new OutOfTime();
          await this.#repeat(serial);
        }
      // In a fixed cycle, a counter in the store could always have the same value when the race runs.
      if (this.#serialRuns.size > 0 && random.chance(0.5))
        await this.#repeat(random.pick([...this.#serialRuns.values()]));
      await this.#pace(this.#runs);
    }
  }

  /** Runs all orders in turn, `runs` times. A call that confirms a failure spreads them over some seconds. */
  async listOrders(): Promise<void> {
    const { race, runs } = this.#command;
    const isConfirming = runs >= confirmation.runs;
    for (const order of listAllOrders(race)) await this.#add({ order });
    // The last order has all commands. After a fault, the data is read much later than after a serial run.
    if (isConfirming) await this.#runner.requireLasting([...this.#serialRuns.values()].at(-1)?.data ?? {});
    for (this.#runs = 1; this.#runs < runs; this.#runs++) {
      for (const serial of this.#serialRuns.values()) {
        if (this.#isOver) throw new OutOfTime();
        await this.#repeat(serial);
      }
      if (isConfirming) await this.#pace(this.#runs + 1);
    }
  }

  /** Waits so that the first runs of a confirmation take several seconds. */
  async #pace(runs: number): Promise<void> {
    const aheadMs =
      (1000 * confirmation.seconds * Math.min(runs, confirmation.runs)) / confirmation.runs - this.#elapsedMs;
    if (aheadMs > 0) await sleep(aheadMs);
  }

  get #elapsedMs(): number {
    return performance.now() - this.#startedAt;
  }

  get #isOver(): boolean {
    return this.#elapsedMs > 1000 * maxRaceSeconds(this.#command);
  }

  /** Runs the sessions one after another, in both directions. Returns false if the results are the same. */
  async #mayDependOnOrder(): Promise<boolean> {
    const { race, stage } = this.#command;
    if (stage === 'shrink' || !hasOrders(race, this.#model)) return true;
    const owners = listOwners(race);
    const order = [...owners.keys()];
    const forward = await this.#add({ order });
    const backward = await this.#add({ order: order.toSorted((one, other) => owners[other]! - owners[one]!) });
    if (compareSerialRuns(forward, backward) === undefined) return false;
    // The difference could also come from a reset that leaves something behind.
    await this.#repeat(forward);
    return true;
  }

  /** Runs the race once, and returns whether its result is unexplained. */
  async #race(): Promise<boolean> {
    if (this.#runs % runsPerConnection === runsPerConnection - 1) await this.#runner.disconnect();
    const results = await this.#runner.runAtOnce();
    this.#runs++;
    for (const result of results) {
      this.#results.getOrInsert(JSON.stringify(result), { ...result, count: 0 }).count++;
      if (await this.#isUnexplained(result)) return true;
    }
    return false;
  }

  async #isUnexplained(result: RaceRun): Promise<boolean> {
    const findRun = (serial: Serial) => this.#serialRuns.get(identifySerial(serial));
    // The loop ends, because each pass adds one of finitely many serial runs.
    for (;;) {
      const explanation = explain(this.#command.race, this.#model, result, findRun);
      if (explanation.kind !== 'needs') return explanation.kind === 'unexplained';
      if (this.#isLate) throw new OutOfTime();
      await this.#add(explanation.serial);
    }
  }

  /** The serial runs that a result needs may take somewhat longer than the races, but must end before the call's timeout. */
  get #isLate(): boolean {
    return this.#elapsedMs > 1000 * (maxRaceSeconds(this.#command) + maxOvertimeSeconds);
  }

  async #add(serial: Serial): Promise<SerialRun> {
    const run = await this.#runner.runSerially(serial);
    this.#serialRuns.set(identifySerial(serial), run);
    return run;
  }

  async #repeatSerialRuns(): Promise<void> {
    for (const serial of this.#serialRuns.values()) if (!this.#isLate) await this.#repeat(serial);
  }

  async #repeat(first: SerialRun): Promise<void> {
    const { order, start } = first;
    const again = await this.#runner.runSerially({ order, ...(start && { start }) });
    if (first.data === null && again.data === null) return;
    if (first.data === null || again.data === null) throw new Variation('the store accepted a snapshot only sometimes');
    const mismatch = compareSerialRuns(first, again);
    if (mismatch !== undefined) throw new Variation(describeVariation(mismatch, [first, again]));
  }
}

export async function recordRace(runner: Runner, command: RaceCommand, model: RaceModel): Promise<RaceRecord> {
  const recorder = new Recorder(runner, command, model);
  try {
    if (command.stage === 'orders') await recorder.listOrders();
    else await (command.stage === 'confirm' ? recorder.confirm() : recorder.search());
    return recorder.record;
  } catch (error) {
    if (error instanceof OutOfTime) return { ...recorder.record, isCutShort: true };
    if (error instanceof Variation) return { ...recorder.record, variation: error.message };
    throw error;
  }
}
