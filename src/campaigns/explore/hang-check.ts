/**
 * Finds out whether a command that got no reply has hung or was only slow, like a SQL query on large tables. The check
 * first removes as many of the earlier commands as it can, using a short timeout, so that the store holds little data. It
 * then runs the remaining commands with a long timeout (see workloads/commands/hangs.ts).
 */
import { addAbortListener } from 'node:events';
import { type CommandSupport, mayBeSlow, readDump, runCommand } from '../../core/store-commands.ts';
import { type Duration, nanoseconds, seconds } from '../../core/time.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import type { CallAction, Script } from '../../run/plan/script.ts';
import { unlessAborted } from '../environments.ts';
import { IsolatedWorker } from '../seeds/isolated-worker.ts';
import { shrinkingOf } from '../shrink/load-shrinking.ts';
import { shrinkSequence } from '../shrink/sequence-search.ts';
import type { Waits } from '../trials/brief-calls.ts';
import { type Candidate, scriptedPlan } from '../trials/edits.ts';
import type { Property } from '../../generators/workload.ts';
import type { TrialRunner } from '../trials/candidate.ts';
import type { FailureId } from '../../report/failure-id.ts';

const failureOf = ({ workload }: Test): FailureId => ({
  kind: 'violation',
  claim: (workload.property as Property).name,
});
const shortWaits: Waits = { dump: seconds(1), settling: seconds(0.1), reply: seconds(1) };
/** Limits how long the check may spend on removing commands. `work` is an estimate of CPU seconds (see trials/work.ts). */
const budget = { work: 90, timeUsed: () => 0 };

/** The range of timeouts for running the shrunk script. The first run uses `min`. */
const timeouts = { min: seconds(16), max: seconds(300) };
const maxLongRuns = 3;
/** A server that uses the CPU for more than this fraction of the wait is computing, and not blocked. */
const busyFraction = 0.2;
/** A safety factor. The check estimates how long it must wait to prove a hang, and multiplies the estimate by this. */
const margin = 1.3;

/** A script whose last command has hung, and the timeout with which a run shows that. */
export interface Hang {
  readonly candidate: Candidate;
  readonly timeout: Duration;
}

export interface HangSuspect {
  readonly test: Test;
  /** The commands and faults of the seed, up to the command that got no reply. */
  readonly script: Script;
  readonly images: StoreImages;
  readonly maxCores: number | undefined;
}

/**
 * Tries to reproduce the missing reply with a few commands and no faults. Returns null if that does not show a hang.
 * @throws UsageError if the store does not run on isolated processes.
 */
export async function findHang(
  { test, script, images, maxCores }: HangSuspect,
  signal: AbortSignal,
): Promise<Hang | null> {
  const { syntax } = (test.system as StoreSystem).commands as CommandSupport;
  const calls = script.actions.filter((one): one is CallAction => one.type === 'call');
  const last = calls.findLast(({ f }) => f === runCommand);
  const earlier = calls.slice(0, last && calls.indexOf(last));
  const dump = earlier.findLast(({ f }) => f === readDump);
  if (last === undefined || dump === undefined || mayBeSlow(syntax, last.value)) return null;
  const quick = earlier.filter(({ f, value }) => f !== runCommand || !mayBeSlow(syntax, value));
  // Dump the store's data just before the last command, to see how much data that command works on.
  const actions = [...quick, { ...dump, at: last.at }, last];

  const worker = new IsolatedWorker(maxCores);
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(() => worker.close());
  cleanup.use(addAbortListener(signal, () => void worker.close()));
  const runCandidate: TrialRunner = async (request) => {
    signal.throwIfAborted();
    const result = await unlessAborted(worker.trial(request, images), signal);
    signal.throwIfAborted();
    return { steps: 0, work: 0, ...result, failed: (result?.unanswered && result.failed) ?? null };
  };
  const shrunk = await shrinkSequence({
    plan: test.plan,
    original: { nodes: test.plan.nodes, concurrency: 1, script: { ...script, actions } },
    failure: failureOf(test),
    object: undefined,
    lastCommand: last.value,
    syntax,
    minNodes: shrinkingOf(test).minNodes(test),
    maxAttempts: 1,
    runner: (request) => runCandidate({ ...request, waits: shortWaits }),
    budget,
    onChange: () => {},
  });
  if (shrunk === null) return null;
  const timeout = await waitForReply(scriptedPlan(test.plan, shrunk.candidate), failureOf(test), runCandidate);
  return timeout === null ? null : { candidate: shrunk.candidate, timeout };
}

/**
 * Runs the shrunk script with growing timeouts, and returns the first one that is long enough to prove a hang. Returns
 * null if the command gets a reply, or if no run proves a hang.
 */
async function waitForReply(plan: RunPlan, failure: FailureId, runCandidate: TrialRunner): Promise<Duration | null> {
  let timeout: Duration = timeouts.min;
  for (let run = 0; run < maxLongRuns && timeout <= timeouts.max; run++) {
    const times = { attemptTimeout: timeout, operationTimeout: nanoseconds(2 * timeout) };
    const { failed, unanswered, serverSeconds = 0 } = await runCandidate({ plan: { ...plan, ...times }, failure });
    if (unanswered === undefined || (failed === null && unanswered.minWait <= timeout)) return null;
    // On a busy machine, a slow command may get only part of a core. If it gets half a core, for example, wait twice as
    // long.
    const share = Math.min(1, seconds(serverSeconds) / timeout);
    const needed = unanswered.minWait / (share > busyFraction ? share : 1);
    if (failed !== null && needed <= timeout) return timeout;
    timeout = nanoseconds(Math.ceil(margin * needed));
  }
  return null;
}
