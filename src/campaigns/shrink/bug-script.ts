/** Runs the shell script of a bug report once, in an enclosure, so that the report can say whether it shows the bug. */
import { execa } from 'execa';
import type { CommandSteps } from '../../core/command-steps.ts';
import { enclose } from '../../environments/local/isolated/enclosure.ts';
import { findLimitation } from '../../environments/supervisor/limitations.ts';
import type { FinishedRun } from '../../run/finish.ts';

const timeoutMs = 120_000;

/** The script is saved as a file first, because the programs that it starts may read its standard input. */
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
 * Adds the script's outcome to the report. A script runs this machine's programs, so it is not tried for a store that ran
 * in an image, whose version may differ.
 */
export async function withScriptOutcome(run: FinishedRun, signal: AbortSignal): Promise<FinishedRun> {
  const steps = run.report.commandSteps;
  if (steps?.script === undefined || steps.scriptJudges !== true) return run;
  const hasImage = steps.setup?.starts.some(({ image, build, service }) => (image ?? build ?? service) !== undefined);
  if (hasImage === true || signal.aborted || findLimitation('store') !== null) return run;
  const scriptOutcome = await runScript(steps.script, signal);
  return { ...run, report: { ...run.report, commandSteps: { ...steps, ...(scriptOutcome && { scriptOutcome }) } } };
}
