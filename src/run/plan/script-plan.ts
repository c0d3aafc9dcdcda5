/** Resolves the plan of a script file, which may have been edited or may be older than the system. */
import { UsageError } from '../../core/errors.ts';
import type { OptionValues } from '../../generators/workload.ts';
import { adminFunctions } from '../../protocol/store-accessors.ts';
import type { Script } from './script.ts';
import type { Catalogue } from './catalogue.ts';
import { resolve } from './expand.ts';
import { type OptionOwner, parseSettings, withFallbacks, workloadFallbacks } from './options.ts';
import { type RunPlan, type Test, ownClaims } from './plan.ts';

/**
 * Fills in defaults for the options that the plan lacks. Throws a UsageError that names `file` if an option or a call
 * is invalid, because the run would otherwise blame the system.
 */
export function resolveScript(plan: RunPlan, script: Script, catalogue: Catalogue, file: string): Test {
  try {
    const test = withCheckedOptions(resolve(plan, catalogue));
    checkCalls(test, script);
    checkFaults(test, script);
    return test;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`${file} is not a valid script. ${error.message}`, { cause: error });
  }
}

function withCheckedOptions(test: Test): Test {
  const { plan, system, workload } = test;
  const systemOwner: OptionOwner = { owner: 'system', name: system.name, definitions: system.options };
  const workloadOwner: OptionOwner = { owner: 'workload', name: workload.name, definitions: workload.options };
  const systemOptions = checkOptions(systemOwner, plan.systemOptions, withFallbacks(system.options));
  const workloadOptions = checkOptions(workloadOwner, plan.workloadOptions, workloadFallbacks(workload, system));
  const checked = { ...test, plan: { ...plan, systemOptions, workloadOptions } };
  workload.check?.(workloadOptions);
  // Called only to validate the options: a system throws on conflicting options when asked for its claims.
  ownClaims(checked);
  return checked;
}

function checkOptions(owner: OptionOwner, given: OptionValues, defaults: OptionValues): OptionValues {
  const changed = Object.entries(given).filter(([name, value]) => defaults[name] !== value);
  return { ...defaults, ...parseSettings(Object.fromEntries(changed), [owner])[owner.owner] };
}

function checkCalls({ plan, system, workload }: Test, { actions }: Script): void {
  // Also allow the workload's other supported functions. The final reads may use a function that the options exclude
  // from the main phase.
  const supported = workload.decides
    .flatMap(({ operations }) => operations)
    .filter((f) => system.operations.includes(f));
  const needed = workload.needs?.(plan.workloadOptions) ?? [];
  const functions = [...new Set([...workload.functions(plan.workloadOptions), ...needed, ...supported])];
  for (const [index, action] of actions.entries()) {
    if (action.type !== 'call') continue;
    const name = `script.actions.${index}`;
    const f = JSON.stringify(action.f.slice(0, 40));
    if (!functions.includes(action.f))
      throw new UsageError(`${name} calls ${f}, but the ${workload.name} workload has only ${functions.join(', ')}.`);
    if (workload.accepts?.(action) === false)
      throw new UsageError(`${name} calls ${f} with a key or value that does not fit the ${workload.name} workload.`);
  }
}

function checkFaults({ system }: Test, { actions }: Script): void {
  for (const [index, action] of actions.entries()) {
    if (action.type !== 'inject') continue;
    if (action.fault.kind === 'admin' && !adminFunctions(system).includes(action.fault.name))
      throw new UsageError(`script.actions.${index} calls an admin function that ${system.name} does not define.`);
    if (action.fault.kind === 'corrupt' && system.kind !== 'store')
      throw new UsageError(`script.actions.${index} corrupts a file, which works only for stores.`);
    if (action.fault.kind !== 'membership') continue;
    if ((action.fault.leads === true ? system.membership?.transfer : system.membership) === undefined)
      throw new UsageError(`script.actions.${index} is a membership fault that ${system.name} does not support.`);
  }
}
