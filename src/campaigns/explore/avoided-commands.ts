/**
 * Keeps one frequent bug from ending most seeds of the workload `commands`, which would hide the other bugs.
 *
 * Once several seeds have failed with the same symptom, the search blames a kind of command, such as Redis's `HSET`,
 * and most later seeds do not send it. It blames the kind that was sent just before many of those failures, and was
 * rare otherwise. This is the Ochiai score of spectrum-based fault localization (Abreu et al. 2007). It needs no
 * further run, and it corrects itself: if the symptom returns without that command, another kind gets the better score.
 */
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { CommandTally } from '../../core/command-tally.ts';
import { seeded } from '../../core/random.ts';
import { type SeedResult, isFailing } from '../seed-result.ts';

/**
 * The search blames no command for a symptom until this many seeds have failed with it. It may then blame a kind of
 * command, such as `HSET`, in either of two cases:
 * - `HSET` was sent just before at least this many of those failures.
 * - `HSET` was the only kind of command sent just before one of those failures.
 */
const minFailures = 2;

/**
 * The maximum probability that a run still sends a command that is blamed for a failure. Some runs send it because the
 * blame may be wrong, or the command may have a second bug.
 */
const maxSendProbability = 0.25;

/**
 * Limits that keep common commands, such as INSERT in SQL, in the test:
 * - `usual`: a kind of command is common if it exceeds this fraction of all accepted commands.
 * - `failures`: a common kind is blamed only after it has preceded this many failures.
 * - `max`: the kinds that a run leaves out make up at most this fraction of all accepted commands.
 */
const shares = { usual: 0.25, max: 0.5, failures: 5 };

/** If a run sends fewer commands than this without failing, it probably left out one that the others depend on. */
const minCommands = 20;

/** The kinds of command that were sent just before one failure. */
type Suspects = readonly string[];

function addCounts(totals: Map<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [kind, count] of Object.entries(counts)) totals.set(kind, (totals.get(kind) ?? 0) + count);
}

/** The statistics from which commands are blamed for failures. They are plain data, so that `--resume` can restore them. */
export interface AvoidanceState {
  /** For each kind of command, the number of bursts (the commands of one round) that contained it, over all seeds. */
  readonly bursts: Map<string, number>;
  /** The number of accepted commands of all seeds, by kind. */
  readonly accepted: Map<string, number>;
  readonly failuresBySymptom: Map<string | undefined, Suspects[]>;
  /** For each symptom, the kinds of command that are currently thought to cause it. */
  readonly blamed: Map<string | undefined, readonly string[]>;
  /** The kinds of command that the store has accepted in every run so far, ignoring runs that sent almost no commands. */
  universal?: readonly string[];
  /** The kinds of command that all others depend on, such as CREATE TABLE in SQL. They are never left out. */
  readonly needed: Set<string>;
  /**
   * The kinds of command that each seed leaves out. They are fixed when the seed starts, because saving and shrinking
   * must repeat the same run.
   */
  readonly bySeed: Map<number, readonly string[]>;
}

export const createAvoidanceState = (): AvoidanceState => ({
  bursts: new Map(),
  accepted: new Map(),
  failuresBySymptom: new Map(),
  blamed: new Map(),
  needed: new Set(),
  bySeed: new Map(),
});

export class AvoidedCommands {
  readonly #state: AvoidanceState;

  constructor(state: AvoidanceState = createAvoidanceState()) {
    this.#state = state;
  }

  /** The kinds of command that most seeds leave out from now on. */
  get kinds(): readonly string[] {
    return this.#select(1);
  }

  /** The kinds of command that any seed has left out. */
  get omitted(): readonly string[] {
    return [...new Set([...this.#state.bySeed.values()].flat())].toSorted();
  }

  add(result: SeedResult): void {
    const { commandTally: tally, identity } = result;
    if (tally === undefined) return;
    addCounts(this.#state.bursts, tally.bursts);
    addCounts(this.#state.accepted, tally.counts.accepted);
    this.#findNeeded(result, tally);
    if (!isFailing(result)) return;
    const failures = [...(this.#state.failuresBySymptom.get(identity) ?? []), tally.suspects];
    this.#state.failuresBySymptom.set(identity, failures);
    this.#state.blamed.set(identity, failures.length < minFailures ? [] : this.#blame(failures));
  }

  /** Sets the workload option `avoid`, which lists the commands that this run must not send. Keeps the user's own value. */
  apply(request: PlanRequest): PlanRequest {
    const { seed, workload, set = {} } = request;
    // With `--set file`, the commands come from the user's file. Leave none out, because later ones depend on earlier
    // ones.
    const isChosen = ['avoid', 'file'].some((name) => name in set || `workload.${name}` in set);
    if ((workload !== 'commands' && workload !== 'races') || isChosen) return request;
    const kinds = this.#state.bySeed.get(seed) ?? this.#select(1 - seeded(seed).fork('avoid').unit());
    this.#state.bySeed.set(seed, kinds);
    return kinds.length === 0 ? request : { ...request, set: { ...set, 'workload.avoid': kinds.join('+') } };
  }

  /** Returns the kinds of command that one run leaves out. `draw` is a random number between 0 and 1. */
  #select(draw: number): readonly string[] {
    const { accepted, blamed, failuresBySymptom, needed } = this.#state;
    const kinds = [...blamed].flatMap(([symptom, own]) =>
      draw > Math.min(maxSendProbability, 1 / (failuresBySymptom.get(symptom)?.length ?? 1)) ? own : [],
    );
    // Each failure adds kinds of command that later runs leave out. Limit their total, so that enough commands remain.
    let left = shares.max * this.#countAccepted();
    const fits = (kind: string): boolean => {
      const count = accepted.get(kind) ?? 0;
      if (count > left) return false;
      left -= count;
      return true;
    };
    return [...new Set(kinds).difference(needed)].filter(fits).toSorted();
  }

  #countAccepted(): number {
    return this.#state.accepted.values().reduce((sum, count) => sum + count, 0);
  }

  /**
   * Finds commands that others depend on, such as CREATE TABLE, and adds them to `needed`. A run that sent almost nothing
   * without failing must have left one out. Of the kinds that this run left out, only those in `universal` qualify.
   */
  #findNeeded(result: SeedResult, { counts }: CommandTally): void {
    if (counts.commands >= minCommands)
      this.#state.universal = (this.#state.universal ?? Object.keys(counts.accepted)).filter(
        (kind) => kind in counts.accepted,
      );
    else if (!isFailing(result))
      for (const kind of this.#state.bySeed.get(result.seed) ?? [])
        if (this.#state.universal?.includes(kind)) this.#state.needed.add(kind);
  }

  /**
   * Returns the kinds of command to blame for these failures. One symptom may have several causes, so it picks the kind
   * with the best score, and then recurses on the failures in which that kind was not a suspect.
   */
  #blame(failures: readonly Suspects[]): readonly string[] {
    const total = this.#countAccepted();
    const [best] = [...new Set(failures.flat())]
      .map((kind) => ({ kind, count: failures.filter((suspects) => suspects.includes(kind)).length }))
      .filter(({ kind, count }) => count >= minFailures || failures.some((one) => one.length === 1 && one[0] === kind))
      .filter(
        ({ kind, count }) =>
          (this.#state.accepted.get(kind) ?? 0) <= (count < shares.failures ? shares.usual : shares.max) * total,
      )
      .map(({ kind, count }) => ({ kind, score: count ** 2 / (this.#state.bursts.get(kind) ?? count) }))
      .toSorted((one, other) => other.score - one.score);
    if (best === undefined) return [];
    return [best.kind, ...this.#blame(failures.filter((suspects) => !suspects.includes(best.kind)))];
  }
}
