/**
 * Upgrades a test.json or a script file of format 1. A field of the wrong type is passed on unchanged, because the result
 * is validated afterward.
 */
import { type Fields, isFields } from './format.ts';
import { upgradeCommand, upgradeFlagName, upgradeOptions } from './names.ts';
import { markSites } from './site-ids/site-aliases.ts';

export function upgradePlanFile(file: Fields): Fields {
  const { plan, script, command } = file;
  if (!isFields(plan)) return file;
  const tested = { system: String(plan['system']), workload: String(plan['workload']) };
  return {
    ...file,
    command: typeof command === 'string' ? upgradeCommand(command, tested) : command,
    plan: upgradePlan(plan, script !== undefined),
    // A shrunk script always comes from a failed run, but early versions did not set `failed` in it.
    ...(isFields(script) && { script: markSites(plan['shrunk'] === undefined ? script : { ...script, failed: true }) }),
  };
}

/** Upgrades the plan itself. Obsolete fields such as `strikes` and `revision` stay, because parsing drops them later. */
function upgradePlan(plan: Fields, isScriptFile: boolean): Fields {
  const { source = null, weather = {}, promise, recoveryTime } = plan;
  return {
    nodeLimits: { memory: null, cpus: null },
    liveness: false,
    ...plan,
    source: isFields(source) ? upgradeSource(source) : source,
    ...upgradeOptions(plan),
    pattern: readPattern(plan, isScriptFile),
    network: weather,
    ...(promise !== undefined && { claim: promise }),
    ...(recoveryTime !== undefined && { stallTime: recoveryTime }),
  };
}

/** Upgrades a plan's `source`. If it has no working directory (`startedIn`), its paths are absolute and need none. */
const upgradeSource = ({ startedIn = '', defaults, ...source }: Fields): Fields => ({
  ...source,
  startedIn,
  defaults: Array.isArray(defaults) ? defaults.map((flag) => upgradeFlagName(String(flag))) : defaults,
});

/**
 * Derives the fault pattern from the separate fields of format 1. Simulated runs did not store `faultPattern` for bursts
 * and churn: `strikes` alone means bursts, and `strikes` with `shifts` means churn.
 */
function readPattern(plan: Fields, isScriptFile: boolean): Fields {
  const { strikes: pace, shifts, churnProfile, faultPattern = 'long', schedule, script, environment } = plan;
  // A script or a schedule takes precedence, because the fault settings of the original run may be stored beside it.
  if (isScriptFile || script !== undefined) return { kind: 'script', pace };
  if (schedule !== undefined) return { kind: 'schedule', schedule };
  const isScenario = faultPattern === 'failovers' || faultPattern === 'recoveries';
  if (!isScenario && environment !== 'sim' && faultPattern !== 'long')
    return { kind: 'rounds', name: faultPattern, pace };
  if (pace === undefined) return { kind: 'long' };
  if (isScenario) return { kind: 'failovers', pace, ...(faultPattern === 'recoveries' && { needsNoElection: true }) };
  return shifts === undefined
    ? { kind: 'bursts', pace }
    : { kind: 'churn', pace, changes: shifts, profile: churnProfile };
}
