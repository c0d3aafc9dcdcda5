/** The first run of a network sweep. It discovers which messages the services send, so that faults can target them. */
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
  /** `base` and `plan` are the settings for the later runs, which inject the faults. */
  readonly base: PlanRequest;
  readonly plan: Omit<BootPlan, 'cases'>;
  readonly work: Work;
}

/**
 * Whether the sweep's first run is good enough to plan the faults from. It is too short for the usual minimum number of
 * successful calls, but each client function must have succeeded once. Otherwise that function's messages would be
 * missing from the sweep.
 */
export function hasListedSites(boot: Boot): boolean {
  const calls = groupBy(operationsIn(boot.run.history), ({ f }) => f);
  return hasKeptClaims(boot) && [...calls.values()].every((own) => own.some(({ type }) => type === 'ok'));
}

/** The default of `--rare-message-wait`, in seconds. It outlasts the common periods of heartbeats and cleanup tasks. */
const defaultIdleTime = 31;

/** A fault that delays a message blocks one client, and further clients must make the calls that compete with it. */
const minClients = 4;

/**
 * Runs the system to discover its messages. The first attempt starts from already initialized data folders, and resets
 * all connections once. If it does not pass, the second starts from empty folders, and the third also omits the reset.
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

/**
 * Some projects cannot start from initialized data folders, which causes a `UsageError`. Ignoring it hides no other
 * mistake, because the next attempt, from empty folders, would throw that error again.
 */
const ignoreUsageError = (error: unknown): null | Promise<never> =>
  error instanceof UsageError ? null : Promise.reject(error);

/**
 * Makes the workload use one key at a time, so that all calls around a fault touch the same data. A workload of
 * transactions gets two keys.
 */
function withSerialLoad(setup: Setup): PlanRequest {
  const { workload, plan } = planTest(setup, setup.request.seed);
  const settings = { keys: keyType(workload) === undefined ? 2 : 1, 'operations-per-key': 1_000 };
  const concurrency = `${Math.max(2, Math.ceil(minClients / plan.nodes.length))}n`;
  return withLoad({ ...setup, request: { ...setup.request, concurrency } }, { rate: 10, concurrency, settings });
}
