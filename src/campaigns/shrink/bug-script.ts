/**
 * A bug report may include a shell script that reproduces the bug without harness. This module runs that script once,
 * isolated in Linux namespaces, so that the report can say whether it works.
 */
import { execa } from 'execa';
import type { CommandSteps } from '../../core/command-steps.ts';
import { enclose } from '../../environments/local/isolated/enclosure.ts';
import { findLimitation } from '../../environments/supervisor/limitations.ts';
import type { FinishedRun } from '../../run/finish.ts';

const timeoutMs = 120_000;

/**
 * The shell command that saves the script from its standard input to a file, and runs that file. If the script were piped
 * to `sh`, the programs that it starts could read the rest of it as their input.
 */
const saveAndRun = 'cat >"$TMPDIR/script.sh" && exec sh "$TMPDIR/script.sh" </dev/null';

async function runScript(script: string, signal: AbortSignal): Promise<CommandSteps['scriptOutcome']> {
  const { exitCode } = await execa(...enclose(['sh', '-c', saveAndRun]), {
    input: script,
    stdout: 'ignore',
    stderr: 'ignore',
    timeout: timeoutMs,
    cancelSignal: signal,
    killSignal: 'SIGKILL',
    reject: false,
  });
  if (signal.aborted) return undefined;
  return exitCode === 1 ? 'shown' : exitCode === 0 ? 'not-shown' : 'undecided';
}

/**
 * Runs the bug report's shell script, and adds to the report whether it reproduced the bug. The script uses the programs
 * that are installed on this machine. It is therefore skipped if the store ran in a container image, whose version may
 * differ.
 */
export async function withScriptOutcome(run: FinishedRun, signal: AbortSignal): Promise<FinishedRun> {
  const steps = run.report.commandSteps;
  if (steps?.script === undefined || steps.scriptJudges !== true) return run;
  const hasImage = steps.setup?.starts.some(({ image, build, service }) => (image ?? build ?? service) !== undefined);
  if (hasImage === true || signal.aborted || findLimitation('store') !== null) return run;
  const scriptOutcome = await runScript(steps.script, signal);
  return { ...run, report: { ...run.report, commandSteps: { ...steps, ...(scriptOutcome && { scriptOutcome }) } } };
}
