/** `replay --record`: writes a simulated run to a script file. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../core/errors.ts';
import { machineError } from '../../core/machine-error.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { formatScriptFile } from '../../run/results/stored-plan.ts';
import { markFailed } from '../../run/script/recorded-failure.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import { scriptedPlan } from '../trials/edits.ts';

/**
 * Writes the script to `file`. An existing file with the same script is left unchanged. Throws a UsageError if the file
 * exists with other contents.
 */
export function writeScript(file: string, recorded: RunPlan, recorder: ScriptRecorder, report: RunReport): void {
  const { nodes, concurrency } = recorded;
  const { startedAt, versions } = report;
  const steps =
    report.outcome.exitCode === 1 ? markFailed(recorder.script(), recorded, recorder.roles) : recorder.script();
  const script = { ...steps, recipe: scriptIn(recorded)?.recipe };
  const plan = scriptedPlan(recorded, { nodes, concurrency, script });
  const text = formatScriptFile({ startedAt, versions, plan }, script, dirname(file));
  if (existsSync(file)) {
    if (hasSameScript(file, text)) return;
    throw new UsageError(
      `${file} already exists and has other content, so the script was not written. Delete the file, or choose another one with --record.`,
    );
  }
  try {
    writeAtomically(file, text);
  } catch (error) {
    throw machineError(error, { path: file, alternative: 'choose another file with --record' }) ?? error;
  }
}

/** Whether the file has the same plan and steps as `text`. Metadata on how and when they were recorded is ignored. */
function hasSameScript(file: string, text: string): boolean {
  try {
    return isDeepStrictEqual(parsePlanAndScript(readFileSync(file, 'utf8')), parsePlanAndScript(text));
  } catch {
    return false;
  }
}

function parsePlanAndScript(content: string): unknown {
  const { plan, script } = JSON.parse(content) as { readonly plan?: object; readonly script?: object };
  return { plan: { ...plan, shrunk: undefined }, script: { ...script, firstTarget: undefined, elections: undefined } };
}
