/**
 * Reconstructs which write took each revision. An acknowledged write reports its revision. A write that timed out may
 * have taken any revision above those acknowledged before it started, and only a watch can reveal which. Revisions may
 * have gaps, since other users of the store take some too.
 */
import type { Operation } from 'knossos-ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { PropertyViolation } from '../../src/generators/workload.ts';
import type { KeyDeletion, KeysPut, WatchEvent, WatchResponse } from '../../src/protocol/watches.ts';
import { locate } from '../remarks.ts';

/** The events of one revision, and the write that caused them. */
export interface Change {
  readonly revision: number;
  readonly names: readonly string[];
  readonly value: number | null;
  readonly write: Operation;
}

export const responsesOf = ({ output }: Operation): readonly WatchResponse[] => output as readonly WatchResponse[];

export const eventsIn = (response: WatchResponse): readonly WatchEvent[] =>
  'events' in response ? response.events : [];

export const describeWatch = (watch: Operation): string =>
  `The watch from revision ${(watch.input as { from: number }).from} ${locate(watch)}`;

export const describeEvent = ({ revision, name, value }: WatchEvent): string =>
  `the ${value === null ? 'delete of' : `put of ${value} to`} ${name} at revision ${revision}`;

const describeCall = (call: Operation): string =>
  `${call.f === 'putKeys' ? 'put' : call.f === 'deleteKey' ? 'delete' : 'read'} ${locate(call)}`;

const isWrite = ({ f }: Operation): boolean => f === 'putKeys' || f === 'deleteKey';

const revisionOf = ({ f, output }: Operation): number =>
  f === 'deleteKey' ? (output as KeyDeletion).revision : (output as number);

function changeOf(write: Operation, revision: number): Change {
  if (write.f === 'deleteKey') return { revision, names: [write.input as string], value: null, write };
  const { names, value } = write.input as KeysPut;
  return { revision, names, value, write };
}

const contains = ({ names, value }: Change, event: WatchEvent): boolean =>
  value === event.value && names.includes(event.name);

export interface Revisions {
  readonly changes: ReadonlyMap<number, Change>;
  /** If there are any, `changes` is unreliable. */
  readonly violations: readonly PropertyViolation[];
}

/** `operations` are sorted by invocation, and the successful `watches` by completion. */
export function assignRevisions(operations: readonly Operation[], watches: readonly Operation[]): Revisions {
  const { changes, violations, timedOut } = assignAcknowledged(operations);
  if (violations.length > 0) return { changes, violations };
  // Values identify puts, but deletes of one name are interchangeable.
  const groups = groupBy(timedOut, ({ value, names }) => value ?? names[0]);
  const unassigned = new Map([...groups].map(([id, group]) => [id, [...group]]));
  const assign = (event: WatchEvent, watch: Operation): Change | undefined => {
    const candidates = unassigned.get(event.value ?? event.name) ?? [];
    // An earlier candidate fits every event that a later one fits, so it is best to use up the latest.
    const index = candidates.findLastIndex(
      (one) => one.revision <= event.revision && one.write.called < watch.returned && contains(one, event),
    );
    if (index === -1) return undefined;
    const change = { ...(candidates.splice(index, 1)[0] as Change), revision: event.revision };
    changes.set(event.revision, change);
    return change;
  };
  const findInvented = (watch: Operation): WatchEvent | undefined => {
    for (const response of responsesOf(watch))
      for (const event of eventsIn(response)) {
        const change = changes.get(event.revision) ?? assign(event, watch);
        if (change === undefined || !contains(change, event) || change.write.called > watch.returned) return event;
      }
    return undefined;
  };
  for (const watch of watches) {
    const event = findInvented(watch);
    if (event === undefined) continue;
    const owner = changes.get(event.revision)?.write;
    const reason =
      owner === undefined ? 'no write can have caused it' : `the ${describeCall(owner)} took that revision`;
    const sentence = `${describeWatch(watch)} received ${describeEvent(event)}, but ${reason}.`;
    violations.push({ name: 'invented event', sentence, offending: watch, others: owner === undefined ? [] : [owner] });
  }
  return { changes, violations };
}

/**
 * Checks the revisions of writes and reads against real time. A delete of nothing counts as a read. The revision of each
 * change in `timedOut` is the lowest that it can have taken.
 */
function assignAcknowledged(operations: readonly Operation[]): {
  readonly changes: Map<number, Change>;
  readonly violations: PropertyViolation[];
  readonly timedOut: readonly Change[];
} {
  const calls = operations.filter((one) => one.type !== 'fail' && (isWrite(one) || one.f === 'readRevision'));
  const completed = calls.filter(({ type }) => type === 'ok').toSorted((a, b) => a.returned - b.returned);
  const changes = new Map<number, Change>();
  const violations = [] as PropertyViolation[];
  const timedOut = [] as Change[];
  let next = 0;
  let floor = -Infinity;
  let highest: Operation | undefined;
  for (const call of calls) {
    for (let one = completed[next]; one !== undefined && one.returned < call.called; one = completed[++next])
      if (revisionOf(one) > floor) {
        highest = one;
        floor = revisionOf(one);
      }
    if (call.type === 'info') {
      if (isWrite(call)) timedOut.push(changeOf(call, floor + 1));
      continue;
    }
    const revision = revisionOf(call);
    const isChange = call.f === 'putKeys' || (call.f === 'deleteKey' && (call.output as KeyDeletion).deleted);
    const rival = isChange ? changes.get(revision)?.write : undefined;
    if (highest !== undefined && revision < floor + Number(isChange)) {
      const sentence = `The ${describeCall(call)} returned revision ${revision}, although it started after the ${describeCall(highest)} had returned revision ${floor}.`;
      violations.push({ name: 'stale revision', sentence, offending: call, others: [highest] });
    } else if (rival !== undefined) {
      const sentence = `The ${describeCall(call)} and the ${describeCall(rival)} both took revision ${revision}.`;
      violations.push({ name: 'duplicate revision', sentence, offending: call, others: [rival] });
    } else if (isChange) changes.set(revision, changeOf(call, revision));
  }
  return { changes, violations, timedOut };
}
