/** The messages about a key or table whose data differs, while the replicas still have time to catch up. */
import { printable } from 'knossos-ts';

const maxNameLength = 40;

/** Quotes the name of an object in a dump, which may be any text. */
export const nameDifference = (object: string): string =>
  `“${printable(object.length > maxNameLength ? `${object.slice(0, maxNameLength)}…` : object)}”`;

export const describePending = (object: string): string =>
  `When the run was interrupted, a difference in ${nameDifference(object)} was pending. It is no violation, because the store still had time to catch up. Repeat the run to decide it.`;
