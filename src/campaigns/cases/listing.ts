/** Runs a simulation without saving it, and records its disk calls and the messages between its services. */
import type { DiskCall } from '../../core/observed/disk-calls.ts';
import { UsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Deployment, Environment, SentMessage } from '../../environments/environment.ts';
import type { TimedCall } from '../../report/bug-facts.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { mainPhaseStart, marksOf } from '../../run/history/marks.ts';
import type { RunSettings } from '../../run/settings.ts';
import { note } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest } from '../run-test.ts';
import { withStartLogs } from '../start-logs.ts';
import { runTrial } from '../trial.ts';

export interface ListedCall extends DiskCall {
  readonly node: NodeId;
  readonly at: number;
}

/**
 * A run with its disk calls and messages. Their times are in nanoseconds since the start of the main phase, so they are
 * negative while the nodes first start.
 */
export interface Listing {
  readonly request: PlanRequest;
  readonly nodes: readonly NodeId[];
  readonly calls: readonly ListedCall[];
  readonly messages: readonly SentMessage[];
  readonly run: FinishedRun;
  /** How long the run took in wall-clock time. A sweep expects each of its test cases to take about as long. */
  readonly seconds: number;
}

interface Listeners {
  readonly onCall?: ((call: TimedCall) => void) | undefined;
  readonly onMessage?: ((message: SentMessage) => void) | undefined;
}

/**
 * Wraps an environment, so that each deployment reports its disk calls and TCP messages to the listeners that
 * `listenersFor` returns for that deployment.
 */
export const listening = (
  environment: Environment,
  listenersFor: (deployment: Deployment) => Listeners,
): Environment => ({
  ...environment,
  deploy(deployment, signal) {
    const { onCall, onMessage } = listenersFor(deployment);
    const onDiskCall: Deployment['onDiskCall'] = onCall && ((node, at, call) => onCall({ ...call, node, at }));
    return environment.deploy({ ...deployment, onDiskCall, onTcpMessage: onMessage }, signal);
  },
});

interface ListingPlan extends Pick<RunSettings, 'director' | 'recorder'>, Pick<Listeners, 'onMessage'> {
  /**
   * Builds the run's request. `runListing` calls it again after the store has started, because the workload depends on
   * which functions the store's client offers.
   */
  readonly request: () => PlanRequest;
  /** Calls and messages from this time on are left out. It counts from the start of the main phase. */
  readonly end: number;
  readonly listsCalls?: boolean;
  readonly listsMessages?: boolean;
}

export async function runListing(
  setup: Setup,
  { request, end, listsCalls = false, listsMessages = false, onMessage, ...directing }: ListingPlan,
  signal: AbortSignal,
): Promise<Listing> {
  const completed = (): Test => planTest({ ...setup, request: request() }, setup.request.seed);
  const test = completed();
  using grace = new GracePeriod(signal, test.system);
  const calls = [] as ListedCall[];
  const messages = [] as SentMessage[];
  // `add` restarts this timer at the first disk call or message, so that one-time compilation is not measured.
  let startedAt = performance.now();
  const add = <T>(list: T[], item: T): void => {
    if (calls.length + messages.length === 0) startedAt = performance.now();
    list.push(item);
  };
  const environment = listening(setup.standIn ?? grace.cuttingOff, () => ({
    onCall: listsCalls ? (call) => add(calls, call) : undefined,
    onMessage: listsMessages ? (message) => add(messages, message) : onMessage,
  }));
  const runWith = (logFolder?: string) => runTrial({ ...directing, test, completed, environment, logFolder, signal });
  const finished = await (test.system.kind === 'store' ? withStartLogs(setup, 'sweep', runWith) : runWith());
  const mainAt = mainPhaseStart(marksOf(finished.history)) ?? Infinity;
  const rebase = <T extends { readonly at: number }>(list: readonly T[]): readonly T[] =>
    list.map((one) => ({ ...one, at: one.at - mainAt })).filter(({ at }) => at < end);
  const listed = { calls: rebase(calls), messages: rebase(messages), seconds: (performance.now() - startedAt) / 1000 };
  return { request: request(), nodes: test.plan.nodes, run: finished, ...listed };
}

/**
 * Whether a sweep should install the store once, and copy the data folders for each test case. That pays off if the
 * first start makes most of the disk calls. Measured times would differ between machines, and all shards of a sweep
 * must decide alike, so this counts calls.
 */
export const canPrepare = (setup: Setup, { calls }: Listing): boolean =>
  2 * calls.filter(({ at }) => at <= 0).length > calls.length &&
  canPlan({ ...setup, request: { ...setup.request, prepared: true } });

export function canPlan(setup: Setup): boolean {
  try {
    planTest(setup, setup.request.seed);
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

/**
 * Awaits a run that the caller can do without. If the run does not pass, returns null and shows the user `consequence`,
 * such as "A cluster of one node is not swept."
 */
export async function tryBaseline<T extends Listing>(
  setup: Setup,
  consequence: string,
  running: Promise<T>,
): Promise<T | null> {
  const skip = (reason: string): null => {
    note(setup.observer, `${consequence} ${reason.split('\n', 1).join('')}`);
    return null;
  };
  return await running.then(
    (one) => (one.run.report.outcome.exitCode === 0 ? one : skip(one.run.report.outcome.headline)),
    (error: unknown) => (error instanceof UsageError ? skip(error.message) : Promise.reject(error)),
  );
}
