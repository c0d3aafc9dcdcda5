/**
 * Backward compatibility for files of format 1, where rewriting the file is not enough. For example, an old script
 * identifies a message by a hash that can be recomputed only from live traffic. Each hook is undefined until such a file
 * is loaded, and `src/stored/install.ts` sets it. A worker thread gets the hooks that its parent has when it starts.
 */

/**
 * Computes the ids that earlier releases gave to messages and disk calls, so that the faults in old scripts find their
 * targets.
 */
export interface SiteAliases {
  /** Starts tracking a TCP connection. All connections of one run must pass the same object as `run`. */
  followConnection(caller: string, server: string, run: object): ConnectionAliases;
  /** Whether an earlier release used `id` for this message. `site` must have been passed to `ConnectionAliases.read`. */
  hasAlias(site: object, id: string): boolean;
  /** Returns `CallSite.alias` for a stack that the supervisor has reported. */
  hashStack(text: string): { readonly stack: string; readonly code: string } | undefined;
}

export interface ConnectionAliases {
  /** Must be called for each write to the connection, with the sites (the kinds of message) found in it. */
  read(side: 'caller' | 'server', bytes: Uint8Array, sites: readonly object[]): void;
  /** Must be called whenever the caller's oldest write in flight reaches the server. */
  arrived(): void;
}

/** The fields of a `NodeExit` that identify a crash, so that it can be matched with a known failure. */
export interface ExitError {
  readonly message?: string;
  readonly position?: string;
  readonly circumstances?: readonly string[];
}

/** Describes a failure as version 1.0 did, so that the known failures it saved still match. See `FailureSymptom.alias`. */
export interface SymptomAliases {
  /** Parses the program's output as version 1.0 did, and adds the result to the exit for `nameError`. */
  extendExit<Exit extends ExitError>(exit: Exit, output: string, maxLines: number): Exit;
  /**
   * Returns the error message and source position that version 1.0 recorded for this finding, if they differ from
   * today's.
   */
  nameError(finding: string, error: ExitError): { readonly message: string; readonly position?: string } | undefined;
  /**
   * Returns the outcome that version 1.0 recorded for a network sweep's case with these symptoms, if it differs from
   * today's.
   */
  nameOutcome(symptoms: readonly { readonly kind: string; readonly finding?: string }[]): 'crashed' | undefined;
}

export interface ComposeService {
  readonly name: string;
  readonly service: string;
  readonly software: string;
  readonly ports: readonly number[];
}

/**
 * Guesses from service names which Compose services are nodes, as earlier releases did. Their plans do not list the
 * nodes.
 */
export interface NodeGuesses {
  isJob(service: ComposeService): boolean;
  /** Returns the services that are nodes. `services` must not contain one-off jobs, such as a migration. */
  chooseNodes<Service extends ComposeService>(services: readonly Service[]): readonly Service[];
  /** Returns the ports on which one of the `nodes` is assumed to listen. */
  portsOf(node: ComposeService, nodes: readonly ComposeService[]): readonly number[];
}

/** A system or a workload. */
export interface OptionOwner {
  readonly name: string;
  readonly options: readonly { readonly name: string }[];
}

/**
 * Undoes a wrong renaming of options. Upgrading a plan renames the old options of built-in systems and workloads. A
 * user's own definition may share its name with a built-in one, and still declare the old option. This function returns
 * the values under the names that `owner` really declares.
 */
export type OwnOptionNames = <Value>(
  kind: 'system' | 'workload',
  owner: OptionOwner,
  values: { readonly [name: string]: Value },
) => { readonly [name: string]: Value };

export interface StoredHooks {
  options?: OwnOptionNames;
  sites?: SiteAliases;
  symptoms?: SymptomAliases;
  nodes?: NodeGuesses;
}

export const storedHooks: StoredHooks = {};
