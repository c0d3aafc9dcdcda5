/**
 * The commands as functions. Each resolves to a result, whatever the verdict. It rejects only if the command could not
 * run, for example because of an invalid option.
 */
import type { SweepKind } from '../campaigns/options.ts';
import { UsageError } from '../core/errors.ts';
import { call } from './call.ts';
import type {
  CheckOptions,
  DiskSweepOptions,
  ExploreOptions,
  NetworkSweepOptions,
  Path,
  ReplayOptions,
  TestOptions,
} from './options.ts';
import type { Result } from '../frontend/result.ts';

/** Runs a system under faults and checks its history, as `harness test` does. */
export function test(options: TestOptions = {}): Promise<Result> {
  return call({ command: 'test', entry: test }, options);
}

/** Simulates many seeds with random faults and shrinks the first failure, as `harness explore` does. */
export function explore(options: ExploreOptions = {}): Promise<Result> {
  return call({ command: 'explore', entry: explore }, options);
}

/**
 * Repeats one simulated run many times, each time with a fault at another disk call or message, as `harness sweep disk`
 * and `harness sweep network` do.
 */
export async function sweep<Kind extends SweepKind>(
  kind: Kind,
  options: { disk: DiskSweepOptions; network: NetworkSweepOptions }[Kind] = {},
): Promise<Result> {
  if (kind !== 'disk' && kind !== 'network')
    throw new UsageError("The first argument of sweep must be 'disk' or 'network'.");
  return await call({ command: `sweep ${kind}`, entry: sweep }, options);
}

/** Repeats the script file, the run folder, or all entries of the folder of failures at `path`, as `harness replay` does. */
export function replay(path: Path, options: ReplayOptions = {}): Promise<Result> {
  return call({ command: 'replay', entry: replay, path }, options);
}

/** Checks the history file or run folder at `path`, as `harness check` does. */
export function check(path: Path, options: CheckOptions = {}): Promise<Result> {
  return call({ command: 'check', entry: check, path }, options);
}
