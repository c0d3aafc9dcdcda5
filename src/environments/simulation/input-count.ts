/**
 * Counts the inputs of nodes by pairs of input kind and role, for example `append > follower` or `timer election >
 * candidate`. A pair that occurs with no seed marks an untested part of the protocol. Meng et al., "Greybox Fuzzing of
 * Distributed Systems", CCS 2023, use such pairs as feedback. Counting does not affect the simulation.
 */
import type { NodeStep, StepWatcher } from './node-step.ts';

export class InputCount implements StepWatcher {
  /** Keyed by input and then by role, which avoids building a string for each step. */
  readonly #counts = new Map<string, Map<string, { count: number }>>();

  /** Returns the count of each pair, in no particular order. */
  counts(): { readonly [pair: string]: number } {
    const pairs: Record<string, number> = {};
    for (const [input, roles] of this.#counts)
      for (const [role, { count }] of roles) pairs[`${input} > ${role}`] = count;
    return pairs;
  }

  onStep({ name: input, before: { role } }: NodeStep): void {
    let roles = this.#counts.get(input);
    if (roles === undefined) this.#counts.set(input, (roles = new Map<string, { count: number }>()));
    const counter = roles.get(role);
    if (counter === undefined) roles.set(role, { count: 1 });
    else counter.count++;
  }
}
