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

/** A kind of command is blamed only if it was sent before at least this many failures with one symptom. */
const minFailures = 2;

/** The other seeds send every command, because a blamed command may be innocent, or have a second bug. */
const avoidProbability = 0.75;

/** A kind that makes up more of the accepted commands is never blamed, because a seed would test little without it. */
const maxShare = 0.25;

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
    return [...new Set([...this.#state.blamed.values()].flat())]
      .filter((kind) => !this.#state.needed.has(kind))
      .toSorted();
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
    this.#state.blamed.set(identity, this.#blame(failures));
  }

  /** Adds the option `avoid` to the request of a seed, unless the user has set it. */
  apply(request: PlanRequest): PlanRequest {
    const { seed, workload, set = {} } = request;
    // The later commands of a user's file depend on the earlier ones, so none is left out.
    const isChosen = ['avoid', 'file'].some((name) => name in set || `workload.${name}` in set);
    if (workload !== 'commands' || isChosen) return request;
    const kinds =
      this.#state.bySeed.get(seed) ?? (seeded(seed).fork('avoid').chance(avoidProbability) ? this.kinds : []);
    this.#state.bySeed.set(seed, kinds);
    return kinds.length === 0 ? request : { ...request, set: { ...set, 'workload.avoid': kinds.join('+') } };
  }

  /** If a seed had almost no command to send, it needed one of its omitted kinds that all other seeds have used. */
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
    const total = [...this.#state.accepted.values()].reduce((sum, count) => sum + count, 0);
    const [best] = [...new Set(failures.flat())]
      .filter((kind) => (this.#state.accepted.get(kind) ?? 0) <= maxShare * total)
      .map((kind) => ({ kind, count: failures.filter((suspects) => suspects.includes(kind)).length }))
      .filter(({ count }) => count >= minFailures)
      .map(({ kind, count }) => ({ kind, score: count ** 2 / (this.#state.bursts.get(kind) ?? count) }))
      .toSorted((one, other) => other.score - one.score);
    if (best === undefined) return [];
    return [best.kind, ...this.#blame(failures.filter((suspects) => !suspects.includes(best.kind)))];
  }
}
