/** Checks Raft's safety properties (paper, figure 3) on the nodes' state, and the history against the log. */
import type { CasResult, Value } from 'knossos-ts';
import { invariant } from '../../../src/core/errors.ts';
import type { NodeId } from '../../../src/core/ids.ts';
import type { Json } from '../../../src/core/json.ts';
import type { Entry } from '../messages.ts';
import type { RaftNode } from '../node.ts';
import type { Event } from './chaos-client.ts';

export class Invariants {
  /** The entries known to be committed, starting at index 1. */
  readonly committed: Entry[] = [];
  readonly #leaders = new Map<number, NodeId>();
  /** The last applied index of each node incarnation. */
  readonly #applied = new WeakMap<RaftNode, number>();

  get terms(): number {
    return this.#leaders.size;
  }

  /** Checks a node. Called after each of its steps. */
  check(node: RaftNode): void {
    this.#checkMonotonicity(node);
    this.#stateMachineSafety(node);
    if (node.role.kind !== 'leader' || this.#leaders.get(node.term) === node.self) return;
    const other = this.#leaders.get(node.term);
    invariant(other === undefined, () => `Election Safety: ${other} and ${node.self} both lead term ${node.term}`);
    this.#leaders.set(node.term, node.self);
    for (const [at, entry] of this.committed.entries())
      invariant(
        at + 1 <= node.log.base || node.log.termAt(at + 1) === entry.term,
        () => `Leader Completeness: ${node.self} leads term ${node.term} without committed entry ${at + 1}`,
      );
  }

  /** Log Matching: if two logs have the same term at an index, they are identical up to that index. */
  checkLogs(nodes: readonly RaftNode[]): void {
    for (const one of nodes)
      for (const other of nodes) {
        let agree = false;
        const base = Math.max(one.log.base, other.log.base);
        for (let index = Math.min(one.log.lastIndex, other.log.lastIndex); index > base; index--) {
          agree ||= one.log.termAt(index) === other.log.termAt(index);
          const same = JSON.stringify(one.log.at(index)) === JSON.stringify(other.log.at(index));
          invariant(!agree || same, () => `Log Matching: ${one.self} and ${other.self} differ at ${index}`);
        }
      }
  }

  /** Checks that terms never decrease along the log, and that `lastApplied` never decreases before a restart. */
  #checkMonotonicity(node: RaftNode): void {
    const { log, self, lastApplied: applied } = node;
    for (let index = log.base + 1; index <= log.lastIndex; index++) {
      const [before, term] = [log.termAt(index - 1) as number, log.at(index).term];
      invariant(
        before <= term,
        () => `${self} holds an entry of term ${term} at ${index}, after one of term ${before}`,
      );
    }
    const last = log.lastTerm;
    invariant(last <= node.term, () => `${self} is in term ${node.term} and holds an entry of term ${last}`);
    const earlier = this.#applied.get(node) ?? 0;
    invariant(earlier <= applied, () => `${self} had applied ${earlier}, and now only ${applied}`);
    this.#applied.set(node, applied);
  }

  #stateMachineSafety(node: RaftNode): void {
    for (let index = this.committed.length + 1; index <= node.commitIndex; index++)
      this.committed.push(node.log.at(index));
    const known = this.committed[node.commitIndex - 1];
    // By Log Matching, equal terms at this index imply identical logs up to it.
    invariant(
      known === undefined || node.log.termAt(node.commitIndex) === known.term,
      () => `State Machine Safety: ${node.self} committed another entry at ${node.commitIndex}`,
    );
  }
}

/**
 * Checks that the history is linearizable, with the committed log as the order of writes. For `sequential`, only the
 * order within each process is enforced. Values are unique, so each identifies its write and the log range in which it
 * was current. Returns the violation, or null.
 */
export function findContradiction(
  committed: readonly Entry[],
  maxSessions: number,
  events: readonly Event[],
  model: 'linearizable' | 'sequential' = 'linearizable',
): string | null {
  const changes = replayChanges(committed, maxSessions);
  const points = events.flatMap((event) => locateInLog(event, changes));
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

/** An operation took effect somewhere in [from, until) of the log. */
interface Span {
  readonly process: number;
  readonly text: string;
  readonly invoked: number;
  readonly returned: number;
  readonly from: number;
  readonly until: number;
}

function locateInLog(
  { process, call, invoked, returned, outcome }: Event,
  changes: ReadonlyMap<string, Change[]>,
): (Span | string)[] {
  const text = `${JSON.stringify(call)} -> ${JSON.stringify(outcome)}`;
  const ofKey = changes.get(call.key) ?? [];
  const own = call.f === 'cas' ? (call.value as readonly Json[])[1] : call.value;
  const effects = call.f === 'read' ? [] : ofKey.filter(({ value }) => value === own);
  if (effects.length > 1) return [`${text} took effect twice`];
  if (outcome?.type === 'fail' && effects.length > 0) return [`${text} took effect`];
  if (outcome?.type !== 'ok' || returned === null) return [];
  const isChange = call.f === 'write' || (call.f === 'cas' && (outcome.value as CasResult).swapped);
  if (isChange && effects.length === 0) return [`${text} never took effect`];
  if (!isChange && effects.length > 0) return [`${text} took effect`];
  const seen = isChange ? own : call.f === 'read' ? outcome.value : currentOf(outcome.value as CasResult);
  const at = ofKey.findIndex(({ value }) => value === seen);
  if (at === -1 && seen !== null) return [`${text} saw a value that was never written`];
  const from = ofKey[at]?.index ?? 0;
  const until = isChange ? from + 1 : (ofKey[at + 1]?.index ?? Infinity);
  return [{ process, text, invoked, returned, from, until }];
}

const currentOf = (result: CasResult): Value => (result.swapped ? null : (result.current ?? null));

// ---------------------------------------------------------------------------------------------------------------------
// Test oracle
//
// An independent reimplementation of state-machine.ts, used as a test oracle. It replays the whole committed log, and
// evicts sessions by the index of their last use.

/** A write that set a key to `value` at log index `index`. */
export interface Change {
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
    const value = operation.type === 'write' ? operation.value : operation.to;
    if (operation.type === 'cas' && ofKey.at(-1)?.value !== operation.from) continue;
    changes.set(operation.key, [...ofKey, { index, value }]);
  }
  return changes;
}
