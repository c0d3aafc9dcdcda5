/**
 * The assertions inside a store or a node program, which it reports in the format of Antithesis's SDKs. They are stored
 * in histories, so a renamed field or value needs an upgrade of stored files.
 */
import { groupBy } from '../group-by.ts';

/**
 * - `always` must be true whenever it is evaluated, and should be evaluated in some run.
 * - `always-or-unreachable` must be true whenever it is evaluated.
 * - `unreachable` must never be evaluated.
 * - `sometimes` should be true in some run.
 * - `reachable` should be evaluated in some run.
 */
export type AssertionType = 'always' | 'always-or-unreachable' | 'unreachable' | 'sometimes' | 'reachable';

/** All assertions with one id. */
export interface Property {
  readonly id: string;
  readonly type: AssertionType;
  /** The position in the program's source, such as `raft.go:120`. */
  readonly position?: string | undefined;
  /** Whether a program has listed the property in its catalog, which it writes before it evaluates anything. */
  readonly isDeclared: boolean;
  /** The number of runs that have reached it. A `sometimes` is reached if it is true, and any other if it is evaluated. */
  readonly seeds: number;
}

/** One evaluation that has broken an `always`, or reached an `unreachable`. */
export interface FailedAssertion extends Pick<Property, 'id' | 'type' | 'position'> {
  /** Usually the same as the id. */
  readonly message: string;
  /** The values that the program has attached, as JSON that may be cut short. */
  readonly details?: string | undefined;
}

/** The most properties that a run or a search keeps. */
export const maxProperties = 10_000;

/** Whether a search has tested too little unless some seed reaches the property. */
export const mustBeReached = ({ type }: Property): boolean =>
  type !== 'always-or-unreachable' && type !== 'unreachable';

export const listUnreached = (properties: readonly Property[]): readonly Property[] =>
  properties.filter((one) => mustBeReached(one) && one.seeds === 0);

/** Whether a program has written no catalog, or an incomplete one. It may then have more properties, which were never evaluated. */
export const lacksCatalog = (properties: readonly Property[]): boolean => properties.some((one) => !one.isDeclared);

/** One id may be used in several places. Prefer a place at which it was reached. */
const addProperty = (one: Property, other: Property): Property => ({
  ...(one.seeds === 0 && other.seeds > 0 ? other : one),
  isDeclared: one.isDeclared || other.isDeclared,
  seeds: one.seeds + other.seeds,
});

/** Adds up the seeds of the properties with the same id. */
export const addProperties = (one: readonly Property[], other: readonly Property[]): readonly Property[] =>
  Array.from(groupBy([...one, ...other], ({ id }) => id).values(), ([first, second]) =>
    second === undefined ? first : addProperty(first, second),
  ).slice(0, maxProperties);

/** Returns a phrase such as `sometimes "a snapshot is installed" (raft.go:120)`. It contains a program's text. */
export const describeProperty = ({ type, id, position }: Property): string =>
  `${type} "${id}"${position === undefined ? '' : ` (${position})`}`;

/** Says why the list of properties may be incomplete. Undefined if it is complete. It may contain a program's text. */
export function describeCatalogGap(properties: readonly Property[]): string | undefined {
  const undeclared = properties.find(({ isDeclared }) => !isDeclared);
  if (undeclared === undefined) return undefined;
  return properties.some(({ isDeclared }) => isDeclared)
    ? `The program's catalog lacks "${undeclared.id}", so it may lack assertions that were never evaluated too.`
    : 'The program wrote no catalog of its assertions, so those that were never evaluated cannot be listed.';
}
