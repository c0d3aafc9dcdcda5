/**
 * The script of a failed race. The workload has already shrunk the race, and it resets the store before each repetition, so
 * the race alone repeats the failure, without the other races of its seed.
 */
import { type RaceCommand, isRaceCommand } from '../../core/race.ts';
import { readDump, runCommand } from '../../core/store-commands.ts';
import { instant } from '../../core/time.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import type { Script } from '../../run/plan/script.ts';
import { listTiming } from '../../run/script/recorded-failure.ts';
import { readSequence } from '../../run/script/sequence.ts';
import { countRunsToRuleOut } from './repeats.ts';

const maxRepetitions = 5_000;

/** Returns the run's script if it has failed in a race without a fault, and otherwise undefined. */
export function readRace(
  plan: RunPlan,
  { report, history }: Pick<FinishedRun, 'report' | 'history'>,
): Script | undefined {
  if (report.commandTally?.isRace !== true) return undefined;
  const script = readSequence(history, plan, Infinity);
  const calls = script.actions.filter((action) => action.type === 'call');
  const { hits: failures = 1, runs = 1 } = report.commandEvidence?.breach?.race ?? {};
  // A build passes only once the race has run often enough to rule out the failure at its recorded rate.
  const needed = countRunsToRuleOut({ runs, failures }, maxRepetitions);
  const at = instant(0);
  // The first dump waits until the store has started.
  const actions = [calls.find(({ f }) => f === readDump), calls.findLast(({ f }) => f === runCommand)].flatMap(
    (call) => {
      const value = call?.value;
      return call
        ? { ...call, at, ...(isRaceCommand(value) && { value: { ...value, runs: Math.max(value.runs, needed) } }) }
        : [];
    },
  );
  return { ...script, actions, end: { at }, failed: true, failedWith: listTiming(plan) };
}

/**
 * Returns the race of a plan whose script consists of one, and otherwise undefined. If the script has a failure rate, its
 * race has too few repetitions to rule out the failure, so it is repeated like any other script.
 */
export function findRace(plan: RunPlan): RaceCommand | undefined {
  const script = scriptIn(plan);
  const last =
    script?.isSequential === true && script.rate === undefined && script.actions.length <= 2
      ? script.actions.at(-1)
      : undefined;
  return last?.type === 'call' && isRaceCommand(last.value) ? last.value : undefined;
}
