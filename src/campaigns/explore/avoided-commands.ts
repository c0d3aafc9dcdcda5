/**
 * Keeps one frequent bug from ending most seeds of the workload `commands`, which would hide the other bugs.
 *
 * Once several seeds have failed with the same symptom, later seeds leave out the kind of command that best explains those
 * failures: it was sent just before many of them, and in few other bursts. This is the Ochiai score of spectrum-based fault
 * localization (Abreu et al. 2007). It needs no further run, and it corrects itself: if the symptom returns without that
 * command, another kind explains it better.
 */
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { CommandTally } from '../../core/command-tally.ts';
import { seeded } from '../../core/random.ts';
import { type SeedResult, isFailing } from '../seed-result.ts';

/**
 * Nothing is blamed until a symptom has this many failures. A kind of command is a candidate if it preceded that many. It is
 * also one if it was the only suspect in a failure, because several commands may share one bug.
 */
const minFailures = 2;

/**
 * Some seeds still send a blamed command, because it may be innocent, or have a second bug. Their fraction is at most this,
 * and is 1/n once its symptom has had n failures.
 */
const maxSendProbability = 0.25;

/**
 * A seed would test little without a kind that makes up more than `usual` of the accepted commands. Such a kind is blamed
 * only after `failures` failures. The kinds that a seed leaves out never make up more than `max` together.
 */
const shares = { usual: 0.25, max: 0.5, failures: 5 };

/** A seed that has not failed sends more commands than this, unless its generator is stuck. */
const minCommands = 20;

/** The kinds of command that were sent just before one failure. */
type Suspects = readonly string[];

function addCounts(totals: Map<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [kind, count] of Object.entries(counts)) totals.set(kind, (totals.get(kind) ?? 0) + count);
}

/** What the seeds so far have shown. It holds only data, so that a checkpoint can save it. */
export interface AvoidanceState {
  /** For each kind of command, the number of bursts of all seeds that had it. */
  readonly bursts: Map<string, number>;
  /** The number of accepted commands of all seeds, by kind. */
  readonly accepted: Map<string, number>;
  readonly failuresBySymptom: Map<string | undefined, Suspects[]>;
  /** The kinds that are blamed now, by symptom. */
  readonly blamed: Map<string | undefined, readonly string[]>;
  /** The kinds that the store has accepted in every seed that could send commands. */
  universal?: readonly string[];
  /** The kinds without which the generator has nothing to draw, as CREATE TABLE is for SQL. They are never left out. */
  readonly needed: Set<string>;
  /** What each seed leaves out. It is fixed when the seed starts, because saving and shrinking must repeat that run. */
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

  /** Adds the option `avoid` to the request of a seed, unless the user has set it. */
  apply(request: PlanRequest): PlanRequest {
    const { seed, workload, set = {} } = request;
    // The later commands of a user's file depend on the earlier ones, so none is left out.
    const isChosen = ['avoid', 'file'].some((name) => name in set || `workload.${name}` in set);
    if ((workload !== 'commands' && workload !== 'races') || isChosen) return request;
    const kinds = this.#state.bySeed.get(seed) ?? this.#select(1 - seeded(seed).fork('avoid').unit());
    this.#state.bySeed.set(seed, kinds);
    return kinds.length === 0 ? request : { ...request, set: { ...set, 'workload.avoid': kinds.join('+') } };
  }

  /** Returns the kinds that a seed leaves out. `draw` is its random number between 0 and 1. */
  #select(draw: number): readonly string[] {
    const { accepted, blamed, failuresBySymptom, needed } = this.#state;
    const kinds = [...blamed].flatMap(([symptom, own]) =>
      draw > Math.min(maxSendProbability, 1 / (failuresBySymptom.get(symptom)?.length ?? 1)) ? own : [],
    );
    // Several symptoms together must not leave a seed with too little to send.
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

  /** A seed that sent almost nothing lacked a prerequisite. Marks its omitted kinds as needed if every other seed used them. */
  #findNeeded(result: SeedResult, { counts }: CommandTally): void {
    if (counts.commands >= minCommands)
      this.#state.universal = (this.#state.universal ?? Object.keys(counts.accepted)).filter(
        (kind) => kind in counts.accepted,
      );
    else if (!isFailing(result))
      for (const kind of this.#state.bySeed.get(result.seed) ?? [])
        if (this.#state.universal?.includes(kind)) this.#state.needed.add(kind);
  }

  /** One symptom may have several causes, so this goes on with the failures that the best kind does not explain. */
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
