/**
 * Shrinks a failure of the workload `commands`, found in simulation or on real nodes. It reads the commands and faults
 * from the history, and reruns them in order in the cheapest environment that reproduces the failure.
 *
 * The trials use short timeouts, so a slow store can look like a failing one. A final run with the normal timeouts must
 * therefore confirm the result, in simulation if possible.
 */
import { operationsIn } from 'knossos-ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import { runCommand } from '../../core/store-commands.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { resolve } from '../../run/plan/expand.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import { type FailureRate, type Script, faultsIn } from '../../run/plan/script.ts';
import { formatScriptFile, scriptFile } from '../../run/results/stored-plan.ts';
import { listTiming } from '../../run/script/recorded-failure.ts';
import { readSequence } from '../../run/script/sequence.ts';
import { note } from '../events.ts';
import { type Waits, lengthen, measureWaits } from '../trials/brief-calls.ts';
import { type Candidate, scriptedPlan } from '../trials/edits.ts';
import { countNeededPasses } from '../trials/real-script.ts';
import { findFailureEnd, withOwnNemeses, withVerdict } from '../trials/candidate.ts';
import type { TrialRunner } from '../trials/candidate.ts';
import { shrinkingOf } from './load-shrinking.ts';
import { type Place, Places } from './places.ts';
import { type ShrinkRunResult, type ShrinkSettings, runShrunk, unconfirmed } from './saved-result.ts';
import { type ShrunkSequence, measureSequence, shrinkSequence } from './sequence-search.ts';
import type { ShrinkSession } from './shrink-session.ts';
import { readRace } from '../trials/race-script.ts';
import { repeat, untilRecurred } from '../trials/repeats.ts';
import type { Trial } from '../trial.ts';
import type { FailureId } from '../../report/failure-id.ts';

type Settings = ShrinkSettings & { readonly recorded: NonNullable<ShrinkSettings['recorded']> };

/**
 * On how many clusters to try a script that was shrunk elsewhere. One may not be enough, because the failure may depend on
 * which node is the leader.
 */
const maxClusters = 3;
/** To measure how often a script fails on real nodes, it is run 20 times, or until it has failed 5 times. */
const rateSample: FailureRate = { runs: 20, failures: 5 };

/**
 * Shrinks the commands and faults of the recorded run. Returns null if rerunning them in order, without their exact
 * times, does not reproduce the failure.
 */
export async function shrinkCommands(settings: Settings, session: ShrinkSession): Promise<ShrinkRunResult | null> {
  const { plan, failure, recorded } = settings;
  if (recorded.report.commandTally?.needsTiming === true) return null;
  const race = readRace(plan, recorded);
  const script = race ?? readSequence(recorded.history, plan, findFailureEnd(recorded.report, failure));
  const original = { nodes: plan.nodes, concurrency: 1, script };
  await using places = new Places(settings, original, session.ended);
  const shrinker = new CommandShrinker(settings, session, places, original);
  return await (race === undefined ? shrinker.shrink() : shrinker.saveRace());
}

/** Returns the size of the original run as its report counts it. `original` itself ends at the failure. */
function measureOriginal(original: Candidate, { report, history }: Settings['recorded']): RunSize {
  const size = measureSequence(original, history.at(-1)?.time ?? 0);
  const { commandTally: tally, faults } = report;
  const counted =
    tally?.isRace === true
      ? ({ operations: tally.counts.races?.checked ?? 1, unit: 'race' } as const)
      : { operations: tally?.counts.commands ?? size.operations };
  return { ...size, faults: faults.length, ...counted };
}

class CommandShrinker {
  readonly #settings: Settings;
  readonly #session: ShrinkSession;
  readonly #places: Places;
  readonly #original: Candidate;
  /** The environments in which the store could not be run. They are not tried again. */
  readonly #unusable = new Set<Place>();
  #waits: Waits;

  constructor(settings: Settings, session: ShrinkSession, places: Places, original: Candidate) {
    this.#settings = settings;
    this.#session = session;
    this.#places = places;
    this.#original = original;
    this.#waits = measureWaits(settings.recorded.history, settings.recorded.report.findings[0]?.at);
  }

  async shrink(): Promise<ShrinkRunResult | null> {
    const { isolated, simulated, real } = this.#places;
    const patient = lengthen(this.#waits);
    for (const place of [isolated, simulated, real].filter((one) => one !== null)) {
      const result = await this.#shrinkIn(place);
      if (typeof result === 'object') return result;
      // The shrunk script failed with the trials' short timeouts, but not with the full ones. The store may just have been
      // slow, so give later trials longer timeouts.
      if (result === 'unconfirmed' && place !== real) this.#waits = patient;
    }
    if (real === null || this.#waits === patient) return null;
    this.#waits = patient;
    const result = await this.#shrinkIn(real);
    return typeof result === 'object' ? result : null;
  }

  /** A race needs no shrinking. It only has to recur by itself, where it was found. */
  async saveRace(): Promise<ShrinkRunResult | null> {
    const { real, simulated } = this.#places;
    const size = { ...measureSequence(this.#original, 0), unit: 'race' } as const;
    const found = { candidate: this.#original, size, isComplete: true };
    if (real === null) return simulated && (await this.#confirmInSimulation(simulated, found, maxClusters));
    const where = { environment: await this.#places.openReal(this.#original), signal: this.#session.ended };
    const result = await this.#saveRecurrence(() => this.#toPlan(real, found), where, maxClusters);
    if (result === null) this.#session.discard();
    return result;
  }

  async #shrinkIn(place: Place): Promise<ShrinkRunResult | 'gone' | 'unconfirmed'> {
    const { simulated, real } = this.#places;
    if (this.#session.isOver) return 'gone';
    const found = await this.#tolerate(place, () => this.#search(place));
    if (found === null) return 'gone';
    const seeds = place === simulated ? 1 : maxClusters;
    const inSimulation =
      simulated && (await this.#tolerate(simulated, () => this.#confirmInSimulation(simulated, found, seeds)));
    // If the failure was found on real nodes and the simulation has not reproduced it, confirm it on the real nodes.
    const isSimulated = inSimulation?.kind === 'shrunk' || (inSimulation !== null && place === simulated);
    const result = real === null || isSimulated ? inSimulation : await this.#confirmOnRealNodes(real, found);
    if (result === null) this.#session.discard();
    return result ?? 'unconfirmed';
  }

  /**
   * Runs `work`. If the store cannot run in the environment `place`, tells the user and returns null. In the environment
   * in which the failure was found, the store is known to run, so an error there is rethrown.
   */
  async #tolerate<Result>(place: Place, work: () => Promise<Result | null>): Promise<Result | null> {
    if (this.#unusable.has(place)) return null;
    try {
      return await work();
    } catch (error) {
      const { isolated, simulated, real } = this.#places;
      const isTolerated = place === isolated || (error instanceof UsageError && place !== (real ?? simulated));
      if (!isTolerated) throw error;
      this.#unusable.add(place);
      note(
        this.#settings.observer,
        `The commands cannot run ${place.label}. ${messageOf(error).split('\n', 1).join()}`,
      );
      return null;
    }
  }

  #createRunner(place: Place, abandon: AbortSignal): TrialRunner {
    const runner = place.createRunner(abandon);
    return (request) => runner({ ...request, waits: this.#waits });
  }

  async #search(place: Place): Promise<ShrunkSequence | null> {
    const { plan, failure, catalogue, recorded, observer } = this.#settings;
    const test = resolve(plan, catalogue);
    let smallest: ShrunkSequence | null = null;
    const problem = {
      plan: place.plan,
      original: place.original,
      maxAttempts: place.maxAttempts,
      failure,
      object: recorded.report.commandTally?.object,
      lastCommand: findLastCommand(recorded, failure),
      syntax: ((test.system as StoreSystem).commands as NonNullable<StoreSystem['commands']>).syntax,
      minNodes: shrinkingOf(test).minNodes(test),
    };
    // A saved script names the environment in which to replay it. `harness replay` cannot use isolated processes, so a
    // script that is shrunk on them names the original run's environment instead.
    const home = place === this.#places.isolated ? ((this.#places.real ?? this.#places.simulated) as Place) : place;
    const { warning } = await this.#session.search(
      `Repeating the commands ${place.label}`,
      (abandon) => [this.#createRunner(place, abandon)],
      async ({ runners, budget, onStage, onProgress }) => {
        const onChange = (found: ShrunkSequence): void => {
          smallest = found;
          onStage?.(`Removing commands and faults ${place.label}`);
          onProgress?.(found.size, () => this.#toPlan(home, found));
        };
        smallest = await shrinkSequence({ ...problem, runner: runners[0] as TrialRunner, budget, onChange });
        return smallest && this.#toPlan(home, smallest);
      },
    );
    if (warning !== undefined) note(observer, warning);
    return smallest;
  }

  #toPlan({ plan }: Place, { candidate, size, isComplete }: ShrunkSequence, more: Partial<Script> = {}): RunPlan {
    const { from, recorded, plan: first } = this.#settings;
    const script: Script = {
      ...candidate.script,
      failed: true,
      failedWith: listTiming(plan),
      rate: undefined,
      ...more,
    };
    const before = first.shrunk?.before ?? measureOriginal(this.#original, recorded);
    const neededFaults = isComplete ? faultsIn(script).map((_, index) => index + 1) : [];
    return {
      ...withOwnNemeses(scriptedPlan(plan, { ...candidate, script })),
      expectedTrace: undefined,
      shrunk: { from, before, after: size, isComplete, neededFaults, neededDisturbances: [] },
    };
  }

  /** Runs and saves plans until the failure recurs, at most `max` times. Returns null if it does not. */
  async #saveRecurrence(
    planAt: (index: number) => RunPlan,
    where: Parameters<typeof runShrunk>[3],
    max: number,
  ): Promise<ShrinkRunResult | null> {
    let unfinished: ShrinkRunResult | null = null;
    const runOnce = async (index: number): Promise<Trial | null> => {
      const finished = await runShrunk(this.#settings, this.#session, planAt(index), where);
      if ('kind' in finished) unfinished = finished;
      return 'kind' in finished ? null : finished;
    };
    const { recurred } = (await repeat(runOnce, untilRecurred(max))).first;
    return recurred === undefined ? unfinished : { kind: 'shrunk', run: recurred };
  }

  async #confirmInSimulation(place: Place, found: ShrunkSequence, seeds: number): Promise<ShrinkRunResult | null> {
    const where = { environment: this.#session.grace.abandoning, signal: new AbortController().signal };
    const plans = Array.from({ length: seeds }, (_, index) =>
      this.#toPlan(place, found, { seed: found.candidate.script.seed + index }),
    );
    let plan: RunPlan | undefined;
    const result = await this.#saveRecurrence((index) => (plan = plans[index] as RunPlan), where, seeds);
    if (result?.kind === 'shrunk') saveTrace(plan as RunPlan, result.run);
    return result;
  }

  async #confirmOnRealNodes(place: Place, found: ShrunkSequence): Promise<ShrinkRunResult | null> {
    const { ended: signal } = this.#session;
    const unmeasured = this.#toPlan(place, { ...found, isComplete: false });
    const folder = this.#session.save(unmeasured);
    const rate = signal.aborted ? { runs: 0, failures: 0 } : await this.#measureRate(place, unmeasured);
    if (signal.aborted)
      return folder === null
        ? { kind: 'unfinished' }
        : { kind: 'script', folder, size: found.size, error: unconfirmed };
    if (rate.failures === 0) return null;
    // If the script fails only sometimes, a smaller script may have passed by chance. This one may then not be minimal.
    const isComplete = found.isComplete && rate.failures === rate.runs;
    const plan = this.#toPlan(place, { ...found, isComplete }, { rate });
    const environment = await this.#places.openReal(this.#original);
    return await this.#saveRecurrence(() => plan, { environment, signal }, countNeededPasses(plan));
  }

  async #measureRate(place: Place, plan: RunPlan): Promise<FailureRate> {
    const { failure, observer } = this.#settings;
    const { ended } = this.#session;
    const runCandidate = this.#createRunner(place, ended);
    note(observer, `The shrunk commands do not fail in simulation. Measuring how often they fail ${place.label}.`);
    const runOnce = async () => {
      const result = await runCandidate({ plan, failure });
      return ended.aborted ? null : withVerdict(result);
    };
    const { counts } = await repeat(
      runOnce,
      ({ recurred }, runs) => runs >= rateSample.runs || recurred >= rateSample.failures,
    );
    return { runs: counts.recurred + counts.passed, failures: counts.recurred };
  }
}

/**
 * Returns the command at which the store failed. For a violation, this is the last command before it. For a crash, it is
 * the command that got no reply.
 */
function findLastCommand({ report, history }: Settings['recorded'], failure: FailureId): Json | undefined {
  const until = findFailureEnd(report, failure);
  const last = operationsIn(history).findLast(({ f, type, invokedAt }) =>
    until === Infinity ? type === 'info' && f === runCommand : invokedAt < until,
  );
  return last?.f === runCommand ? (last.input as Json) : undefined;
}

/**
 * Adds the hash of the simulation's steps to the run's saved script, so that a later replay can detect whether it took
 * the same steps.
 */
function saveTrace(plan: RunPlan, { folder, report }: FinishedRun): void {
  const { startedAt, versions, trace } = report;
  const shrunk = plan.shrunk && { ...plan.shrunk, ...(trace && { trace: trace.hash }) };
  const stored = { startedAt, versions, plan: { ...plan, shrunk } };
  folder?.write(scriptFile, formatScriptFile(stored, scriptIn(plan) as Script, folder.path));
}
