/**
 * Says where the threads of a node pile up, and which threads may block them. Go and Python do not record the owner of
 * a lock, so the other threads are ranked by the signs that they hold one.
 */
import { formatCount } from '../../../core/format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { type NodeStacks, type StackFrame, formatFrame } from '../../../report/node-stacks.ts';
import { type Thread, parseStacks, waits } from './parse-stacks.ts';

type Group = Thread & { readonly count: number };

const limits = { sites: 4, suspects: 3, frames: 4, groups: 30 } as const;

const isLocking = ({ wait }: Thread): boolean => wait === waits.lock;
const isSending = ({ wait }: Thread): boolean => wait === waits.send || wait === waits.put;

/** Returns the nodes that have a thread in the user's code, with the clearest evidence first. */
export function summarizeStacks(
  dumps: readonly (Pick<NodeStacks, 'node' | 'path'> & { readonly text: string; readonly isDeadlock?: boolean })[],
): readonly NodeStacks[] {
  const nodes = dumps.flatMap(({ node, path, text, isDeadlock = false }) => {
    const threads = parseStacks(text);
    const groups = groupThreads(threads, ({ wait, frames, held }) => JSON.stringify([wait, frames, held]));
    const [largest] = groups;
    if (largest === undefined) return [];
    const waiters = threads.filter(isLocking);
    const scores = new Map(groups.map((group) => [group, scoreAsCause(group, waiters)]));
    const score = (group: Group): number => scores.get(group) ?? 0;
    const ranked = groups.toSorted((one, other) => score(other) - score(one));
    const suspects = ranked.filter((group) => score(group) > 0).slice(0, limits.suspects);
    const isBlocked = isDeadlock || waiters.length > 0 || threads.some(isSending);
    // A thread releases the lock while it waits on a condition variable.
    const isOtherwiseBlocked = (one: Thread): boolean =>
      isBlocked && !isLocking(one) && (waiters.length === 0 || one.wait !== 'in sync.Cond.Wait');
    const shown = suspects.length > 0 ? suspects : groups.filter(isOtherwiseBlocked).slice(0, limits.suspects);
    const hasOwner = suspects.some((one) => isSending(one) || holdsLock(one, waiters) || locksTwice(one, waiters));
    const hint = `If no other ${largest.noun} holds the lock, look for a caller that already holds it, or a return that does not unlock it.`;
    const summary = [...describeWaiters(waiters, largest.noun), ...shown.map((group) => describeGroup(group, waiters))];
    if (waiters.length > 0 && !hasOwner) summary.push(hint);
    const listed = ranked.slice(0, limits.groups).map(({ count, wait, frames }) => ({ count, wait, frames }));
    const stacks: NodeStacks = { node, path, isBlocked, summary, groups: listed };
    return { stacks, weight: [Number(isDeadlock), Number(isBlocked), waiters.length, largest.count] };
  });
  return nodes.toSorted((one, other) => compareWeights(one.weight, other.weight)).map(({ stacks }) => stacks);
}

const compareWeights = (one: readonly number[], other: readonly number[]): number =>
  one.map((value, index) => (other[index] ?? 0) - value).find((difference) => difference !== 0) ?? 0;

/** The largest group comes first. */
const groupThreads = (threads: readonly Thread[], key: (thread: Thread) => string): readonly Group[] =>
  [...groupBy(threads, key).values()]
    .map((same) => ({ ...same[0], count: same.length }))
    .toSorted((one, other) => other.count - one.count);

const holdsLock = ({ held = [] }: Thread, waiters: readonly Thread[]): boolean =>
  waiters.some(({ lock }) => lock !== undefined && held.includes(lock));

/** Whether most waiters want a different lock, as when two locks are taken in opposite orders. */
const waitsForOtherLock = ({ lock }: Thread, waiters: readonly Thread[]): boolean =>
  lock !== undefined &&
  waiters.filter((one) => one.lock !== undefined && one.lock !== lock).length >= waiters.length / 2;

const isBefore = (one: StackFrame, other: StackFrame): boolean =>
  one.file === other.file && one.function === other.function && one.line < other.line;

/** Whether a thread waits for a lock in a call that it made after the line at which another thread waits. */
const locksTwice = (thread: Thread, waiters: readonly Thread[]): boolean =>
  isLocking(thread) &&
  waiters.some(({ frames }) => thread.frames.slice(1).some((caller) => isBefore(frames[0] as StackFrame, caller)));

/** `main` does not count, because it usually only runs a loop that calls the handlers. */
const countCalls = ({ frames }: Thread): number => Math.max(1, frames.filter((one) => one.function !== 'main').length);

/** Returns 0 for threads that look idle, or that only wait behind the owner of a lock. */
function scoreAsCause(group: Group, waiters: readonly Thread[]): number {
  if (holdsLock(group, waiters)) return 16;
  const others = waiters.filter(({ frames }) => JSON.stringify(frames) !== JSON.stringify(group.frames));
  // The thread has passed a line at which other threads still wait for a lock.
  const hasPassed = others.some(({ frames }) => frames.some((one) => group.frames.some((own) => isBefore(one, own))));
  const depth = countCalls(group);
  const isNested = others.length === 0 || others.some((one) => countCalls(one) < depth);
  const signs = [
    isSending(group) ? 8 : 0,
    waitsForOtherLock(group, waiters) ? 2 : 0,
    hasPassed ? 2 : 0,
    // A thread that locks twice does so in a nested call.
    isLocking(group) && depth > 1 && isNested ? 1 : 0,
  ];
  const sum = signs.reduce((total, sign) => total + sign);
  // A mutex has one owner, so a single thread is more likely to be the cause than a crowd.
  return sum === 0 ? 0 : sum + (group.count === 1 ? 2 : 0) + depth / 100;
}

function describeWaiters(waiters: readonly Thread[], noun: string): readonly string[] {
  const sites = groupThreads(waiters, ({ frames }) => JSON.stringify(frames[0]));
  if (sites.length === 0) return [];
  const subject = waiters.length === 1 ? `One ${noun} waits` : `${formatCount(waiters.length)} ${noun}s wait`;
  const places = sites
    .slice(0, limits.sites)
    .map(({ count, frames }) => `${sites.length === 1 ? '' : `${count} `}at ${formatFrame(frames[0] as StackFrame)}`);
  return [`${subject} for a lock${sites.length === 1 ? '' : ':'} ${places.join(', ')}.`];
}

function describeGroup(group: Group, waiters: readonly Thread[]): string {
  const { count, frames } = group;
  // Omit the noun, such as "thread", if the sentence from `describeWaiters` has already used it.
  const noun = waiters.length === 0 ? `${group.noun} ` : '';
  const subject =
    count === 1
      ? `One ${noun}${holdsLock(group, waiters) ? 'holds a lock and ' : ''}is`
      : `${count} ${noun && `${group.noun}s `}are`;
  const wait = waitsForOtherLock(group, waiters) ? 'on another lock' : group.wait;
  const chain = frames.slice(0, limits.frames).map(formatFrame).join(', called from ');
  return `${subject} ${wait === '' ? '' : `blocked ${wait} `}at ${chain}.`;
}
