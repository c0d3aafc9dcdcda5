/** Finds the data that a store has before the first command, which the workload `commands` could destroy. */
import { posix } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { CommandFields } from './command-fields.ts';
import { type CanonicalDump, InvalidDump, canonicalize } from './dumps.ts';

/** Whether a path that a server has reported lies in the folder that harness has created for the node. */
export const isInNodeFolder = ({ folder }: { readonly folder?: string }, path: unknown): boolean =>
  folder !== undefined &&
  typeof path === 'string' &&
  posix.isAbsolute(path) &&
  !`${posix.relative(folder, path)}/`.startsWith('../');

/** Matches the JSON of a value with which a new store may start, such as 0, false or an empty list. */
const emptyValue = /^(?:[[\]{}",0]|false|null)*$/;

const holdsData = (facets: CanonicalDump[string]): boolean =>
  facets === null ||
  Object.keys(facets).join() === 'type' ||
  Object.entries(facets).some(([facet, text]) => facet !== 'type' && !emptyValue.test(text));

/** Returns a phrase such as `2 keys`, which quotes neither names nor values, or null if the node has no user data. */
export async function describeUserData<C, Address>(
  store: CommandFields<C, Address>,
  client: C,
  address: Address,
): Promise<string | null> {
  if (store.findUserData !== undefined) return (await store.findUserData(client, address)) || null;
  const dump = await store.dump?.(client, address);
  // A node without a dump may be a proxy in front of a server that has data. This text continues a message that says the
  // node has data.
  if (dump === null) return 'or may have, because it gives no dump';
  try {
    const { length } = Object.values(canonicalize(dump, store.mayDiffer ?? {})).filter(holdsData);
    return length === 0 ? null : `${pluralize(length, 'object')} in its dump`;
  } catch (error) {
    throw error instanceof InvalidDump ? new UsageError(`The store's dump ${error.message}.`) : error;
  }
}
