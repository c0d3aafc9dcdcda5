/** Reads the values that harness gets from each node at the end of a run, in rounds, until the nodes agree. */
import type { Value } from '../../history/operation.ts';
import type { Peek } from './convergence.ts';

/** The answer of one node in one round. It omits the keys that the node does not hold. */
export interface PeekRound {
  readonly round: number;
  readonly node: string;
  readonly values: { readonly [key: string]: Value };
  /** Nanoseconds since the start of the run. */
  readonly time: number;
}

/** Returns the input for `judgeConvergence`. It leaves out the nodes that did not answer in the last round. */
export function readPeekRounds(rounds: readonly PeekRound[]): {
  readonly peeks: readonly Peek[];
  readonly abstains: (replica: string, key: Value) => boolean;
  readonly lastRound: ReadonlyMap<string, PeekRound['values']>;
} {
  const last = rounds.reduce((max, { round }) => Math.max(max, round), 0);
  const lastRound = new Map(rounds.filter(({ round }) => round === last).map(({ node, values }) => [node, values]));
  const peeks = rounds
    .filter(({ node }) => lastRound.has(node))
    .flatMap(({ node, values, time }) =>
      Object.entries(values).map(([key, value]) => ({ replica: node, key, value, time })),
    );
  const abstains = (replica: string, key: Value): boolean => {
    const values = lastRound.get(replica);
    return values !== undefined && !Object.hasOwn(values, key as string);
  };
  return { peeks, abstains, lastRound };
}
