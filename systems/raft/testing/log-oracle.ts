/** Checks a history of register operations against Raft's committed log. */
import type { CasResult, HistoryEvent, Value } from 'knossos-ts';
import type { Json } from '../../../src/core/json.ts';
import type { Entry } from '../messages.ts';

/**
 * Checks that the history is linearizable, with the committed log as the order of writes. For `sequential`, only the
 * order within each process is enforced. Written values are unique, so a value identifies both its write and the range
 * of log indexes in which it was current. Returns the violation, or null.
 */
export function findContradiction(
  committed: readonly Entry[],
  maxSessions: number,
  history: readonly HistoryEvent[],
  model: 'linearizable' | 'sequential',
): string | null {
  const changes = replayChanges(committed, maxSessions);
  const points = history.flatMap((call, invoked) => {
    if (call.type !== 'invoke') return [];
    const returned = history.findIndex(({ process }, at) => at > invoked && process === call.process);
    return locateInLog({ call, outcome: history[returned], invoked, returned }, changes);
  });
  for (const point of points) if (typeof point === 'string') return point;
  const spans = points.filter((point) => typeof point !== 'string');
  for (const later of spans)
    for (const earlier of spans)
      if (
        earlier.returned < later.invoked &&
        earlier.from >= later.until &&
        (model === 'linearizable' || earlier.process === later.process)
      )
        return `${later.text} took effect before index ${later.until}, but follows ${earlier.text} at index ${earlier.from}`;
  return null;
}

/** An invocation and its completion, with their positions in the history. */
interface Operation {
  readonly call: HistoryEvent;
  /** Undefined if the operation is pending. */
  readonly outcome: HistoryEvent | undefined;
  readonly invoked: number;
  readonly returned: number;
}

/** The range of log indexes [from, until) within which an operation took effect. */
interface Span {
  readonly process: HistoryEvent['process'];
  readonly text: string;
  readonly invoked: number;
  readonly returned: number;
  readonly from: number;
  readonly until: number;
}

function locateInLog(
  { call, outcome, invoked, returned }: Operation,
  changes: ReadonlyMap<unknown, Change[]>,
): (Span | string)[] {
  const text = `${JSON.stringify(call)} -> ${JSON.stringify(outcome)}`;
  const ofKey = changes.get(call.key) ?? [];
  const own = call.f === 'cas' ? (call.value as readonly Json[])[1] : call.value;
  const effects = call.f === 'read' ? [] : ofKey.filter(({ value }) => value === own);
  if (effects.length > 1) return [`${text} took effect twice`];
  if (outcome?.type === 'fail' && effects.length > 0) return [`${text} took effect`];
  if (outcome?.type !== 'ok') return [];
  const isChange = call.f === 'write' || (call.f === 'cas' && (outcome.value as CasResult).swapped);
  if (isChange && effects.length === 0) return [`${text} never took effect`];
  if (!isChange && effects.length > 0) return [`${text} took effect`];
  const seen = isChange ? own : call.f === 'read' ? outcome.value : currentOf(outcome.value as CasResult);
  const at = ofKey.findIndex(({ value }) => value === seen);
  if (at === -1 && seen !== null) return [`${text} saw a value that was never written`];
  const from = ofKey[at]?.index ?? 0;
  const until = isChange ? from + 1 : (ofKey[at + 1]?.index ?? Infinity);
  return [{ process: call.process, text, invoked, returned, from, until }];
}

const currentOf = (result: CasResult): Value => (result.swapped ? null : (result.current ?? null));

// ---------------------------------------------------------------------------------------------------------------------
// Test oracle
//
// An independent reimplementation of the key-value machine. It replays the whole committed log, and
// evicts sessions by the index of their last use.

/** A write that set a key to `value` at log index `index`. */
interface Change {
  readonly index: number;
  readonly value: Json;
}

/** Returns the successful single-key writes of each key, in log order. */
function replayChanges(committed: readonly Entry[], maxSessions: number): Map<string, Change[]> {
  const changes = new Map<string, Change[]>();
  /** Each session's last-used index and highest sequence number. */
  const sessions: { readonly id: number; usedAt: number; highest: number }[] = [];
  for (const [at, { command }] of committed.entries()) {
    const index = at + 1;
    if (command.kind === 'open-session') {
      sessions.push({ id: index, usedAt: index, highest: 0 });
      if (sessions.length <= maxSessions) continue;
      const longestAgo = Math.min(...sessions.map(({ usedAt }) => usedAt));
      const forgotten = sessions.findIndex(({ usedAt }) => usedAt === longestAgo);
      sessions.splice(forgotten, 1);
    }
    if (command.kind !== 'operation') continue;
    const session = sessions.find(({ id }) => id === command.session);
    if (session === undefined) continue;
    session.usedAt = index;
    if (command.sequence <= session.highest) continue;
    session.highest = command.sequence;
    const { operation } = command;
    if (operation.type === 'txn') continue;
    const ofKey = changes.get(operation.key) ?? [];
    const value = operation.type === 'write' ? operation.value : operation.type === 'cas' ? operation.to : null;
    if (operation.type === 'cas' && ofKey.at(-1)?.value !== operation.from) continue;
    changes.set(operation.key, [...ofKey, { index, value }]);
  }
  return changes;
}
