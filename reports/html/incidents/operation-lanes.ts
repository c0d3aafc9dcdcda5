/** Builds the operation lanes of a drawing: a lane per process and an arrow per ordering constraint. */
import { type Operation, printable } from 'knossos-ts';
import type { OperationEvidence, Reason } from '../../../src/report/incident.ts';
import { call, clip, duration, moment, shownKey } from '../../wording.ts';
import { functionClass } from '../marks.ts';
import { numbered } from './reasons.ts';
import type { Arrow, Item, Lane } from './scene.ts';

export const mostOperations = 24;
const mostWithDetours = 8;
/**
 * Further impossible operations are drawn up to this number, and only if they start within this fraction of the
 * counterexample's duration after it.
 */
const mostOthers = 4;
const afterwards = 0.5;

export type Told = Pick<OperationEvidence, 'operations' | 'impossible' | 'alsoImpossible' | 'reasons'>;

/**
 * Returns the operations to draw, in invocation order. Impossible operations that follow soon afterwards are included
 * to show that the violation persisted, unless a different node served them, since that node may be correct.
 */
export function drawnOperations(told: Told): readonly Operation[] {
  const { impossible, alsoImpossible } = told;
  const story = withoutDetours(told).filter(({ id }, index) => index < mostOperations || id === impossible);
  const known = new Set(story.map(({ id }) => id));
  const start = story.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity);
  const wrong = story.find(({ id }) => id === impossible);
  const end = wrong?.completedAt ?? start;
  const soon = alsoImpossible.filter(
    ({ id, node, invokedAt }) =>
      !known.has(id) && node === wrong?.node && invokedAt <= end + (end - start) * afterwards,
  );
  return [...story, ...soon.slice(0, mostOthers)].toSorted((one, other) => one.invokedAt - other.invokedAt);
}

/**
 * Drops unrelated keys from a long counterexample. It may order two operations through other keys, whose operations
 * have no arrows and would clutter the drawing.
 */
function withoutDetours({ operations, impossible, reasons }: Told): readonly Operation[] {
  if (operations.length <= mostWithDetours || reasons.length === 0) return operations;
  const named = new Set([impossible, ...reasons.flatMap(({ before, after }) => [before, after])]);
  const keys = new Set(operations.filter(({ id }) => named.has(id)).map(keyOf));
  return operations.filter((operation) => keys.has(keyOf(operation)));
}

const keyOf = ({ key }: Operation): string => JSON.stringify(key);

/**
 * Returns a lane per process. Indeterminate operations extend to `until`, the end of the drawing in nanoseconds.
 * `verdict` labels the offending operation.
 */
export function operationLanes(told: Told, until: number, verdict: string): readonly Lane[] {
  const drawn = drawnOperations(told);
  const nameOf = namesAmong(drawn);
  const processes = [...new Set(drawn.map(({ process }) => process))];
  return processes.map((process) => {
    const own = drawn.filter((operation) => operation.process === process);
    const nodes = [...new Set(own.flatMap(({ node }) => node ?? []))].map((node) => clip(printable(node), 16));
    return {
      kind: 'operations',
      name: `process ${process}`,
      offending: false,
      more: nodes.length === 0 ? '' : `at ${nodes.slice(0, 2).join(', ')}${nodes.length > 2 ? '…' : ''}`,
      items: own.map((operation) => ({
        ...itemOf(operation, lookOf(operation, told), until, verdict),
        label: nameOf(operation),
      })),
    };
  });
}

function lookOf({ id }: Operation, { impossible, alsoImpossible }: Told): 'impossible' | 'also' | 'operation' {
  if (id === impossible) return 'impossible';
  return alsoImpossible.some((other) => other.id === id) ? 'also' : 'operation';
}

const outcomes = {
  ok: 'ok',
  fail: 'failed: it had no effect',
  info: 'indeterminate: it may have taken effect, then or later',
} as const;

function itemOf(operation: Operation, look: Item['look'], until: number, verdict: string): Omit<Item, 'label'> {
  const { id, process, node, type, f, key, invokedAt, completedAt } = operation;
  const open = type === 'info';
  const times = open
    ? `${moment(invokedAt)}, no response`
    : `${moment(invokedAt)} to ${moment(completedAt)}, ${duration(completedAt - invokedAt)}`;
  const on = key === null ? '' : ` on key ${shownKey(key)}`;
  return {
    from: invokedAt / 1e9,
    to: (open ? until : completedAt) / 1e9,
    look,
    operation: id,
    open,
    colour: type === 'fail' ? 't-fail' : functionClass(f),
    verdict: look === 'impossible' ? verdict : '',
    lines: [
      `process ${process}${node === undefined ? '' : ` at ${clip(printable(node), 40)}`}: ${call(operation, 240)}${on}`,
      `${times}, ${outcomes[type]}`,
    ],
  };
}

/**
 * Returns a function that labels operations. A transaction is labeled by its id, as in the checker's messages. Other
 * operations are labeled by their call, plus the key if `operations` span several keys.
 */
export function namesAmong(operations: readonly Operation[]): (operation: Operation) => string {
  const hasKeys = new Set(operations.map(keyOf)).size > 1;
  return (operation) => {
    if (operation.f === 'txn') return `txn #${operation.id}`;
    return hasKeys ? `${call(operation, 18)} (${shownKey(operation.key, 12)})` : call(operation, 18);
  };
}

/** Returns an arrow for each constraint between two drawn operations. */
export function arrowsOf(told: Told): readonly Arrow[] {
  const byId = new Map(drawnOperations(told).map((operation) => [operation.id, operation]));
  return numbered(told.reasons).flatMap((reason): readonly Arrow[] => {
    const { number, before, after, rule, why } = reason;
    if (typeof before !== 'number' || typeof after !== 'number' || !byId.has(before) || !byId.has(after)) return [];
    return [{ number, before, after, rule, gap: gapOf(reason, byId), why }];
  });
}

function gapOf({ before, after, rule }: Reason, byId: ReadonlyMap<number | 'initial', Operation>): string {
  const gap = (byId.get(after)?.invokedAt ?? 0) - (byId.get(before)?.completedAt ?? Infinity);
  return rule === 'real-time' && gap > 0 ? `${duration(gap)} earlier` : '';
}
