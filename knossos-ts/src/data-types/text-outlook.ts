/**
 * Lookahead pruning for a growing string. Without it, a search tries every order of concurrent appends and learns only
 * at the next get which was possible.
 */
import type { Operation } from '../history/operation.ts';
import type { Lookahead } from './data-type.ts';

/**
 * Drops indeterminate appends and puts whose text occurs in no get. They need not have happened: in a legal order no
 * get comes between such an operation and the next put, which removes the text.
 */
export function withoutUnseenTexts(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some(({ type }) => type === 'info')) return operations;
  const seen = textsSeen(operations);
  return operations.filter(({ f, type, input }) => {
    const isIndeterminate = type === 'info' && (f === 'append' || f === 'put');
    return !isIndeterminate || typeof input !== 'string' || appearsIn(seen, input);
  });
}

/**
 * A string that is not a prefix of any get's result stays that way until the next put, regardless of later appends, so
 * all such strings collapse into one state. Without puts, every state must also be a prefix or an extension of the
 * longest result.
 */
export function textLookahead(operations: readonly Operation[]): Lookahead<string> {
  const seen = textsSeen(operations);
  const longest = seen.reduce((one, other) => (other.length > one.length ? other : one), '');
  const unseen = `${longest}…`;
  const lookahead: Lookahead<string> = {
    alike: ({ f, input }) =>
      f === 'append' && typeof input === 'string' && !appearsIn(seen, input) ? 'unobserved append' : undefined,
    simplest: (text) => (firstFrom(seen, text)?.startsWith(text) === true ? text : unseen),
    isUnread: (text) => text === unseen,
  };
  if (operations.some(({ f }) => f === 'put')) return lookahead;
  const isViable = (text: string): boolean =>
    text.length <= longest.length ? longest.startsWith(text) : text.startsWith(longest);
  return { ...lookahead, isViable };
}

const appearsIn = (seen: readonly string[], text: string): boolean => seen.some((one) => one.includes(text));

/**
 * Returns the results of all gets, sorted and without prefixes of other results. That leaves about one string per put.
 */
function textsSeen(operations: readonly Operation[]): readonly string[] {
  const texts = new Set<string>();
  for (const { f, type, output } of operations) {
    if (f === 'get' && type === 'ok') texts.add(typeof output === 'string' ? output : '');
  }
  const sorted = [...texts].toSorted(byCodeUnits);
  return sorted.filter((text, index) => sorted[index + 1]?.startsWith(text) !== true);
}

const byCodeUnits = (one: string, other: string): number => (one < other ? -1 : one > other ? 1 : 0);

/** The first string in sorted order that is not less than `text`. If any of them starts with `text`, this one does. */
function firstFrom(sorted: readonly string[], text: string): string | undefined {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as string) < text) low = middle + 1;
    else high = middle;
  }
  return sorted[low];
}
