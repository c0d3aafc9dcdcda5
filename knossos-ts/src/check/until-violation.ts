/**
 * Checks keys until one of them is violated. Keys take turns that are measured in search work rather than in time, so
 * the result is deterministic unless the deadline is reached. After the first violation, each remaining key gets only
 * its first turn, which is enough for a search that rarely backtracks.
 *
 * If the searches do not fit in memory together, some are evicted. Once the open keys are finished, the evicted keys
 * start again one at a time, so a key runs out of memory only if it does not fit alone.
 */
import { bruteForceLimit } from '../explain/brute-force.ts';
import type { Counterexample, Verdict } from '../verdict.ts';
import { unknown, type KeyTask, type Limits } from './key-task.ts';
import { earlier } from './summary.ts';

/** The work of a key's first turn. */
const firstTurn = { atLeast: 8_000, perOperation: 60 };
/** The factor by which each later turn increases the total work on a key. */
const growth = 1.25;
/**
 * The minimum weight of a key's turn. The key with the least progress has weight 1, and keys with more progress get
 * less work.
 */
const minWeight = 0.25;

const skipped = unknown('aborted', 'stopped because another key is violated; pass exhaustive: true to check every key');

/** Returns the verdict of each task. */
export function checkUntilViolation(tasks: readonly KeyTask[], limits: Limits): readonly Verdict[] {
  const verdicts = search(tasks, limits);
  const unexplained = new Map<Counterexample, KeyTask>();
  let first: Counterexample | undefined;
  const explain = (task: KeyTask): void => {
    const verdict = task.advance(limits.deadline, limits.clock) ?? task.giveUp('time');
    verdicts.set(task, verdict);
    if (verdict.valid === false) first = earlier(first, verdict.counterexample);
  };
  for (const [task, verdict] of verdicts)
    if (verdict.valid === false && task.needsExplanation) unexplained.set(verdict.counterexample, task);
  // Always explain the earliest violation, because the overall verdict shows it. Explain later violations only if their
  // counterexamples are short.
  for (const [bare, task] of [...unexplained].toSorted(([one], [other]) => (earlier(other, one) === one ? -1 : 1))) {
    if (limits.clock() >= limits.deadline) break;
    const isLater = first !== undefined && earlier(bare, first) === first;
    if (!isLater || bare.operations.length <= bruteForceLimit) explain(task);
  }
  return tasks.map((task) => verdicts.get(task) ?? skipped);
}

/** Returns the verdicts of the keys that were decided. Their counterexamples are not shrunk yet. */
function search(tasks: readonly KeyTask[], { clock, deadline, bytes }: Limits): Map<KeyTask, Verdict> {
  const verdicts = new Map<KeyTask, Verdict>();
  /** The undecided keys whose search is in memory. */
  const open = new Set<KeyTask>();
  const evicted: KeyTask[] = [];
  let held = 0;
  let isViolated = false;
  const makeRoom = (running: KeyTask): void => {
    for (const task of open) {
      if (held + running.bytes <= bytes) return;
      if (task === running) continue;
      held -= task.bytes;
      task.releaseSearch();
      open.delete(task);
      evicted.push(task);
    }
  };
  const turn = (task: KeyTask, work: number): void => {
    open.add(task);
    held -= task.bytes;
    let verdict: Verdict | undefined;
    while (verdict === undefined && task.work < work) {
      verdict = clock() >= deadline ? task.giveUp('time') : task.advance(-Infinity, clock);
      if (task.needsExplanation) verdict ??= task.giveUp('aborted');
      if (task.bytes > bytes) verdict ??= task.giveUp('memory');
      if (verdict === undefined) makeRoom(task);
    }
    if (verdict === undefined) held += task.bytes;
    else {
      verdicts.set(task, verdict);
      task.releaseSearch();
      open.delete(task);
      isViolated ||= verdict.valid === false;
    }
  };
  for (const task of tasks) turn(task, firstTurn.atLeast + firstTurn.perOperation * task.size);
  for (let work = firstTurn.atLeast; open.size > 0; work *= growth) {
    // Give more work to a key whose search is stuck early in its history, because that search has fewer orders to rule
    // out.
    const minProgress = [...open].reduce((min, { progress }) => Math.min(min, progress), Infinity);
    for (const task of open) {
      if (isViolated) return verdicts;
      turn(task, work * Math.max(minWeight, (minProgress + 1) / (task.progress + 1)));
    }
  }
  for (const task of evicted) if (!isViolated) turn(task, Infinity);
  return verdicts;
}
