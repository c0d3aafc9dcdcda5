/**
 * Checks the watch guarantees of https://etcd.io/docs/v3.6/learning/api_guarantees/. Each watch must receive a prefix
 * of the changes from its start revision on, in whole revisions. A watch may lag by any amount, so real time does not
 * bind it. The check makes three passes over the events.
 */
import type { Operation } from 'knossos-ts';
import { findFirstIndex } from '../../src/core/binary-search.ts';
import { pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { PropertyResult, PropertyViolation } from '../../src/generators/workload.ts';
import type { WatchEvent, WatchRequest } from '../../src/protocol/watches.ts';
import { type Change, assignRevisions, describeEvent, describeWatch, eventsIn, responsesOf } from './revisions.ts';

export function checkWatches(operations: readonly Operation[], finalFrom: number | null): PropertyResult {
  const watches = operations
    .filter(({ f, type }) => f === 'watchKeys' && type === 'ok')
    .toSorted((a, b) => a.returned - b.returned);
  const { changes, violations } = assignRevisions(operations, watches);
  if (violations.length > 0) return refute(violations);
  const log = [...changes.values()].toSorted((a, b) => a.revision - b.revision);
  const broken = watches.flatMap((watch) => checkOrder(watch, changes) ?? checkCompleteness(watch, log) ?? []);
  if (broken.length > 0) return refute(broken);

  const gap = finalFrom === null ? undefined : findUntested(watches, log, finalFrom);
  if (gap !== undefined) return { valid: 'unknown', summary: gap };
  let events = 0;
  for (const watch of watches) for (const response of responsesOf(watch)) events += eventsIn(response).length;
  return {
    valid: true,
    summary: `${pluralize(watches.length, 'watch', 'watches')} received ${pluralize(events, 'event')}, in order and without gaps`,
  };
}

/**
 * Returns a remark if a watch received a progress notice with a lower revision than an earlier response. Such a notice
 * is not a violation: it guarantees only that all events up to its revision have been delivered, which is still true.
 */
export function staleProgressRemarks(operations: readonly Operation[]): readonly string[] {
  const stale = operations.filter((watch) => {
    if (watch.f !== 'watchKeys' || watch.type !== 'ok') return false;
    let reached = -Infinity;
    return responsesOf(watch).some((response) => {
      if ('progress' in response && response.progress < reached) return true;
      reached = 'progress' in response ? response.progress : (eventsIn(response).at(-1)?.revision ?? reached);
      return false;
    });
  });
  if (stale.length === 0) return [];
  return [
    `In ${pluralize(stale.length, 'watch', 'watches')}, a progress notice went back behind an earlier response. etcd's documented guarantees allow that, but a client that resumes from such a notice receives events twice.`,
  ];
}

const revisionsOf = (watch: Operation): readonly number[] =>
  responsesOf(watch).flatMap((response) => eventsIn(response).map(({ revision }) => revision));

/** Returns why a complete run tested too little to pass, if it did. */
function findUntested(watches: readonly Operation[], log: readonly Change[], finalFrom: number): string | undefined {
  const final = log.findLast(({ write }) => write.type === 'ok')?.revision ?? Infinity;
  const last = watches.filter(({ called }) => called > finalFrom);
  if (last.length === 0) return 'no final watch succeeded';
  const behind = [...groupBy(last, ({ node, process }) => node ?? `process ${process}`)]
    .filter(([, own]) => !own.some((watch) => revisionsOf(watch).some((revision) => revision >= final)))
    .map(([node]) => node);
  if (behind.length > 0) return `the watches on ${behind.join(', ')} never reached the final revision`;
  const showsOrder = watches.some((watch) => new Set(revisionsOf(watch)).size > 1);
  return showsOrder ? undefined : 'no watch received more than one revision';
}

/** Reports the earliest violation, and counts the calls that show each anomaly. */
function refute(violations: readonly PropertyViolation[]): PropertyResult {
  const sorted = violations.toSorted((a, b) => a.offending.returned - b.offending.returned);
  const counts = [...groupBy(sorted, ({ name }) => name)].map(
    ([name, { length }]) => `${name} in ${pluralize(length, 'call')}`,
  );
  return { valid: false, summary: counts.join(', '), violation: sorted[0] as PropertyViolation };
}

const violation = (name: string, watch: Operation, text: string, change?: Change): PropertyViolation => ({
  name,
  sentence: `${describeWatch(watch)} received ${text}.`,
  offending: watch,
  others: change === undefined ? [] : [change.write],
});

/** Finds a response from before the watch's start revision, a duplicate event, or an event that is out of order. */
function checkOrder(watch: Operation, changes: ReadonlyMap<number, Change>): PropertyViolation | undefined {
  const { from } = watch.input as WatchRequest;
  const received: WatchEvent[] = [];
  /** The highest revision among the events so far. */
  let latest = -Infinity;
  for (const response of responsesOf(watch)) {
    if ('progress' in response) {
      const notice = `a progress notice for revision ${response.progress}`;
      // A notice must not precede the watch's start revision. A client that resumed from such a notice would get events
      // that it did not request.
      if (response.progress < from - 1)
        return violation('progress notice before the start', watch, `${notice}, which is before its start`);
    }
    for (const event of eventsIn(response)) {
      const { revision, name } = event;
      const fail = (anomaly: string, text: string): PropertyViolation =>
        violation(anomaly, watch, describeEvent(event) + text, changes.get(revision));
      if (revision < from) return fail('event before the start', ', which is before its start');
      for (let index = received.length - 1; (received[index]?.revision ?? -Infinity) >= revision; index--)
        if (received[index]?.revision === revision && received[index]?.name === name)
          return fail('duplicate event', ' twice');
      if (revision < latest) return fail('unordered events', ` after an event at revision ${latest}`);
      received.push(event);
      latest = revision;
    }
  }
  return undefined;
}

const describe = (change: Change, name = change.names[0] ?? ''): string => describeEvent({ ...change, name });

/** Finds a change that the watch passed without receiving all of it. The events must be genuine, ordered and unique. */
function checkCompleteness(watch: Operation, log: readonly Change[]): PropertyViolation | undefined {
  const { from } = watch.input as WatchRequest;
  let next = findFirstIndex(log.length, (index) => (log[index] as Change).revision >= from);
  for (const response of responsesOf(watch)) {
    const due = log[next];
    if ('progress' in response && due !== undefined && due.revision <= response.progress) {
      const text = `a progress notice for revision ${response.progress} while ${describe(due)} was still undelivered`;
      return violation('premature progress notice', watch, text, due);
    }
    const events = eventsIn(response);
    for (let index = 0; index < events.length; next++) {
      const event = events[index] as WatchEvent;
      const change = log[next] as Change;
      if (event.revision !== change.revision)
        return violation('missing event', watch, `${describeEvent(event)}, but skipped ${describe(change)}`, change);
      const start = index;
      while (events[index]?.revision === change.revision) index++;
      if (index - start === change.names.length) continue;
      const absent = change.names.find((name) => !events.slice(start, index).some((one) => one.name === name));
      const text = `${describeEvent(event)} in a response that lacks ${describe(change, absent)}`;
      return violation('split revision', watch, text, change);
    }
  }
  return undefined;
}
