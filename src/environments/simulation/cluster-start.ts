/** Waits for programs or servers to start, and decides whether a failed start is a finding or an error. */
import { Interruption, StartupError, UnsupportedError, UsageError } from '../../core/errors.ts';
import { describeObservation } from '../../core/observed/observation-text.ts';
import type { ObservationOf } from '../../core/observed/observations.ts';
import type { Deployment, StoreFacts } from '../environment.ts';
import type { ClusterNodes } from './cluster-nodes.ts';
import { Programs } from './program/programs.ts';
import { Servers } from './server/servers.ts';
import { SetupError } from '../stores/store-start.ts';

export async function awaitSetup(
  nodes: ClusterNodes,
  programs: Programs,
  { nodes: ids, networkProfile }: Deployment,
  signal: AbortSignal,
): Promise<void> {
  await nodes.runUntil(() => programs.readyCount === ids.length || nodes.hasFailed || signal.aborted);
  requireRunning(nodes, signal);
  const [finding] = nodes.findings;
  if (finding === undefined) return;
  if (nodes.faults.affectedAtStart.length > 0) {
    nodes.loop.isAborted = nodes.hasFailedStart = true;
    return;
  }
  const delayMs = (networkProfile?.maxInitDelay ?? 0) / 1e6;
  if (delayMs === 0) throw new StartupError(finding.text);
  // The simulation delayed the `init` message on purpose, so report the failure as a finding and not as a setup error.
  const lateness = `The init message was up to ${delayMs} ms late; start timers only after init.`;
  nodes.findings[0] = { ...finding, text: finding.text.replace(/\.?$/m, `. ${lateness}`) };
}

export async function startServers(
  nodes: ClusterNodes,
  servers: Servers,
  signal: AbortSignal,
): Promise<StoreFacts | null> {
  const state = { isSettled: false, isStarted: false };
  const started = servers.start(signal);
  const settle = (): void => void (state.isSettled = true);
  started.then(() => void (state.isStarted = true)).then(settle, settle);
  await new Promise((resume) => setImmediate(resume));
  await nodes.runUntil(() => state.isSettled || nodes.failure !== undefined || signal.aborted);
  if (!state.isStarted && !signal.aborted) servers.requireUnblockedClients();
  requireRunning(nodes, signal);
  return await started.catch((error: unknown) => judgeFailedStart(nodes, error));
}

export function requireRunning(nodes: ClusterNodes, signal: AbortSignal): void {
  if (signal.aborted) throw new Interruption('Interrupted while the nodes were starting.');
  if (nodes.failure !== undefined) throw new UnsupportedError(describeObservation(nodes.failure));
}

/** Records a failed start as the run's result if a fault has disturbed the start. Otherwise rethrows the error. */
function judgeFailedStart(nodes: ClusterNodes, error: unknown): null {
  const { affectedAtStart } = nodes.faults;
  const { node = affectedAtStart[0], exit } =
    nodes.servers?.recoveries.unstartedNodes().find(({ exits }) => exits > 0) ?? {};
  if (node === undefined || !(error instanceof StartupError)) throw error;
  // A failed `setup` is not a finding, because it is test code from the store's definition and need not tolerate
  // faults.
  if (error.cause instanceof SetupError) nodes.fail({ kind: 'environment-error', message: error.message });
  else
    nodes.findings.push({
      kind: 'no-restart',
      node,
      at: nodes.loop.timeline.now(),
      text: error.message,
      ...(exit && { exit }),
    });
  nodes.loop.isAborted = nodes.hasFailedStart = true;
  return null;
}

/** Turns a failed start into an UnsupportedError if the simulation had refused a system call. */
export function explainRefusedStart(
  error: unknown,
  refusals: readonly ObservationOf<'refused-call'>[],
  alternative: string,
): unknown {
  if (refusals.length === 0 || !(error instanceof UsageError) || error instanceof UnsupportedError) return error;
  const calls = refusals.map(({ node, call }) => `${call} on ${node}`).join(' and ');
  return new UnsupportedError(
    `The start failed after the simulation had refused ${calls}, which Linux supports. Test on real time with --env ${alternative}.\n${error.message}`,
    { cause: error },
  );
}
