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
