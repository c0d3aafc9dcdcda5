/** The options that choose how a command reports its results. */
import type { Optional, Path } from '../../core/options/option-values.ts';

export type OutputOptions = Optional<{
  /** The folder that carries results from one CI job to the next. */
  pastResults: Path;
  /** The format of the log, and files to write, such as `['brief', 'junit=out.xml']`. The API's default is `console`. */
  reporter: readonly string[];
}>;

/** The API lacks these options, because it returns its result. */
export type JsonOptions = Optional<{ json: boolean; jsonFile: Path }>;
