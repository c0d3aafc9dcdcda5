/**
 * Measures both trade-offs of PACELC (Abadi 2012) for every option set that has a claim: consistency and availability
 * under one partition, and latency and messages without faults. The results depend only on the code and the seed.
 */
import { seconds } from '../../core/time.ts';
import { type ServedCounts, measureAvailability } from '../../run/facts/availability.ts';
import { type Latency, measureLatency } from '../../run/facts/latency.ts';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import { type PlanRequest, expand } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { primaryCutOff, withConfinedClients } from '../../run/plan/situations.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { isFailing } from '../seed-result.ts';
import {
  type MeasurePlan,
  type Measurement,
  type Verdicts,
  combineAvailability,
  combineVerdicts,
  listOptionSets,
} from './measure.ts';
import { ownedBy } from '../../core/options/settings.ts';
import { runTrial } from '../trial.ts';

/** The settings of the runs, which the page lists. Times are in seconds, except `linkDelay`. */
export const capConditions = {
  workload: 'converge',
  clientsPerNode: 4,
  rate: 100,
  timeout: 1,
  timeLimit: 9,
  partitionFrom: 1,
  partitionUntil: 8,
  /**
   * The warmup time. With a partition, it allows for failover. Without one, it allows for opening sessions and filling
   * caches.
   */
  warmUp: 3,
  /** The number of runs with the partition. */
  seeds: 2,
  /** The delay of each link, in milliseconds. */
  linkDelay: 5,
} as const;

export interface CapMeasurement extends Pick<Measurement, 'system' | 'set' | 'accusations' | 'gaps'> {
  readonly nodeCount: number;
  readonly partitioned: { readonly models: Verdicts; readonly majority: ServedCounts; readonly minority: ServedCounts };
  readonly healthy: {
    readonly read: Latency | null;
    readonly write: Latency | null;
    /** Messages between nodes, including heartbeats. */
    readonly messagesPerOperation: number;
    /** Messages between nodes in a run without operations. */
    readonly idleMessagesPerSecond: number;
  };
}

type Subject = Pick<Measurement, 'system' | 'set'>;

/** Whether a claim of the option set covers reads and writes. */
const hasRegisterClaim = ({ set }: Subject): boolean =>
  set.claims.some(({ operations }) => operations.includes('read') && operations.includes('write'));

/** Resolves to null if the signal aborts. Rejects if a run throws. */
export async function measureCap(plan: MeasurePlan): Promise<readonly CapMeasurement[] | null> {
  const measured: CapMeasurement[] = [];
  for (const subject of listOptionSets(plan.catalogue).filter(hasRegisterClaim)) {
    if (plan.signal.aborted) return null;
    plan.note(`${subject.system}, ${subject.set.title}`);
    measured.push(await measureSubject(plan, subject));
  }
  return plan.signal.aborted ? null : measured;
}

async function measureSubject(plan: MeasurePlan, subject: Subject): Promise<CapMeasurement> {
  const { linkDelay, partitionFrom, partitionUntil, seeds } = capConditions;
  const warmUp = seconds(capConditions.warmUp);
  const network = { delay: linkDelay, client: linkDelay, slow: 0, loss: 0, duplicate: 0 };
  const test = planRun(plan, subject, { network });
  const loaded = await execute(plan, test);
  const idle = await execute(plan, withoutOperations(test));
  const { nodes } = test.plan;
  const schedule = primaryCutOff(nodes, partitionFrom, partitionUntil);
  const partitioned: FinishedRun[] = [];
  for (let seed = plan.seed; seed < plan.seed + seeds; seed++)
    partitioned.push(await execute(plan, planRun(plan, subject, { schedule, seed })));
  const served = partitioned.map(({ history }) => measureAvailability(history, nodes, warmUp));
  const { majority, minority } = combineAvailability(served);
  const name = `${subject.system}, ${subject.set.title}`;
  return {
    ...subject,
    nodeCount: nodes.length,
    partitioned: { models: combineVerdicts(partitioned), majority, minority },
    healthy: {
      read: measureLatency(loaded.history, 'read', warmUp),
      write: measureLatency(loaded.history, 'write', warmUp),
      messagesPerOperation: loaded.report.messages?.perOperation?.servers ?? 0,
      idleMessagesPerSecond: (idle.report.messages?.servers ?? 0) / idle.report.durations.run,
    },
    accusations: [loaded, idle, ...partitioned].flatMap(({ report }) =>
      isFailing(report.outcome) ? [`${name}, seed ${report.plan.seed}: ${report.outcome.headline}`] : [],
    ),
    gaps: served.some(({ recoveries }) => recoveries.length === 0) ? [`${name}: a partition was not confirmed.`] : [],
  };
}

function planRun(
  { catalogue, environment, reason, seed }: MeasurePlan,
  { system, set }: Subject,
  more: Partial<Pick<PlanRequest, 'network' | 'schedule' | 'seed'>>,
): Test {
  const { workload, clientsPerNode, rate, timeLimit, timeout } = capConditions;
  const request: PlanRequest = {
    system,
    workload,
    set: ownedBy('system', set.values),
    concurrency: `${clientsPerNode}n`,
    rate,
    timeLimit,
    attemptTimeout: timeout,
    operationTimeout: timeout,
    seed,
    ...more,
  };
  return expand(request, { ...environment, reason }, catalogue);
}

const noCalls: Test['workload']['generator'] = () => ({ next: () => ({ kind: 'done' }) });

const withoutOperations = (test: Test): Test => ({
  ...test,
  workload: { ...test.workload, generator: noCalls, final: noCalls },
});

const execute = ({ environment, signal }: MeasurePlan, test: Test): Promise<FinishedRun> =>
  runTrial({
    test,
    environment: withConfinedClients(environment),
    limits: { ...defaultCheckLimits, workers: 0 },
    signal,
  });
