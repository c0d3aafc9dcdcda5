/** The commands that the command line and the API share. Their code is loaded only when it is needed. */
import type { CheckArguments } from './options/check-flags.ts';
import type { Choices, FlagsFor } from './options/flag.ts';
import type {
  DiskSweepArguments,
  ExploreArguments,
  NetworkSweepArguments,
  SweepArguments,
  TestArguments,
} from './options/run-flags.ts';
import type { ReplayArguments } from './options/saved-run-flags.ts';
import type { Invocation } from './options/work-flags.ts';
import type { Terminal } from './terminal.ts';
import type { Result } from './result.ts';

export interface SharedCommand<Options> {
  readonly flags: (choices: Choices) => Promise<FlagsFor<Options>>;
  readonly run: (options: Options, terminal: Terminal, invocation: Invocation) => Promise<Result>;
}

export const testCommand: SharedCommand<TestArguments> = {
  flags: async (choices) => (await import('./options/run-flags.ts')).testFlags(choices),
  run: async (options, terminal) => (await import('./test.ts')).showTest(options, terminal),
};

export const exploreCommand: SharedCommand<ExploreArguments> = {
  flags: async (choices) => (await import('./options/run-flags.ts')).exploreFlags(choices),
  run: async (...args) => (await import('./explore.ts')).showExplore(...args),
};

const runSweep: SharedCommand<SweepArguments>['run'] = async (...args) =>
  (await import('./sweep.ts')).showSweep(...args);

export const diskSweepCommand: SharedCommand<DiskSweepArguments> = {
  flags: async (choices) => (await import('./options/run-flags.ts')).diskSweepFlags(choices),
  run: (options, ...rest) => runSweep({ ...options, kind: 'disk' }, ...rest),
};

export const networkSweepCommand: SharedCommand<NetworkSweepArguments> = {
  flags: async (choices) => (await import('./options/run-flags.ts')).networkSweepFlags(choices),
  run: (options, ...rest) => runSweep({ ...options, kind: 'network' }, ...rest),
};

export const replayCommand: SharedCommand<ReplayArguments> = {
  flags: async () => (await import('./options/saved-run-flags.ts')).replayFlags,
  run: async (...args) => (await import('./replay.ts')).showReplay(...args),
};

export const checkCommand: SharedCommand<CheckArguments> = {
  flags: async () => (await import('./options/check-flags.ts')).checkFlags,
  run: async (...args) => (await import('./check/check.ts')).showCheck(...args),
};
