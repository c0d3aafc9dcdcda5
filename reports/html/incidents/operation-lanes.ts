/** Builds the operation lanes of a drawing: a lane per process and an arrow per ordering constraint. */
import { type Operation, printable } from 'knossos-ts';
import { formatDuration, formatExactTime } from '../../../src/core/time-format.ts';
import type { CycleEvidence, OperationEvidence, Reason } from '../../../src/report/incident.ts';
import { formatOperation, clip, formatKey, isTransaction } from '../../wording.ts';
import { functionClass } from '../marks.ts';
import type { Arrow, Item, Lane } from './scene.ts';
import { shortestChain } from './shortest-chain.ts';

const maxOperations = 24;
const maxWithOtherKeys = 8;

export type DrawnEvidence = Pick<OperationEvidence, 'operations' | 'impossible' | 'alsoImpossible' | 'reasons'> & {
  readonly kind?: 'key' | 'cycle';
} & Pick<CycleEvidence, 'conclusion' | 'ignoresTime'>;

/** Returns the operations to draw, in invocation order. */
export function drawnOperations(evidence: DrawnEvidence): readonly Operation[] {
  const chain = evidence.kind === 'key' ? shortestChain(evidence) : dropUnrelatedKeys(evidence);
  const offending = chain.find(({ id }) => id === evidence.impossible);
  // A violation without a cycle usually lies within one session, so a truncated drawing keeps that session.
  const isPreferred = ({ process }: Operation): boolean =>
    evidence.kind === 'cycle' && evidence.reasons.length === 0 && process === offending?.process;
  return [...chain.filter(isPreferred), ...chain.filter((one) => !isPreferred(one))]
    .filter(({ id }, index) => index < maxOperations || id === evidence.impossible)
    .toSorted((one, other) => one.invokedAt - other.invokedAt || chain.indexOf(one) - chain.indexOf(other));
}

/**
 * Drops the operations on unrelated keys from a long counterexample. They may be needed to order two other operations,
 * but they have no arrows and would clutter the drawing.
 */
function dropUnrelatedKeys({ operations, impossible, reasons, conclusion }: DrawnEvidence): readonly Operation[] {
  if (operations.length <= maxWithOtherKeys || reasons.length === 0 || conclusion !== undefined) return operations;
  const named = new Set([impossible, ...reasons.flatMap(({ before, after }) => [before, after])]);
  const keys = new Set(operations.filter(({ id }) => named.has(id)).map(keyId));
  return operations.filter((operation) => keys.has(keyId(operation)));
}

const keyId = ({ key }: Operation): string => JSON.stringify(key);

/**
 * Returns a lane per process. Indeterminate operations extend to `until`, the end of the drawing in nanoseconds.
 * `verdict` labels the offending operation.
 */
export function operationLanes(evidence: DrawnEvidence, until: number, verdict: string): readonly Lane[] {
  const drawn = drawnOperations(evidence);
  const label = operationLabeler(drawn);
  const processes = [...new Set(drawn.map(({ process }) => process))];
  return processes.map((process) => {
    const own = drawn.filter((operation) => operation.process === process);
    return {
      kind: 'operations',
      name: `process ${process}`,
      offending: false,
      subtitle: describeNodes(own),
      items: own.map((operation) => ({
        ...operationItem(operation, operation.id === evidence.impossible ? 'impossible' : 'operation', until, verdict),
        label: label(operation),
      })),
    };
  });
}

/** Names the nodes that served the operations of one process, as in `at n1, n2`. Empty if they are unknown. */
export function describeNodes(operations: readonly Operation[]): string {
  const nodes = [...new Set(operations.flatMap(({ node }) => node ?? []))].map((node) => clip(printable(node), 16));
  return nodes.length === 0 ? '' : `at ${nodes.slice(0, 2).join(', ')}${nodes.length > 2 ? '…' : ''}`;
}

/** Formats the reads and writes of a transaction. */
export const formatSteps = (transaction: Operation, limit: number): string =>
  formatOperation(transaction, limit).replace(/^txn /, '');

const outcomes = {
  ok: 'ok',
  fail: 'failed: it had no effect',
  info: 'indeterminate: it may have taken effect, then or later',
} as const;

function operationItem(operation: Operation, look: Item['look'], until: number, verdict: string): Omit<Item, 'label'> {
  const { id, process, node, type, f, key, invokedAt, completedAt } = operation;
  const open = type === 'info';
  const times = open
    ? `${formatExactTime(invokedAt)}, no response`
    : `${formatExactTime(invokedAt)} to ${formatExactTime(completedAt)}, ${formatDuration(completedAt - invokedAt)}`;
  const on = key === null ? '' : ` on key ${formatKey(key)}`;
  return {
    from: invokedAt / 1e9,
    to: (open ? until : completedAt) / 1e9,
    look,
    operation: id,
    open,
    colour: type === 'fail' ? 't-fail' : functionClass(f),
    note: isTransaction(operation)
      ? formatSteps(operation, 59)
      : look === 'impossible'
        ? verdict
        : open
          ? 'indeterminate'
          : type === 'fail'
            ? 'failed'
            : '',
    lines: [
      `process ${process}${node === undefined ? '' : ` at ${clip(printable(node), 40)}`}: ${formatOperation(operation, 240)}${on}`,
      `${times}, ${outcomes[type]}`,
    ],
  };
}

/**
 * Returns a function that labels operations. A transaction is labeled by its id, as in the checker's messages.
 * Other operations are labeled by their call, plus the key if `operations` span several keys.
 */
export function operationLabeler(
  operations: readonly Operation[],
  maxValueLength: number = 18,
): (operation: Operation) => string {
  const hasKeys = new Set(operations.map(keyId)).size > 1;
  return (operation) => {
    if (isTransaction(operation)) return `transaction #${operation.id}`;
    return hasKeys && operation.key !== null
      ? `${formatOperation(operation, maxValueLength)} (${formatKey(operation.key, 12)})`
      : formatOperation(operation, maxValueLength);
  };
}

/**
 * Returns an arrow for each constraint between two drawn operations. A proof that ignores real time has none here,
 * because it has its own picture.
 */
export function buildArrows(evidence: DrawnEvidence): readonly Arrow[] {
  if (evidence.ignoresTime === true) return [];
  const drawn = new Set(drawnOperations(evidence).map(({ id }) => id));
  return mergeReasons(evidence.reasons).flatMap((reason, index): readonly Arrow[] => {
    const { before, after, rule, why } = reason;
    if (before === 'initial' || after === 'initial' || !drawn.has(before) || !drawn.has(after)) return [];
    if (evidence.conclusion !== undefined) return [{ before, after, rule, label: String(index + 1), why }];
    const label =
      evidence.kind === 'cycle'
        ? nameDependency(reason, evidence.reasons)
        : rule === 'reads-from'
          ? 'read by'
          : 'before';
    return [{ before, after, rule, label, why }];
  });
}

/** Maps the edge rules of all checkers to their usual names in a dependency graph (Adya 1999). */
const dependencies: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ww: ['ww', 'initial', 'seen-before-source', 'list-order'],
    wr: ['wr', 'reads-from', 'in-list'],
    rw: ['rw', 'read-before-overwrite', 'not-in-list'],
    'real time': ['realtime', 'real-time'],
    process: ['process', 'session'],
  }).flatMap(([name, rules]) => rules.map((rule) => [rule, name] as const)),
);

/**
 * Returns the dependency names of all `reasons` that connect the same two operations as `edge`, such as `rw` or `wr,
 * process`.
 */
export function nameDependency(edge: Reason, reasons: readonly Reason[]): string {
  const parallel = reasons.filter(({ before, after }) => before === edge.before && after === edge.after);
  return [...new Set(parallel.flatMap(({ rule }) => dependencies.get(rule) ?? []))].join(', ');
}

/** Merges the ordering constraints on the same two operations into one. */
export function mergeReasons(reasons: readonly Reason[]): readonly Reason[] {
  const pairs = new Map<string, Reason>();
  for (const reason of reasons) {
    const pair = `${reason.before} ${reason.after}`;
    const known = pairs.get(pair);
    const why = clip(reason.why, 400);
    // Prefer any other rule to reads-from, because reads-from explains least why a read is illegal.
    const rule = known === undefined || known.rule === 'reads-from' ? reason.rule : known.rule;
    pairs.set(pair, { ...reason, rule, why: known === undefined ? why : `${known.why} ${why}` });
  }
  return [...pairs.values()];
}
