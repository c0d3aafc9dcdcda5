/** `harness replay` for a run on real nodes. */
import { UsageError } from '../../core/errors.ts';
import type { FlagValues } from '../flag-values.ts';
import type { Terminal } from '../terminal.ts';
import type { SavedRun } from './saved-run.ts';

/** Resolves to the exit code. */
export async function replayOnRealNodes(
  { path, plan, command }: SavedRun,
  _count: number,
  _flags: FlagValues,
  _terminal: Terminal,
): Promise<number> {
  throw new UsageError(
    `${path} ran on real nodes (${plan.environment}), so it cannot be replayed exactly. Run the same test again with: ${command}`,
  );
}
