/** The first boot of a network sweep. It has no cases, and lists the messages between the services. */
import { operationsIn } from 'knossos-ts';
import { UsageError } from '../../../core/errors.ts';
import { groupBy } from '../../../core/group-by.ts';
import { seconds } from '../../../core/time.ts';
import { keyType } from '../../../run/plan/checkable-claims.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { note } from '../../events.ts';
import type { NetworkSweepOptions } from '../../options.ts';
import { type Setup, planTest } from '../../run-test.ts';
import { withLoad } from '../../cases/baseline.ts';
import { canPlan } from '../../cases/listing.ts';
import { defaultHold, withTimeouts } from '../network/message-fault.ts';
import type { BootPlan } from './boot-program.ts';
import { type Boot, hasKeptClaims, runBoot } from './boot.ts';
import { type Work, estimateWork } from './work.ts';

export interface FirstBoot extends Boot {
  /** The request and the plan of the other boots. */
  readonly base: PlanRequest;
  readonly plan: Omit<BootPlan, 'cases'>;
  readonly work: Work;
}

/**
 * Whether the other boots can build on this one. It is too short for the usual minimum number of successful calls, but
 * each function must have worked once. Otherwise its messages would be missing from the sweep.
 */
export function hasListedSites(boot: Boot): boolean {
  const calls = groupBy(operationsIn(boot.run.history), ({ f }) => f);
  return hasKeptClaims(boot) && [...calls.values()].every((own) => own.some(({ type }) => type === 'ok'));
}

/** The default of `--rare-message-wait`, in seconds. It outlasts the common periods of heartbeats and cleanup tasks. */
const defaultIdleTime = 31;

/** A hold needs a client for the held call, and some for the calls that compete with it. */
const minClients = 4;

/**
 * Starts from prepared data folders and resets all connections once. If that boot does not pass, it is repeated from
 * empty folders, and then without the reset.
 */
export async function runFirstBoot(
  setup: Setup,
  { hold = defaultHold }: Pick<NetworkSweepOptions, 'hold'>,
  signal: AbortSignal,
): Promise<FirstBoot> {
  const times = { idle: seconds(setup.request.timeLimit ?? defaultIdleTime), hold: seconds(hold) };
  const list = async (prepared: true | undefined, listsReconnect: boolean): Promise<FirstBoot> => {
    const request = (): PlanRequest => ({ ...withTimeouts(withSerialLoad(setup), hold), prepared });
    const boot = await runBoot(setup, request, { ...times, cases: [], cycles: null, listsReconnect }, signal);
    const work = estimateWork(boot.run.report.trace?.events ?? 0, boot.steps, boot.cycles);
    return { ...boot, base: request(), plan: { ...times, cycles: boot.cycles }, work };
  };
  const isFinal = (boot: FirstBoot): boolean => signal.aborted || hasListedSites(boot);
  const canPrepare = canPlan({ ...setup, request: { ...setup.request, prepared: true } });
  const prepared = canPrepare ? await list(true, true).catch(ignoreUsageError) : null;
  if (prepared !== null && isFinal(prepared)) return prepared;
  const empty = await list(undefined, true);
  if (isFinal(empty)) {
    if (prepared !== null && !signal.aborted) note(setup.observer, startsEmpty);
    return empty;
  }
  const plain = await list(undefined, false);
  if (hasListedSites(plain)) note(setup.observer, omitsReconnecting);
  return plain;
}

const startsEmpty = 'Each boot starts from empty data folders, because a run from prepared ones did not pass.';
const omitsReconnecting =
  'The messages of reconnecting are not swept, because a run with a reset of all connections did not pass.';

/** Some projects cannot be prepared. Any other mistake shows again in the boot from empty folders. */
const ignoreUsageError = (error: unknown): null | Promise<never> =>
  error instanceof UsageError ? null : Promise.reject(error);

/** One key is in use at a time, so that all calls of a case meet. A transaction needs two. */
function withSerialLoad(setup: Setup): PlanRequest {
  const { workload, plan } = planTest(setup, setup.request.seed);
  const settings = { keys: keyType(workload) === undefined ? 2 : 1, 'operations-per-key': 1_000 };
  const concurrency = `${Math.max(2, Math.ceil(minClients / plan.nodes.length))}n`;
  return withLoad({ ...setup, request: { ...setup.request, concurrency } }, { rate: 10, concurrency, settings });
}
