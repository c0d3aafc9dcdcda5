/**
 * The hooks for the parts of format 1 that cannot be upgraded without loading or running the store. All are absent until a reader
 * loads a file that needs one, and `src/stored/install.ts` fills it in. A worker thread gets the hooks that its parent
 * has when the thread starts.
 */

/** Gives messages and disk calls the ids under which a script may have recorded them. */
export interface SiteAliases {
  /** All connections of one run pass the same object as `run`. */
  followConnection(caller: string, server: string, run: object): ConnectionAliases;
  /** Whether `id` is an alias of a site that was passed to `ConnectionAliases.read`. */
  hasAlias(site: object, id: string): boolean;
  /** Returns `CallSite.alias` for a stack that the supervisor has reported. */
  hashStack(text: string): { readonly stack: string; readonly code: string } | undefined;
}

export interface ConnectionAliases {
  /** Must be called for each write, with its sites. */
  read(side: 'caller' | 'server', bytes: Uint8Array, sites: readonly object[]): void;
  /** Must be called whenever the caller's oldest write in flight reaches the server. */
  arrived(): void;
}

/** The fields of a `NodeExit` that determine its symptom. */
export interface ExitError {
  readonly message?: string;
  readonly position?: string;
  readonly circumstances?: readonly string[];
}

/** Gives failures the symptoms under which an entry may have recorded them. See `FailureSymptom.alias`. */
export interface SymptomAliases {
  /** Returns the exit with the facts that `nameError` needs from the program's output. */
  extendExit<Exit extends ExitError>(exit: Exit, output: string, maxLines: number): Exit;
  /** Returns another message and position for the error of this kind of finding. */
  nameError(finding: string, error: ExitError): { readonly message: string; readonly position?: string } | undefined;
  /** Returns another outcome for a case that has failed with these symptoms after a fault at a message. */
  nameOutcome(symptoms: readonly { readonly kind: string; readonly finding?: string }[]): 'crashed' | undefined;
}

export interface ComposeService {
  readonly name: string;
  readonly service: string;
  readonly software: string;
  readonly ports: readonly number[];
}

/** Chooses the nodes of a Compose project without discovery, for a plan that has not recorded them. */
export interface NodeGuesses {
  isJob(service: ComposeService): boolean;
  /** `services` contains no jobs. */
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
 * Returns the values under the names that their owner declares. The upgrade of a plan renames the options of built-in
 * definitions, but a user's own definition may have the same name as a built-in one, and an option with the former name.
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
