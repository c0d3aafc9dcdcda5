/** Shrinks a failure by editing its script, within a budget, and saves the result as a run of its own. */
import { traitsOf } from '../../core/environment-traits.ts';
import { HarnessError } from '../../core/errors.ts';
import { describeUnrepeatable } from '../../run/plan/command.ts';
import { resolve } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { programName } from '../installation.ts';
import { isStall, requireShrinkable } from '../trials/failure.ts';
import { withScriptOutcome } from './bug-script.ts';
import { type ShrinkRunResult, type ShrinkSettings, runShrunk } from './saved-result.ts';
import { shrinkCommands } from './shrink-commands.ts';
import { ShrinkSession } from './shrink-session.ts';
import { shrinkSimulation } from './shrink-simulation.ts';

/** Shrinks a run. Aborting the signal ends the search early, and the smallest run so far is saved. */
export async function shrinkRun(settings: ShrinkSettings, signal: AbortSignal): Promise<ShrinkRunResult> {
  requireShrinkable(settings.failure, settings.plan);
  const test = resolve(settings.plan, settings.catalogue);
  using session = new ShrinkSession(settings, test.system, signal);
  const result = await shrinkScript(settings, test, session);
  return result.kind === 'shrunk' ? { ...result, run: await withScriptOutcome(result.run, session.ended) } : result;
}

async function shrinkScript(settings: ShrinkSettings, test: Test, session: ShrinkSession): Promise<ShrinkRunResult> {
  const { plan, recorded } = settings;
  const result = recorded === undefined ? null : await shrinkCommands({ ...settings, recorded }, session);
  if (result !== null) return result;
  if (recorded !== undefined && session.isOver) return { kind: 'unfinished' };
  if (!traitsOf(plan.environment).isDeterministic) return { kind: 'gone' };
  return await shrinkTimedScript(settings, test, session);
}

/** Records the simulated run with its exact times and random choices, and shrinks that script. */
async function shrinkTimedScript(
  settings: ShrinkSettings,
  test: Test,
  session: ShrinkSession,
): Promise<ShrinkRunResult> {
  const { failure, from, original, pool } = settings;
  let repeatWarning: string | undefined;
  const compared = compareWith(original, (text) => void (repeatWarning = text));
  const {
    plan,
    hasAbandonedTrials,
    warning = repeatWarning,
  } = await session.search(
    'Recording the run',
    (abandon) => pool.trialRunners(abandon),
    (tools) => shrinkSimulation({ test, failure, from, ...compared, ...tools }),
  );
  if (plan === null) return { kind: hasAbandonedTrials ? 'unfinished' : 'gone' };
  const where = { environment: session.grace.abandoning, signal: new AbortController().signal };
  const finished = await runShrunk(settings, session, plan, where);
  if ('kind' in finished) return finished;
  // Check for nondeterminism. Shrinking a stall uses shorter waits, so it may never have repeated the original run
  // exactly. Compare the traces of the shrunk script's last trial and of its saved run instead.
  const traces = new Set([plan.shrunk?.trace ?? [], finished.report.trace?.hash ?? []].flat());
  const hasChanged = isStall(failure) && !hasAbandonedTrials && traces.size > 1;
  const warnings = [warning ?? (hasChanged ? otherSteps : []), finished.warnings].flat();
  if (finished.verdict === 'recurred') return { kind: 'shrunk', run: { ...finished, warnings } };
  session.discard();
  // The saved run did not fail. That is no error if trials were aborted, because the script may never have been
  // verified.
  if (hasAbandonedTrials || session.isOver) return { kind: 'unfinished' };
  const problem = 'The shrunk run did not fail when it was repeated.';
  const limit = describeUnrepeatable(resolve(plan, settings.catalogue), programName());
  if (limit !== null) return { kind: 'unrepeatable', reason: `${problem} ${limit}` };
  throw new HarnessError(`${problem} Check that the system is deterministic, with explore --check-determinism.`);
}

const otherSteps =
  'The run took other steps when it was repeated. If the system has not changed, find the first difference with explore --check-determinism.';

function compareWith(original: ShrinkSettings['original'], warn: (text: string) => void) {
  if (original == null) return {};
  const { counts, faults, trace } = original;
  const onRepeat = (hash: string): void => {
    if (hash !== (trace?.hash ?? hash)) warn(otherSteps);
  };
  return { operations: counts.ok + counts.fail + counts.info, faults: faults.length, onRepeat };
}
