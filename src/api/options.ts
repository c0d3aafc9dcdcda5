/** The options of the API. They are those of the commands, and also accept the text of the flags. */
import type {
  DiskSweepOptions as DiskSweep,
  ExploreOptions as Explore,
  PatternSettings,
  NetworkSweepOptions as NetworkSweep,
  ReplayOptions as Replay,
  StoreOption,
  TestOptions as Test,
  TimeBudget,
} from '../campaigns/options.ts';
import type { FileOptions, Selection, StoreSelection } from '../catalogue/selection.ts';
import type { Json } from '../core/json.ts';
import type { Optional } from '../core/options/option-values.ts';
import type { Settings } from '../core/options/settings.ts';
import type { HistoryOptions } from '../frontend/options/check-options.ts';
import type { OutputOptions } from '../frontend/options/output-options.ts';
import type { DefinedSystem } from '../store-api/defined-store.ts';
import type { Shard } from '../report/run-summary.ts';

/** A path relative to the working directory, or a `file:` URL. */
export type Path = string | URL;

/** What a program may pass for a value. A time is a number of seconds, or a duration such as `250ms` or `5m`. */
// prettier-ignore
type Input<Value> =
  Value extends readonly (infer Item)[] ? Input<Item> | readonly Input<Item>[]
  : Value extends TimeBudget ? number | string
  : Value extends Shard ? `${number}/${number}`
  : Value extends PatternSettings ? string
  : string extends keyof Value ? string | Partial<Settings>
  : 'failover' extends keyof Value ? string
  : 'line' extends keyof Value ? string
  : 'unit' extends keyof Value ? number | string
  : 'isPath' extends keyof Value ? Path
  : 'isJson' extends keyof Value ? Json
  : Value;

type Inputs<Options> = { readonly [Name in keyof Options]?: Input<NonNullable<Options[Name]>> | undefined };

export type CallOptions = Optional<{
  /** Ends the call early, as Ctrl-C does. The result is then `undecided`, unless a failure was already found. */
  signal: AbortSignal;
  /** Receives each line that the command or your definition prints. By default, the lines are discarded. */
  log: (line: string) => void;
  /** The system to test: a name, a file such as `./mykv.ts`, or a definition imported from such a file. */
  system: DefinedSystem | Path;
}>;

type RunCall = CallOptions & Inputs<Omit<Selection, 'system'> & OutputOptions>;

type SavedRunCall = Omit<CallOptions, 'system'> &
  Optional<{
    /** The definition to use in place of the file that the run names. It must have the name of the run's system. */
    system: DefinedSystem;
  }>;

export type TestOptions = RunCall & Inputs<Test>;
export type ExploreOptions = RunCall & Inputs<Explore>;
export type DiskSweepOptions = RunCall & Inputs<DiskSweep>;
export type NetworkSweepOptions = CallOptions & Inputs<Omit<StoreSelection, 'system'> & OutputOptions & NetworkSweep>;
export type ReplayOptions = SavedRunCall & Inputs<FileOptions & StoreOption & OutputOptions & Replay>;
export type CheckOptions = SavedRunCall & Inputs<Pick<FileOptions, 'config'> & StoreOption & HistoryOptions>;
