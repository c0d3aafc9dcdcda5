/** Prints what a command is waiting for. This happens after a period without output, or when a problem appears. */
import { groupBy } from '../core/group-by.ts';
import { type Wait, type WaitStatus, listWaits } from '../core/waits.ts';

/**
 * How long a command must have been silent before a wait is reported, in seconds. Waiting for a phase of a run is
 * routine, so its limit is higher.
 */
const maxSilence = (kind: Wait['kind']): number => (kind === 'run' ? 30 : 10);

/**
 * How long a problem, such as a crash loop, must last before it is reported, in seconds. The delay avoids reports of
 * problems that a fast simulation gets past at once.
 */
const problemDelay = 1;

/** The silence after which an unchanged report is repeated, in seconds. */
const repeatAfter = 60;

/** Two lines of a terminal. */
const maxLength = 160;

/** A detail that differs from an earlier one only in its numbers, such as a time or a connection ID, is not new. */
const withoutNumbers = (text: string): string => text.replaceAll(/\d+/g, '');

const toStatus = (status: WaitStatus | string): WaitStatus => (typeof status === 'string' ? { text: status } : status);

let printedAt = 0;

/** Must be called for all output of a command. */
export function breakSilence(): void {
  printedAt = performance.now();
}

/** Watches the waits of this thread until the result is disposed. */
export function reportWaits(note: (text: string) => void): Disposable {
  const firstSeen = new WeakMap<Wait, number>();
  // Only the first problem is reported without waiting for a silence, because a command may start a store many times
  // and meet the same problem each time.
  let hasReportedProblem = false;
  let reported = '';
  const printed = new Set<string>();
  const timer = setInterval(() => {
    const now = performance.now();
    const secondsOf = (wait: Wait): number => (now - (firstSeen.get(wait) ?? now)) / 1000;
    const waits = listWaits();
    for (const wait of waits) if (!firstSeen.has(wait)) firstSeen.set(wait, now);
    const silence = (now - printedAt) / 1000;
    const problems = waits.filter((wait) => wait.kind === 'problem' && secondsOf(wait) >= problemDelay);
    const isNew = !hasReportedProblem && problems.some(({ describe }) => describe() !== null);
    const due = isNew ? waits[0] : waits.find((wait) => Math.min(silence, secondsOf(wait)) >= maxSilence(wait.kind));
    if (due === undefined) return;
    hasReportedProblem ||= isNew;
    // A problem hides the other waits, which are usually its consequences.
    const groups = [problems, waits.filter(({ kind }) => kind === undefined), waits];
    const described = groups.map((group) => group.flatMap(({ describe }) => describe() ?? []));
    const statuses = (described.find((group) => group.length > 0) ?? []).map(toStatus);
    const list = [...groupBy(statuses, ({ text }) => text)]
      .map(([text, same]) => `${same.flatMap(({ subject }) => subject ?? []).join(', ')} ${text}`.trim())
      .join(', and for ');
    const full = `After ${Math.round(secondsOf(due))} s, still waiting for ${list}`;
    const line = full.length > maxLength ? `${full.slice(0, maxLength - 1)}…` : full;
    const news = statuses
      .flatMap(({ text, details }) => details ?? (line.includes(text) ? [] : text))
      .filter((detail) => !printed.has(withoutNumbers(detail)) && printed.add(withoutNumbers(detail)));
    if (list === '' || (list === reported && news.length === 0 && silence < repeatAfter)) return;
    reported = list;
    note([line, ...news].join('\n  '));
    breakSilence();
  }, 1000).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
