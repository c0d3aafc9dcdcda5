/** Draws the request of each seed of a search. */
import { UsageError } from '../../core/errors.ts';
import { seeded } from '../../core/random.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { type PlanRequest, expand } from '../../run/plan/expand.ts';
import { claimsOf } from '../../run/plan/plan.ts';
import type { ChosenEnvironment } from '../environments.ts';
import type { Measurements } from '../calibration/calibration.ts';
import { drawLiveness } from '../calibration/recovery-time.ts';
import { listAlternatives } from './draw-options.ts';
import { drawProgramRun } from './draw-program.ts';
import { type Search, defaultSearch, searches } from '../searches.ts';
import { drawSwarm, expandWidest } from './swarm.ts';

/** The probability that a seed sets an option to one of its `alternatives`. */
const alternativeProbability = 0.2;

/**
 * Returns a function that draws the request of each seed. `measured` is the result of calibrating a node program or a
 * store. Throws a UsageError if the request cannot be run.
 */
export function createSwarm(
  request: PlanRequest,
  chosen: ChosenEnvironment,
  catalogue: Catalogue,
  search: Search = defaultSearch,
  measured?: Measurements,
): (seed: number) => PlanRequest {
  if (!searches[search].hasBursts && request.faultBursts !== undefined)
    throw new UsageError(`--search ${search} does not use fault bursts. Remove either --search or --fault-pattern.`);
  const choice = { ...chosen.environment, reason: chosen.reason };
  const widest = expandWidest(request, (one) => expand(one, choice, catalogue));
  const isFixed = membersOf(widest.system).length > 0;
  const nodeCount = isFixed ? widest.plan.nodes.length : (request.nodeCount ?? widest.bug?.nodeCount);
  const nemesisInterval = request.nemesisInterval ?? widest.bug?.nemesisInterval;
  // The default workload of a store depends on its client's functions, which a worker thread does not know until it has
  // started the store. The drawn options belong to this workload.
  const workload = capabilitiesOf(widest.system).discoversOperations ? widest.plan.workload : request.workload;
  const base = { ...request, workload, nodeCount, nemesisInterval };
  if (capabilitiesOf(widest.system).isSupervised)
    return (seed) => {
      const drawn = drawProgramRun(base, widest, seed, search, measured);
      return measured === undefined ? drawn : drawLiveness(base, drawn, widest, searches[search], measured);
    };
  // An alternative is expanded on its own, because its claims determine the faults and node counts.
  const alternatives = (searches[search].isDeep === true ? listAlternatives(base, widest) : []).flatMap((setting) => {
    const other = { ...base, set: { ...base.set, ...setting } };
    try {
      const test = expandWidest(other, (one) => expand(one, choice, catalogue));
      // Without a claim, every seed would be inconclusive.
      return claimsOf(test).length === 0 ? [] : { base: other, widest: test };
    } catch (error) {
      // The user's other options rule it out.
      if (error instanceof UsageError) return [];
      throw error;
    }
  });
  return (seed) => {
    const random = seeded(seed).fork('alternatives');
    const drawn =
      alternatives.length > 0 && random.chance(alternativeProbability) ? random.pick(alternatives) : { base, widest };
    return drawSwarm(drawn.base, drawn.widest, seed, search);
  };
}
