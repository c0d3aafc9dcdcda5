/** Lists what a run has not sent or not compared, so that a pass does not claim more than it has tested. */
import type { Operation } from 'knossos-ts';
import { kindOfCommand } from '../../src/core/command-syntax.ts';
import { formatCount, joinNames } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { Json } from '../../src/core/json.ts';
import {
  type CommandSupport,
  describeCommands,
  isFileCommand,
  isRejected,
  runCommand,
  unreadable,
} from '../../src/core/store-commands.ts';
import { shorten, shortenError } from './breach-text.ts';
import { pointOf, resultOf } from './rules.ts';

/** A kind of command is listed as always rejected only after this many calls. With fewer, that may be chance. */
const minRejections = 10;

/** Returns the kinds of command that the store has never accepted, each with its last reason. */
function listAlwaysRejected(syntax: CommandSupport['syntax'], operations: readonly Operation[]): readonly string[] {
  const answered = operations.filter(({ f, type }) => f === runCommand && type === 'ok');
  return [...groupBy(answered, ({ input }) => kindOfCommand(syntax, input as Json))].flatMap(([kind, calls]) => {
    const reasons = calls.map(resultOf).flatMap((result) => (isRejected(result) ? shortenError(result.rejected) : []));
    return reasons.length === calls.length && calls.length >= minRejections ? `${kind} (${reasons.at(-1)})` : [];
  });
}

/**
 * Adds the names of the affected keys or tables to an entry of `mayDiffer`, the store's list of properties that are not
 * compared. For example, `list.hits` becomes `list.hits (of a and b)` if the last dump has the lists `a` and `b`.
 */
function withObjects(name: string, dumps: readonly Operation[]): string {
  const type = JSON.stringify(name.split('.', 1)[0]);
  const objects = dumps.slice(-1).flatMap((dump) => Object.entries(pointOf(dump).digests));
  const names = objects.flatMap(([object, facets]) => (facets?.['type'] === type ? object : []));
  return names.length === 0 ? name : `${name} (of ${shorten(joinNames(names))})`;
}

export function describeOmissions(
  { syntax, mayDiffer }: CommandSupport,
  operations: readonly Operation[],
  dumps: readonly Operation[],
): string[] {
  const isFile = operations.some(({ input }) => isFileCommand(input));
  // The store lists the commands that are never drawn at random. Ignore that list with `--set file`, because the user's
  // file may contain any command.
  const description = isFile ? undefined : operations.find(({ f, type }) => f === describeCommands && type === 'ok');
  const objects = dumps.flatMap((dump) => Object.values(pointOf(dump).digests));
  const lists = {
    'Commands that are never sent': (description?.output as { readonly omitted?: string[] } | undefined)?.omitted ?? [],
    'Commands that were always rejected': listAlwaysRejected(syntax, operations),
    'Types whose contents the dump does not read': objects.flatMap((facets) =>
      facets?.['type']?.startsWith('"') === true && Object.keys(facets).length === 1 ? facets['type'].slice(1, -1) : [],
    ),
    'Facets that are not compared': Object.keys(mayDiffer).map((name) => (isFile ? withObjects(name, dumps) : name)),
    'Objects that some comparisons skipped, because they could have expired': countNames(
      dumps.flatMap((dump) =>
        Object.entries(pointOf(dump).digests).flatMap(([name, facets]) => (facets === null ? name : [])),
      ),
    ),
    'Facets that were skipped, because the store refused to return them': countNames(
      listFacets(dumps).flatMap(({ object, facet, isRead }) => (isRead ? [] : `${facet} of ${object}`)),
    ),
    'Nodes that give no dump': dumps.flatMap((dump) => pointOf(dump).abstained),
  };
  return Object.entries(lists).flatMap(([title, items]) =>
    items.length === 0 ? [] : `${title}: ${[...new Set(items)].join(', ')}.`,
  );
}

const maxCounted = 5;

/** Shortens a list to its first `maxCounted` distinct names, followed by an entry such as `and 3 more`. */
function countNames(names: readonly string[]): readonly string[] {
  const distinct = [...new Set(names)];
  const more = distinct.length - maxCounted;
  return [...distinct.slice(0, maxCounted).map(shorten), ...(more > 0 ? [`and ${formatCount(more)} more`] : [])];
}

const unreadableDigest = JSON.stringify(unreadable);

/**
 * Lists the facets in the dumps. A facet is one property of an object, such as the `rows` of a table. `isRead` is false
 * if the store refused to return it.
 */
const listFacets = (dumps: readonly Operation[]) =>
  dumps
    .flatMap((dump) => Object.entries(pointOf(dump).digests))
    .flatMap(([object, facets]) =>
      Object.entries(facets ?? {}).map(([facet, digest]) => ({ object, facet, isRead: digest !== unreadableDigest })),
    );

/**
 * Returns why the run is inconclusive if some part of the data could never be read, such as the `rows` of every table.
 */
export function findUnreadFacet(dumps: readonly Operation[]): string | undefined {
  const byFacet = [...groupBy(listFacets(dumps), ({ facet }) => facet).values()];
  const [unread] = byFacet.find((all) => all.every(({ isRead }) => !isRead)) ?? [];
  return (
    unread &&
    `the store refused to return the ${unread.facet} of every object, such as ${shorten(unread.object)}. Check that the client's user may read them`
  );
}
