/** What the console and the page show of a failure of the workload `commands`. */
import type { FacetRow } from './store-commands.ts';

/** The evidence of the first broken rule, and of the first finding, such as a crash. */
export interface CommandEvidences {
  readonly breach?: CommandEvidence;
  readonly finding?: CommandEvidence;
}

export interface CommandEvidence {
  /** The pairs of dumps that differ. Empty if the store has failed in another way. */
  readonly comparisons: readonly DumpComparison[];
  /** Set if more objects differ than the history has recorded. */
  readonly hasMoreDifferences?: true;
  /** The whole text of the error, or of the integrity check, that shows the failure. */
  readonly error?: string;
  /** The number of commands that were sent up to the failure. */
  readonly commandCount: number;
  /** Set if `steps` has only commands that name this object. Otherwise it has the last ones. */
  readonly object?: string;
  /** A few commands, with the faults and dumps that followed them, in the order of time. */
  readonly steps: readonly EvidenceStep[];
  /** Set if a race has failed. It replaces all other evidence. */
  readonly race?: RaceEvidence;
}

export interface RaceEvidence {
  readonly setup: readonly string[];
  /** The names of the sessions. */
  readonly sessions: readonly string[];
  /** Whether each step waited for the one before it. Otherwise the sessions started at once. */
  readonly isScheduled: boolean;
  /** In the order in which they were sent. */
  readonly steps: readonly RaceStep[];
  /** One line for each object after the race. */
  readonly data: readonly string[];
  /** For each allowed order, the first reply or value in which it differs from the race. Empty if the data is invalid. */
  readonly orders: readonly {
    readonly order: readonly string[];
    readonly subject: string;
    readonly serial: string;
    readonly race: string;
  }[];
  /** In how many of its `runs` the race had an unexplained result. */
  readonly hits: number;
  readonly runs: number;
  /** Names the fault during which the race ran. `hits` and `runs` then count faults. */
  readonly fault?: string;
}

export interface RaceStep {
  /** An index in `sessions`. */
  readonly session: number;
  /** The name by which the orders refer to the step's command, such as `A2`. */
  readonly label: string;
  readonly text: string;
  /** Empty if the step has no reply of its own. */
  readonly reply: string;
}

export interface DumpComparison {
  /** The node of the first dump, and those of the second. Missing if an earlier dump is compared with a later one. */
  readonly replicas?: { readonly first: string; readonly others: readonly string[] };
  readonly objects: readonly { readonly name: string; readonly type?: string; readonly rows: readonly FacetRow[] }[];
}

export type EvidenceStep =
  | ShownCommand
  | { readonly type: 'fault'; readonly label: string }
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
  /** Set if the command is a suspect. It is a clause that says why. */
  readonly suspicion?: string;
}
