/** The options that say where the system under test is defined. */
import type { Optional, Path } from '../core/options/option-values.ts';

/** The options that can also replace the files of a saved run. */
export type FileOptions = Optional<{
  /** The configuration file. Default: `harness.config.ts`, `.mts`, `.js` or `.mjs`, or the file of a saved run. */
  config: Path;
  /** A node program that speaks Maelstrom's protocol. */
  bin: Path;
  /** The arguments of the node program. */
  binArg: readonly string[];
  /** The `src` folder of a lab's solution. Default: the working directory, or the folder of a saved run. */
  solution: Path;
}>;

export type Selection = FileOptions &
  Optional<{
    /** The system to test: a name, or a file such as `./mykv.ts`. */
    system: Path;
    /** The Compose file of the store to test, or several files to merge. */
    compose: readonly Path[];
    /**
     * The client for a store that is given with `compose`, with `nodes` or as Kubernetes pods. It is either the name of
     * a built-in client, or a module that exports a client and a claim.
     */
    client: Path;
    /**
     * The Compose services or pods that are nodes, such as `['db1:5432', 'etcd1:faults']`.
     * Default: harness finds them.
     */
    services: readonly string[];
    /** The course whose Raft labs `solution` implements. */
    lab: '6.5840';
  }>;

/** The part of a selection that can name a store. */
export type StoreSelection = Omit<Selection, 'bin' | 'binArg' | 'lab' | 'solution'>;

/** A selection, with the options of a run that may conflict with it. */
export type LoadOptions = Selection &
  Optional<{ workload: string; bug: string; nemesis: readonly string[]; nodes: readonly string[]; env: string }>;
