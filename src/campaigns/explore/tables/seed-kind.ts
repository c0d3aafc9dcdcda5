/**
 * Defines the kinds of run that a search rotates through, such as `partitions` or `crashes`, and assigns one to each
 * seed.
 */
import type { Random } from '../../../core/random.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Test } from '../../../run/plan/plan.ts';
import type { FailoverFacts } from '../../calibration/calibration.ts';
import type { SearchPolicy } from '../../searches.ts';

/** What is known before the first seed of a node program or a store is drawn. */
export interface SearchContext {
  /** The user's request. A seed draws only what this leaves open. */
  readonly base: PlanRequest;
  /** The user's request, planned for the largest cluster, so that it includes every nemesis that any seed may use. */
  readonly widest: Test;
  /** One test for each workload that a seed may draw. The first is `widest`. */
  readonly workloads: readonly Test[];
  /** The user's test with its workload set to `commands`. Undefined if the search does not use that workload. */
  readonly commands?: Test | undefined;
  /** The user's test with its workload set to `races`. Undefined unless the search may mix that workload with others. */
  readonly races?: Test | undefined;
  readonly policy: SearchPolicy;
  readonly measured: FailoverFacts;
  /** A program's longest timeout or a store's failover time, in seconds. All drawn times are multiples of it. */
  readonly pace: number;
  /** The factor by which this seed's run is longer or shorter than usual (see seed-sizes.ts). Default: 1. */
  readonly size?: number;
}

export interface Need {
  /** A noun phrase that follows "needs", such as `the nemesis admin`. */
  readonly what: string;
  readonly isMet: (context: SearchContext) => boolean;
}

export interface SeedKind {
  readonly name: string;
  /** How many seeds get this kind in each cycle through the table. A small positive integer. */
  readonly weight: number;
  readonly needs: readonly Need[];
  /** Returns the fields that a seed adds to the user's request. */
  readonly draw: (context: SearchContext, random: Random) => Partial<PlanRequest>;
}

export interface SeedRotation {
  readonly kindOf: (seed: number) => SeedKind;
  /** All kinds of run. If the search skips one, `lacks` names what is missing, such as `at least 3 nodes`. */
  readonly rows: readonly { readonly name: string; readonly lacks: string | undefined }[];
}

/**
 * Assigns the kinds of run in `table` to seeds in rotation, and skips those whose preconditions are not met. A kind
 * occurs `weight` times per rotation. These occurrences are spread out, so that even a short search sees many kinds. At
 * least one kind must always be possible.
 */
export function rotateKinds(table: readonly SeedKind[], context: SearchContext): SeedRotation {
  const rows = table.map((kind) => ({ ...kind, lacks: kind.needs.find(({ isMet }) => !isMet(context))?.what }));
  const copies = rows.flatMap((row) => (row.lacks === undefined ? Array.from({ length: row.weight }, () => row) : []));
  const passes = Math.max(...copies.map(({ weight }) => weight));
  const cycle = Array.from({ length: passes }, (_, pass) =>
    copies.filter((__, index) => index % passes === pass),
  ).flat();
  return { rows, kindOf: (seed) => cycle[seed % cycle.length] as SeedKind };
}
