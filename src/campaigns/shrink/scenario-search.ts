/**
 * Shortens a run of `--fault-pattern failovers`, which consists of scenarios: short sequences of faults around a leader
 * change. Editing the script of such a run works poorly, because each edit changes the times and winners of later
 * elections, and the remaining faults then miss them. This search runs first. It replays only a few consecutive
 * scenarios, with their recorded choices, on a new cluster with another seed.
 */
import { isPlainRead } from '../../run/facts/final-read-ids.ts';
import { callsIn, faultsIn } from '../../run/plan/script.ts';
import type { PlayedScenario } from '../../run/schedule/failovers/recording.ts';
import type { FailedTrial } from '../trials/candidate.ts';
import type { Problem } from './search.ts';

/** A run with this many faults is short enough for the passes that edit its script. */
const fewFaults = 6;
/** The most scenarios in a short run, and the most seeds with which the same scenarios are tried. */
const limits = { scenarios: 4, seeds: 20 };

/** Returns the failing run with the fewest faults that was found within the budget. That may be `original`. */
export async function shortenScenarios(
  { plan, failure, trials }: Pick<Problem, 'plan' | 'failure' | 'trials'>,
  original: FailedTrial,
): Promise<FailedTrial> {
  const { pattern } = plan;
  let best = original;
  let seed = plan.seed;
  while (pattern.kind === 'failovers' && countFaults(best) > fewFaults) {
    const faults = countFaults(best);
    const requests = listExcerpts(best).map((scenarios, index) => ({
      plan: { ...plan, seed: seed + 1 + index, pattern: { ...pattern, scenarios } },
      failure,
    }));
    const found = await trials.findFirst(requests, (failed) => countFaults(failed) < faults);
    if (found === null) break;
    best = found.failed;
    seed = found.request.plan.seed;
  }
  return best;
}

const countFaults = ({ script }: FailedTrial): number => faultsIn(script).length;

/**
 * Returns the index of the scenario that has most likely caused the failure. A lost write may be noticed long afterward,
 * so this is the scenario of the counterexample's last update. Without such an update, it is the last scenario.
 */
function findSuspect({ script, calls }: FailedTrial, scenarios: readonly PlayedScenario[]): number {
  const update = callsIn(script).findLast(({ f }, index) => calls[index] === 'evidence' && !isPlainRead(f));
  return Math.max(
    0,
    scenarios.findLastIndex(({ startedAt }) => startedAt <= (update?.at ?? Infinity)),
  );
}

/**
 * Lists excerpts of a run, each a few consecutive scenarios, in the order in which to try them. An excerpt is listed
 * once for each seed that it gets. Short excerpts near the scenario that probably caused the failure come first, and
 * get their retries soonest. More distant ones are listed too, because a bug may stay hidden until a later failover.
 */
function listExcerpts(failed: FailedTrial): readonly (readonly PlayedScenario[])[] {
  const all = failed.scenarios.filter(({ startedAt }) => startedAt <= (failed.visibleAt ?? Infinity));
  const suspect = findSuspect(failed, all);
  const tries: { readonly excerpt: readonly PlayedScenario[]; readonly rank: number }[] = [];
  for (let last = all.length - 1; last >= 0; last--)
    for (let length = 1; length <= Math.min(last + 1, limits.scenarios, failed.scenarios.length - 1); length++) {
      const excerpt = all.slice(last + 1 - length, last + 1);
      const weight = length * (Math.abs(last - suspect) + 1);
      for (let attempt = 1; attempt <= limits.seeds; attempt++) tries.push({ excerpt, rank: attempt * weight });
    }
  return tries.toSorted((one, other) => one.rank - other.rank).map(({ excerpt }) => excerpt);
}
