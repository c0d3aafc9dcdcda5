/**
 * Generates histories of register transactions without real time. A simulated store runs the transactions. The history
 * lists them session by session, as dbcop and PolySI do.
 */
import type { HistoryEvent, Value } from '../../../history/operation.ts';
import { below, type Random } from '../../../testing/seeded.ts';

export interface SessionShape {
  readonly transactions: number;
  readonly sessions: number;
  readonly keys: number;
  /** Reads and writes per transaction. */
  readonly parts: number;
  /** The probability that a micro-operation is a write. */
  readonly writes: number;
  /** The probability that a write is preceded by a read of its key. */
  readonly updates: number;
  /** The skew of the key distribution. 1 is uniform, and higher values favor the first keys. */
  readonly skew: number;
  /**
   * The maximum age of a snapshot, in commits. The store applies the first-committer-wins rule, so the history
   * satisfies snapshot isolation. With a lag of 0, the history is also serializable.
   */
  readonly lag: number;
  /** Whether a snapshot may miss the earlier transactions of its own session. */
  readonly missesOwn?: boolean;
}

/** A serializable workload. Tests and benchmarks override individual fields. */
export const defaultSessionShape: SessionShape = {
  transactions: 1_700,
  sessions: 10,
  keys: 400,
  parts: 3,
  writes: 0.4,
  updates: 0,
  skew: 1,
  lag: 0,
};

type Part = readonly [f: 'r' | 'w', key: number, value: number | null];

/** The transactions of each session. */
export type Sessions = readonly (readonly (readonly Part[])[])[];

export function runSessions(shape: SessionShape, random: Random): Sessions {
  const sessions = Array.from({ length: shape.sessions }, (): Part[][] => []);
  const lastCommit = sessions.map(() => 0);
  const versions = Array.from({ length: shape.keys }, (): { commit: number; value: number }[] => []);
  let values = 0;
  for (let commit = 1; commit <= shape.transactions;) {
    const session = below(random, shape.sessions);
    const snapshot = Math.max(
      commit - 1 - below(random, shape.lag + 1),
      shape.missesOwn === true ? 0 : lastCommit[session]!,
    );
    const own = new Map<number, number>();
    const parts: Part[] = [];
    for (let part = 0; part < shape.parts; part++) {
      const key = Math.floor(shape.keys * random() ** shape.skew);
      const isWrite = random() < shape.writes;
      if (!isWrite || random() < shape.updates)
        parts.push(['r', key, own.get(key) ?? versions[key]!.findLast((one) => one.commit <= snapshot)?.value ?? null]);
      if (!isWrite) continue;
      own.set(key, ++values);
      parts.push(['w', key, values]);
    }
    if ([...own.keys()].some((key) => (versions[key]!.at(-1)?.commit ?? 0) > snapshot)) continue;
    for (const [key, value] of own) versions[key]!.push({ commit, value });
    sessions[session]!.push(parts);
    lastCommit[session] = commit++;
  }
  return sessions;
}

export function eventsOfSessions(sessions: Sessions): readonly HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const add = (process: number, type: 'invoke' | 'ok', value: Value): number =>
    events.push({ index: events.length, time: events.length, process, type, f: 'txn', key: null, value });
  for (const [process, session] of sessions.entries())
    for (const parts of session) {
      add(
        process,
        'invoke',
        parts.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
      );
      add(process, 'ok', parts);
    }
  return events;
}
