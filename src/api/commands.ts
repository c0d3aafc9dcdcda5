/**
 * The commands as functions. Each resolves to a result, whatever the verdict. It rejects only if the command could not
 * run, for example because of an invalid option.
 */
import { call } from './call.ts';
import type { CheckOptions, ExploreOptions, Path, ReplayOptions, TestOptions } from './options.ts';
import type { Result } from '../frontend/result.ts';

/** Runs a system under faults and checks its history, as `harness test` does. */
export function test(options: TestOptions = {}): Promise<Result> {
  return call({ command: 'test', entry: test }, options);
}

/** Simulates many seeds with random faults and shrinks the first failure, as `harness explore` does. */
export function explore(options: ExploreOptions = {}): Promise<Result> {
  return call({ command: 'explore', entry: explore }, options);
}

/** Repeats the script file or run folder at `path`, as `harness replay` does. */
export function replay(path: Path, options: ReplayOptions = {}): Promise<Result> {
  return call({ command: 'replay', entry: replay, path }, options);
}

/** Checks the history file or run folder at `path`, as `harness check` does. */
export function check(path: Path, options: CheckOptions = {}): Promise<Result> {
  return call({ command: 'check', entry: check, path }, options);
}
