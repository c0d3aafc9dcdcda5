/**
 * Mutations: mistakes that people have made in such systems, put into a correct one. `npm run bench:search` measures how
 * many of them an exploration finds. There is a folder for each system, and a file for each mutation.
 */
import type { Json } from '../../../src/core/json.ts';
import type { ClusterOptions } from '../../../systems/testing/cluster.ts';
import type { Edit } from '../mutated.ts';

/** A file exports it as `mutation`. */
export interface Mutation<TestCluster> {
  /** What the code does wrong, in a sentence. */
  readonly summary: string;
  /** The address of the bug report or the paper that describes the mistake. */
  readonly source: string;
  readonly edits: readonly Edit[];
  /** Options of the system without which the mistake cannot show, such as `reads=lease`. Default: none. */
  readonly needs?: readonly string[];
  /** Of the play. */
  readonly options?: ClusterOptions;
  /** A play in which a client observes the mistake. Returns the answers that the client got. */
  readonly script: (cluster: TestCluster) => Json;
  /** What the script returns with the correct system, and with the mutation. */
  readonly right: Json;
  readonly wrong: Json;
}
