/** `harness shrink` for a run on real nodes. */
import { UsageError } from '../../core/errors.ts';
import type { FlagValues } from '../flag-values.ts';
import type { Terminal } from '../terminal.ts';
import type { FailedRun } from './saved-run.ts';

/** `timeLimit` is in seconds. Resolves to the exit code. */
export async function shrinkOnRealNodes(
  { path, plan }: FailedRun,
  _timeLimit: number | undefined,
  _flags: FlagValues,
  _terminal: Terminal,
): Promise<number> {
  throw new UsageError(`${path} ran on real nodes (${plan.environment}), so it cannot be shrunk.`);
}
