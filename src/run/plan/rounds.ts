/** The defaults and the restrictions of the workloads `commands` and `races`, which work in rounds. */
import { traitsOf } from '../../core/environment-traits.ts';
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import type { CommandSupport } from '../../core/store-commands.ts';
import { adminFunctions } from '../../protocol/store-accessors.ts';
import type { System } from '../../protocol/system.ts';
import type { EnvironmentFaults } from './fault-support.ts';
import { type Defaults, type RunPlan, type Test, hasFixedFaults, scriptIn } from './plan.ts';

/** A command that a healthy store has not answered after this many seconds fails the run. */
const commandTimeout = 15;

/** The rounds end the run, so the time limit only bounds a run that makes little progress. */
export function roundDefaults(
  { operationTimeout }: { readonly operationTimeout?: number | undefined },
  system: System,
  { name }: Pick<EnvironmentFaults, 'name'>,
): Partial<Defaults> {
  // A run that `validateRounds` refuses gets no nemesis, because the refusal of a nemesis would hide that reason.
  const nemesis =
    traitsOf(name).startsCluster && system.kind === 'store'
      ? ['stop', ...(adminFunctions(system).length > 0 ? ['admin'] : [])]
      : ['none'];
  return {
    nemesis,
    concurrency: '1',
    timeLimit: 900,
    attemptTimeout: operationTimeout ?? commandTimeout,
    operationTimeout: 2 * commandTimeout,
  };
}

/** The claims that a comparison with serial orders decides for any store. */
const serialClaims: ReadonlySet<string> = new Set([
  'atomicity',
  'data-integrity',
  'serializable',
  'session-serializable',
]);

export function validateRaces(test: Test): void {
  validateRounds(test);
  const { system, plan } = test;
  const support = system.kind === 'store' ? system.commands : undefined;
  if (support?.races === undefined)
    throw new UnsupportedError(
      `The workload races must empty the store before each run. Add ${support?.isService === true ? 'reset' : 'commands.reset'}(client) to the definition of ${system.name}.`,
    );
  // A script repeats a recorded race, and is judged as it was then.
  const problem = scriptIn(plan) === undefined ? explainUncheckable(plan, support.races) : undefined;
  if (problem !== undefined) throw new UnsupportedError(`The workload races cannot check ${plan.claim}${problem}`);
}

/** Returns the rest of a message if the races would pass without testing what `--claim` names. */
function explainUncheckable(
  { claim, nodes }: RunPlan,
  { knowsIsolationLevels: isSql, usesOneNode }: NonNullable<CommandSupport['races']>,
): string | undefined {
  if (claim === undefined) return undefined;
  if (claim === 'linearizable' && isSql)
    return ' for SQL transactions. To check that they respect real time, use --claim strict-serializable.';
  if (claim === 'linearizable' || claim === 'strict-serializable')
    return usesOneNode && nodes.length > 1
      ? ' on several nodes, because this client sends all sessions to one node. Use a single node, or remove --claim.'
      : undefined;
  if (claim === 'snapshot-isolation') return isSql ? undefined : ' except for SQL. Remove --claim.';
  if (serialClaims.has(claim)) return undefined;
  const alternative = isSql
    ? ' To check only constraints and indexes at a weaker level, select it with --set level.'
    : '';
  return `, because it compares each race with serial orders. Remove --claim.${alternative}`;
}

export function validateRounds({ plan, system, workload }: Test): void {
  const subject = `The workload ${workload.name}`;
  if (system.kind !== 'store' || system.commands === undefined)
    throw new UnsupportedError(
      `${subject} needs a store whose definition has commands and dump, or operations and dump, and ${system.name} has neither. Add them, or choose another workload.`,
    );
  if (!traitsOf(plan.environment).startsCluster)
    throw new UnsupportedError(
      `${subject} deletes data and changes settings, so it runs only on nodes that harness has created for the run. Remove --nodes or --env kubernetes, or choose another workload.`,
    );
  if (plan.concurrency !== 1)
    throw new UsageError(`${subject} has one client, which takes dumps between its calls. Remove --concurrency.`);
  if (plan.pattern.kind !== 'long' && !hasFixedFaults(plan))
    throw new UsageError(`${subject} times its own faults. Remove --fault-pattern.`);
  // Report a mistake in the user's file before the nodes start. A script has its own copy of the commands.
  const file = String(plan.workloadOptions['file'] ?? '');
  const { escape } = file === '' || scriptIn(plan) !== undefined ? {} : system.commands.readFile(file);
  if (escape !== undefined && !traitsOf(plan.environment).confinesNodes)
    throw new UsageError(`${escape}. Remove the statement, or confine the nodes with --env sim.`);
}
