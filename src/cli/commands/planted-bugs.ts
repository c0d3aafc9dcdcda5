/** Lists the planted bugs in the catalogue and builds the runs that search for them. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { defaultSearch } from '../../campaigns/searches.ts';
import type { BugTarget } from '../../campaigns/measure/scoreboard.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { catalogue } from '../../catalogue/built-in.ts';
import type { ChosenEnvironment } from '../../campaigns/environments.ts';
import { createSwarm } from '../../campaigns/explore/seed-draws.ts';
import { programName } from '../../campaigns/installation.ts';
import type { SeedPool } from '../../campaigns/seeds/seed-pool.ts';
import { planTest } from '../../campaigns/run-test.ts';
import { ownedBy } from '../../core/options/settings.ts';
import { currentNemesisName } from '../../core/options/aliases.ts';

export interface PlantedBugRequest {
  readonly system: string;
  readonly bug: string;
  /** The request without the bug, but with the options, workload and nodes that the bug needs. */
  readonly request: PlanRequest;
}

export interface BugFilter {
  readonly system?: string | undefined;
  readonly bug?: string | undefined;
  /** Overrides the nemeses that the bug lists. */
  readonly nemesis?: string | undefined;
}

/** Lists the planted bugs that match the filter. Throws a UsageError if none do. */
export function plantedBugs({
  system: systemName,
  bug: bugName,
  nemesis,
}: BugFilter = {}): readonly PlantedBugRequest[] {
  const { systems } = catalogue;
  if (systemName !== undefined && !Object.hasOwn(systems, systemName))
    throw unknownName('system', systemName, Object.keys(systems));
  const all = Object.values(systems)
    .filter(({ name }) => systemName === undefined || name === systemName)
    .flatMap(({ name, bugs }) =>
      bugs.map((bug): PlantedBugRequest => {
        const { nemeses, workload, nodeCount, nemesisInterval } = bug;
        const set = { ...ownedBy('system', bug.options), ...ownedBy('workload', bug.workloadOptions ?? {}) };
        return {
          system: name,
          bug: bug.name,
          request: {
            system: name,
            workload,
            nemesis: nemesis?.split(',').map((one) => currentNemesisName(one.trim())) ?? nemeses,
            nodeCount,
            nemesisInterval,
            set,
            seed: 0,
            liveness: true,
          },
        };
      }),
    );
  const wanted = all.filter(({ bug }) => bugName === undefined || bug === bugName);
  if (wanted.length > 0) return wanted;
  if (bugName !== undefined) throw unknownName('bug', bugName, [...new Set(all.map(({ bug }) => bug))]);
  throw new UsageError(`The system ${systemName} has no planted bugs.`);
}

/**
 * Returns functions that draw each seed's request with and without the bug. The two requests are otherwise identical.
 */
export function drawRequests(
  { bug, request }: PlantedBugRequest,
  chosen: ChosenEnvironment,
): Readonly<Record<'buggy' | 'correct', (seed: number) => PlanRequest>> {
  const correct = createSwarm(request, chosen, catalogue, defaultSearch);
  return { buggy: (seed) => ({ ...correct(seed), bug }), correct };
}

export function createTarget(
  planted: PlantedBugRequest,
  chosen: ChosenEnvironment,
  pool: Pick<SeedPool, 'runners'>,
): BugTarget {
  const { buggy, correct } = drawRequests(planted, chosen);
  const repeat = (requestFor: (seed: number) => PlanRequest) => (seed: number) =>
    repeatCommand(planTest({ request: requestFor(seed), chosen, catalogue }, seed), programName());
  return {
    system: planted.system,
    bug: planted.bug,
    buggy: pool.runners(buggy),
    blind: pool.runners((seed) => ({ ...buggy(seed), assertions: false })),
    correct: pool.runners(correct),
    controlKey: JSON.stringify(planted.request),
    repeat: { buggy: repeat(buggy), correct: repeat(correct) },
  };
}
