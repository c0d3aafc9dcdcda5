/** The details that the console and the HTML report show for a failure of the workload `commands`. */
import type { FacetRow } from './store-commands.ts';

/**
 * The evidence for a run's first violated rule (`breach`), such as differing replicas, and for its first finding, such as
 * a crash.
 */
export interface CommandEvidences {
  readonly breach?: CommandEvidence;
  readonly finding?: CommandEvidence;
  /** A race with a refusal or an error that no serial order gives, which makes the run inconclusive. */
  readonly refusal?: RaceEvidence;
}

export interface CommandEvidence {
  /** The pairs of dumps that differ. Empty if the store has failed in another way. */
  readonly comparisons: readonly DumpComparison[];
  /** Set if more objects differ than the history has recorded. */
  readonly hasMoreDifferences?: true;
  /** The full text of the store's error, or the output of its integrity check, if that is the failure. */
  readonly error?: string;
  /** The number of commands that were sent up to the failure. */
  readonly commandCount: number;
  /** The key or table to which `steps` is filtered. If it is missing, `steps` has the last commands before the failure. */
  readonly object?: string;
  /** A few commands, with the faults and dumps that followed them, in the order of time. */
  readonly steps: readonly EvidenceStep[];
  /** Set for a failure of the workload `races`. Reports then show it instead of the other fields. */
  readonly race?: RaceEvidence;
}

export interface RaceEvidence {
  readonly setup: readonly string[];
  /** The names of the sessions. */
  readonly sessions: readonly string[];
  /** Whether the steps were sent in a fixed interleaving. Otherwise all sessions ran concurrently. */
  readonly isScheduled: boolean;
  /** The steps of all sessions, in the order in which they were sent. */
  readonly steps: readonly RaceStep[];
  /** The store's data after the setup, with one line for each object. Missing if the history does not have it. */
  readonly initialData?: readonly string[];
  /** The store's data after the race, with one line for each object. */
  readonly data: readonly string[];
  /**
   * Each serial order that the model allows, with the first reply or value (`subject`) in which it differs from the race.
   * Empty if the failure is invalid data, such as a violated constraint.
   */
  readonly orders: readonly {
    readonly order: readonly string[];
    readonly subject: string;
    readonly serial: string;
    readonly race: string;
  }[];
  /** The number of repetitions, out of `runs`, that gave a result that no serial order gives. */
  readonly hits: number;
  readonly runs: number;
  /** Names the fault during which the race ran. `hits` and `runs` then count faults. */
  readonly fault?: string;
}

export interface RaceStep {
  /** An index in `sessions`. */
  readonly session: number;
  /** The label of the step's command in `orders`, such as `A2` for the second command of session A. */
  readonly label: string;
  /**
   * When the step was sent and answered, on a logical clock. In a fixed interleaving, both are the step's position.
   */
  readonly span: readonly [sent: number, answered: number];
  readonly text: string;
  /** Empty if the step has no reply of its own. */
  readonly reply: string;
}

export interface DumpComparison {
  /**
   * The replicas that differ: `first` gave one dump, and `others` the other. Missing if dumps from two times are
   * compared.
   */
  readonly replicas?: { readonly first: string; readonly others: readonly string[] };
  readonly objects: readonly { readonly name: string; readonly type?: string; readonly rows: readonly FacetRow[] }[];
}

export type EvidenceStep =
  | ShownCommand
  | { readonly type: 'fault'; readonly label: string }
  /** The end of a fault, with a label such as `start n2`. */
  | { readonly type: 'healing'; readonly label: string }
  /** `id` is that of the operation in the history. */
  | { readonly type: 'dump'; readonly id: number; readonly showsFailure: boolean };

export interface ShownCommand {
  readonly type: 'command';
  /** The id of the operation in the history. */
  readonly id: number;
  /** The command in the store's own syntax. */
  readonly text: string;
  /** Missing if the cluster has a single node, or if no node has answered. */
  readonly node?: string;
  readonly outcome: 'accepted' | 'rejected' | 'unanswered';
  /** The error of a rejected command, or the reply to an accepted one. */
  readonly answer?: string;
  /** Set if the command may have caused the failure. It is a clause that says why. */
  readonly suspicion?: string;
}
