/** The definition of an option that users change with `--set`. */

export interface OptionDefinition {
  readonly name: string;
  readonly summary: string;
  readonly fallback: string | number | boolean;
  /**
   * For workload options: the default on a cluster that harness has not started, if `fallback` would affect the data of
   * that cluster's other users.
   */
  readonly sharedFallback?: string | number | boolean;
  /** The allowed values of a text option. */
  readonly choices?: readonly string[];
  /** The allowed range of a number. */
  readonly range?: readonly [min: number, max: number];
  /**
   * Values that `explore` and `sweep disk` choose from if the user has not set the option. They should reach code that the default
   * rarely reaches, for example a snapshot every few entries. They may change what a claim assumes, but not which model
   * is claimed.
   */
  readonly explored?: readonly (string | number | boolean)[];
  /**
   * Values that select another correct design, which may tolerate other faults. `explore` runs some seeds as if the
   * user had set one of them.
   */
  readonly alternatives?: readonly string[];
  /**
   * For workload options: the name of a function. The option sets the fraction of calls that use this function. A value
   * of 0 disables the function, and is the default for systems that do not support it.
   */
  readonly shareOf?: string;
  /**
   * For workload options: set if the option enables something that a system may not support, such as deletes or large
   * values. `explore` then does not randomize it.
   */
  readonly isOptIn?: true;
  /** Whether non-integer values are allowed. Default: only if `fallback` is not an integer. */
  readonly fractions?: boolean;
  /** `ms` marks a protocol time in milliseconds. `explore` scales all such options down together. */
  readonly unit?: 'ms';
  /** Whether the value is a credential, which is never written or printed. */
  readonly secret?: boolean;
  /**
   * Whether the value is the path of a file. If the user passes the contents of a PEM file instead of its path, the
   * value is rejected, so that a private key is never saved or printed.
   */
  readonly file?: boolean;
}
