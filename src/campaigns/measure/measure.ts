/**
 * Measures every option set of every system in simulation: which models held, how many operations were served during
 * faults, and how quickly the cluster recovered. The runs depend only on the seed, so the same code gives the same
 * numbers on every machine.
 */
import { nodeNames } from '../../core/ids.ts';
import { type Duration, nanoseconds } from '../../core/time.ts';
import {
  type Availability,
  type ServedCount,
  type ServedCounts,
  measureAvailability,
} from '../../run/facts/availability.ts';
import { findBoundaryModels } from '../../run/judge/models/consistency.ts';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { type PlanRequest, expand } from '../../run/plan/expand.ts';
import { type OptionSet, systemOptionSets, withFallbacks, workloadFallbacks } from '../../run/plan/options.ts';
import { minorityAway, noMajority, oneDown } from '../../run/plan/situations.ts';
import { restrictTo, unsupported } from '../../run/plan/workload-support.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { RunSettings } from '../../run/settings.ts';
import { isFailing } from '../seed-result.ts';
import { ownedBy } from '../../core/options/settings.ts';
import { runTrial } from '../trial.ts';

/** The settings shared by all runs. The generated page lists them. */
export const conditions = {
  /** The cluster size, unless the system has a default of its own. */
  nodeCount: 5,
  rate: 100,
  /** In seconds. */
  timeLimit: 24,
  /** In seconds. */
  nemesisInterval: 2,
  /** The timeout in seconds, for both a single attempt and the whole operation. */
  timeout: 1,
} as const;

export type SituationName = 'minorityAway' | 'noMajority' | 'oneDown';
const situations = { minorityAway, noMajority, oneDown };
const situationNames = Object.keys(situations) as readonly SituationName[];

export interface MeasurePlan {
  readonly catalogue: Catalogue;
  readonly environment: RunSettings['environment'];
  readonly reason: string;
  readonly seed: number;
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface Measurement {
  readonly system: string;
  readonly set: OptionSet;
  readonly models: Verdicts;
  readonly situations: { readonly [name in SituationName]: Availability };
  /**
   * The time from healing all faults until the last replica had its final value; null if the replicas never converged.
   */
  readonly agreedAfter: Duration | null;
  /** Set if no run had replicas to compare. */
  readonly hasNoReplicas?: true;
  /** One message for each run with a violation or a finding. */
  readonly accusations: readonly string[];
  /** One message for each measured situation in which the fault was never confirmed to take effect. */
  readonly gaps: readonly string[];
}

/** The model verdicts over several runs. `held` lists the strongest models that held in every run. */
export interface Verdicts {
  readonly runs: number;
  readonly held: readonly string[];
  readonly broken: readonly string[];
  readonly undecided: readonly string[];
}

/**
 * Lists the claims of every option set. Stores are omitted, because they must be installed and are slow to simulate.
 */
export const listOptionSets = ({ systems }: Catalogue): readonly Pick<Measurement, 'system' | 'set'>[] =>
  Object.values(systems).flatMap((system) =>
    system.kind === 'protocol'
      ? systemOptionSets(system, nodeNames(system.nodeCount ?? conditions.nodeCount)).map((set) => ({
          system: system.name,
          set,
        }))
      : [],
  );

/** Resolves to null if the signal aborts. Rejects if a run throws. */
export async function measure(plan: MeasurePlan): Promise<readonly Measurement[] | null> {
  const measured: Measurement[] = [];
  for (const { system, set } of listOptionSets(plan.catalogue)) {
    if (plan.signal.aborted) return null;
    plan.note(`${system}, ${set.title}`);
    measured.push(await measureSet(plan, system, set));
  }
  return plan.signal.aborted ? null : measured;
}

async function measureSet(plan: MeasurePlan, system: string, set: OptionSet): Promise<Measurement> {
  const runs = new Map<string, FinishedRun[]>();
  for (const workload of workloadsFor(plan.catalogue, system, set.values))
    for (const name of [...situationNames, everything] as const)
      runs.set(name, [...(runs.get(name) ?? []), await runOne(plan, system, set, workload, name)]);
  const nodes = nodeNames(set.nodeCount);
  const availabilityIn = (name: SituationName): Availability =>
    combineAvailability((runs.get(name) ?? []).map(({ history }) => measureAvailability(history, nodes)));
  const all = [...runs.values()].flat();
  const name = `${system}, ${set.title}`;
  const measured = {
    minorityAway: availabilityIn('minorityAway'),
    noMajority: availabilityIn('noMajority'),
    oneDown: availabilityIn('oneDown'),
  };
  return {
    system,
    set,
    models: combineVerdicts(withinAssumptions(all, set)),
    situations: measured,
    agreedAfter: maxConvergenceTime(all),
    ...(all.every(({ report }) => report.convergence === undefined) ? { hasNoReplicas: true } : {}),
    accusations: all.flatMap(({ report }) =>
      isFailing(report.outcome) ? [`${name}, ${report.plan.nemeses.join(',')}: ${report.outcome.headline}`] : [],
    ),
    gaps: situationNames.flatMap((one) =>
      measured[one].recoveries.length === 0 ? [`${name}: no ${situations[one].name} fault was confirmed.`] : [],
    ),
  };
}

/**
 * The name of the run that combines all nemeses, as far as the simulation supports them and the claims allow them. This
 * run contributes to the model verdicts, but not to availability.
 */
const everything = 'everything';

function runOne(
  { catalogue, environment, reason, seed, signal }: MeasurePlan,
  system: string,
  { values, nodeCount }: OptionSet,
  workload: string,
  situation: SituationName | typeof everything,
): Promise<FinishedRun> {
  const { rate, timeLimit, nemesisInterval, timeout } = conditions;
  const nemesis = situation === everything ? null : situations[situation];
  const request: PlanRequest = {
    system,
    workload,
    nemesis: [nemesis?.name ?? 'all'],
    set: ownedBy('system', values),
    nodeCount,
    rate,
    timeLimit,
    nemesisInterval,
    attemptTimeout: timeout,
    operationTimeout: timeout,
    seed,
  };
  const nemeses = nemesis === null ? catalogue.nemeses : { [nemesis.name]: nemesis };
  const test = expand(request, { ...environment, reason }, { ...catalogue, nemeses });
  const limits = { ...defaultCheckLimits, workers: 0 };
  return runTrial({ test, environment, limits, signal });
}

/**
 * Selects a set of workloads that together cover every checkable model. Skips a workload if the system does not support
 * it, or if it covers no further model. Workloads that compare replicas are preferred.
 */
export function workloadsFor(
  { systems, workloads }: Catalogue,
  name: string,
  values: OptionSet['values'] = {},
): readonly string[] {
  const found = systems[name];
  if (found === undefined) return [];
  const system = restrictTo(found, { bug: null, values: withFallbacks(found.options, values) });
  const decided = new Set<string>();
  const inOrder = Object.values(workloads).toSorted(
    (one, other) => Number(other.peeks ?? false) - Number(one.peeks ?? false),
  );
  return inOrder.flatMap((workload) => {
    const isSupported = unsupported(workload, system, workloadFallbacks(workload, system)).length === 0;
    const models = workload.decides.map(({ model }) => model);
    if (!isSupported || models.every((model) => decided.has(model))) return [];
    for (const model of models) decided.add(model);
    return [workload.name];
  });
}

type Valid = true | false | 'unknown';

/** Keeps only the runs whose faults stayed within the assumptions of at least one claim. */
const withinAssumptions = (runs: readonly FinishedRun[], { claims }: OptionSet): readonly FinishedRun[] =>
  runs.filter(({ report }) => claims.length === 0 || report.models.some((model) => model.judged));

export function combineVerdicts(runs: readonly FinishedRun[]): Verdicts {
  const verdicts = new Map<string, Valid>();
  for (const { report } of runs)
    for (const { model, valid } of report.models) verdicts.set(model, worse(verdicts.get(model), valid));
  const reports = [...verdicts].map(([model, valid]) => ({ model, valid }));
  const { holds, breaks } = findBoundaryModels(reports);
  // Eventual consistency is handled separately, because it neither implies nor is implied by another model.
  const eventual = (wanted: Valid): readonly string[] => (verdicts.get('eventual') === wanted ? ['eventual'] : []);
  return {
    runs: runs.length,
    held: [...holds, ...eventual(true)],
    broken: [...breaks, ...eventual(false)],
    undecided: reports.flatMap(({ model, valid }) => (valid === 'unknown' ? [model] : [])),
  };
}

/** Combines two verdicts. False takes precedence over unknown, and unknown over true. */
const worse = (one: Valid | undefined, other: Valid): Valid => {
  if (one === false || other === false) return false;
  return one === 'unknown' || other === 'unknown' ? 'unknown' : true;
};

/** Returns the longest convergence time, or null if some run did not converge or no run compared replicas. */
function maxConvergenceTime(runs: readonly FinishedRun[]): Duration | null {
  const after = runs.flatMap(({ report }) => (report.convergence === undefined ? [] : [report.convergence.after]));
  return after.length === 0 || after.includes(null) ? null : nanoseconds(Math.max(...after.map(Number)));
}

/** Combines several runs of one situation. */
export function combineAvailability(all: readonly Availability[]): Availability {
  return {
    majority: sumByOperation(all.map(({ majority }) => majority)),
    minority: sumByOperation(all.map(({ minority }) => minority)),
    recoveries: all.flatMap(({ recoveries }) => recoveries),
  };
}

function sumByOperation(all: readonly ServedCounts[]): ServedCounts {
  const total = new Map<string, ServedCount>();
  for (const shares of all)
    for (const [f, { tried, served }] of Object.entries(shares)) {
      const before = total.get(f) ?? { tried: 0, served: 0 };
      total.set(f, { tried: before.tried + tried, served: before.served + served });
    }
  return Object.fromEntries(total);
}
