/** Names a cycle by the kinds of its steps, as Adya and Elle do. */
import type { Anomaly, CycleName, TransactionEdge } from '../anomalies.ts';
import type { LevelCycle } from './judge-levels.ts';
import { isSerializable } from './levels.ts';
import { Dependency, type Versions } from './version-graph.ts';

/** `keys`: the key of each step. */
export function cycleName(
  { steps, level, rivals }: LevelCycle,
  keys: readonly number[],
  { isUnread }: Versions,
): Anomaly {
  // On top of a write that nobody read, the order is known only because the next transaction did not see it.
  const isMissed = steps.map(
    ({ kind, version }) => kind === Dependency.rw || (kind === Dependency.ww && isUnread[version] === 1),
  );
  const kinds = steps.map(({ kind }) => kind);
  const isOnOneKey = steps.length === 2 && keys[0] === keys[1];
  if (isMissed.includes(true) && isOnOneKey && kinds.includes(Dependency.ww)) return 'lost-update';
  let name = nameOfCycle(isMissed, kinds.includes(Dependency.wr));
  // Snapshot isolation allows write skew, so what rules it out is that two of them wrote the same key.
  if (name === 'G2-item' && !isSerializable(level)) {
    if (rivals !== undefined) return 'no-order';
    name = nameOfCycle(
      kinds.map((kind) => kind === Dependency.rw),
      kinds.includes(Dependency.wr),
    );
  }
  if (kinds.includes(Dependency.realtime)) return `${name}-realtime`;
  return kinds.includes(Dependency.process) ? `${name}-process` : name;
}

/** `isMissed`: by step, whether a read missed a write. `isRead`: whether some step is a read of a write. */
export function nameOfCycle(isMissed: readonly boolean[], isRead: boolean): CycleName {
  const missed = isMissed.filter(Boolean).length;
  if (missed === 0) return isRead ? 'G1c' : 'G0';
  if (missed === 1) return 'G-single';
  const isInARow = isMissed.some((one, place) => one && isMissed[(place + 1) % isMissed.length] === true);
  return isInARow ? 'G2-item' : 'G-nonadjacent';
}

/** Whether each edge starts where the one before ends. */
export const isCycle = (cycle: readonly TransactionEdge[]): boolean =>
  cycle.length > 1 && cycle.every(({ to }, place) => to === cycle[(place + 1) % cycle.length]?.from);
