/** The type of a row in a table of seeds, and the function that assigns the rows to seeds. */
import type { Random } from '../../../core/random.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Test } from '../../../run/plan/plan.ts';
import type { FailoverFacts } from '../../calibration/calibration.ts';
import type { SearchPolicy } from '../../searches.ts';

/** What is known before the first seed of a node program or a store is drawn. */
export interface SearchContext {
  /** The user's request. A seed draws only what this leaves open. */
  readonly base: PlanRequest;
  /** That request on the largest cluster, so that it has every nemesis that a seed may use. */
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
  /** All rows of the table. `lacks` is the first unmet need of a row that no seed gets. */
  readonly rows: readonly { readonly name: string; readonly lacks: string | undefined }[];
}

/**
 * Keeps the rows whose needs are met, and cycles through them, so that a short search sees many kinds. A cycle makes
 * several passes over the table, and each row takes part in `weight` of them. At least one row must always be left.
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
