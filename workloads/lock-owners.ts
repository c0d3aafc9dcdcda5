/** Who held the locks of a history, as far as it is certain. */
import type { Operation, Value } from 'knossos-ts';
import { valueText } from '../src/generators/value-text.ts';

export interface Ownership {
  /** The acquires that got a lock. */
  readonly acquired: number;
  /** The releases that were accepted. */
  readonly released: number;
  /** Sentences without a full stop, one for each case. Those of `shared` are in the order of time. */
  readonly shared: readonly string[];
  readonly strange: readonly string[];
  readonly backwards: readonly string[];
}

export function ownershipIn(history: readonly Operation[]): Ownership {
  const byKey = new Map<Value, Operation[]>();
  for (const operation of history) {
    if (operation.type === 'fail' || operation.output === false) continue;
    const own = byKey.get(operation.key);
    if (own === undefined) byKey.set(operation.key, [operation]);
    else own.push(operation);
  }
  const all = [...byKey.values()];
  const count = (wanted: string): number => all.flat().filter(({ f, type }) => f === wanted && type === 'ok').length;
  return {
    acquired: count('acquire'),
    released: count('release'),
    shared: all
      .flatMap(sharedIn)
      .toSorted((one, other) => one.returned - other.returned)
      .map(({ text }) => text),
    strange: all.flatMap(strangeIn),
    backwards: all.flatMap(backwardsIn),
  };
}

interface Case {
  readonly returned: number;
  readonly text: string;
}

/** An owner surely holds a lock from the answer to its acquire until it asks for a release. */
function sharedIn(operations: readonly Operation[]): readonly Case[] {
  const ends = new Map<Value, number>();
  for (const { f, input, called } of operations)
    if (f === 'release') ends.set(input, Math.min(called, ends.get(input) ?? Infinity));
  const endOf = ({ input }: Operation): number => ends.get(input) ?? Infinity;
  const cases: Case[] = [];
  let holder: Operation | undefined;
  for (const one of acquiresIn(operations).toSorted((a, b) => a.returned - b.returned)) {
    if (holder !== undefined && one.returned < endOf(holder))
      cases.push({
        returned: one.returned,
        text: `${valueText(one.input)} got ${valueText(one.key)} while ${valueText(holder.input)} held it`,
      });
    if (holder === undefined || endOf(one) > endOf(holder)) holder = one;
  }
  return cases;
}

/** The accepted releases by owners who cannot have got the lock. */
function strangeIn(operations: readonly Operation[]): readonly string[] {
  const owners = new Set(operations.filter(({ f }) => f === 'acquire').map(({ input }) => input));
  return operations
    .filter(({ f, type, input }) => f === 'release' && type === 'ok' && !owners.has(input))
    .map(({ key, input }) => `${valueText(input)} released ${valueText(key)}`);
}

/** The tokens that are not greater than one that was returned before their acquire began. */
function backwardsIn(operations: readonly Operation[]): readonly string[] {
  const tokens = acquiresIn(operations).filter(({ output }) => typeof output === 'number');
  const returned = tokens.toSorted((a, b) => a.returned - b.returned);
  const cases: string[] = [];
  let [next, greatest] = [0, -Infinity];
  for (const { key, called, output } of tokens.toSorted((a, b) => a.called - b.called)) {
    for (; (returned[next]?.returned ?? Infinity) < called; next++)
      greatest = Math.max(greatest, Number(returned[next]?.output));
    if (Number(output) <= greatest) cases.push(`${valueText(key)} had ${Number(output)} after ${greatest}`);
  }
  return cases;
}

const acquiresIn = (operations: readonly Operation[]): readonly Operation[] =>
  operations.filter(({ f, type }) => f === 'acquire' && type === 'ok');

export function remarksOn({ acquired, released, shared, strange, backwards }: Ownership): readonly string[] {
  const sentences = [
    ...shared
      .slice(0, 1)
      .map((first) => `${shared.length} of ${acquired} acquires got a lock that another owner held: ${first}.`),
    ...(shared.length > 0 ? ['If locks can expire, this may be correct: make them last longer than the run.'] : []),
    ...strange
      .slice(0, 1)
      .map((first) => `${strange.length} of ${released} accepted releases came from others than the owner: ${first}.`),
    ...backwards
      .slice(0, 1)
      .map((first) => `${backwards.length} of ${acquired} fencing tokens did not exceed an earlier one: ${first}.`),
  ];
  if (sentences.length > 0) return sentences;
  return [`No lock is known to have had two owners at once, in ${acquired} acquires that got one.`];
}
