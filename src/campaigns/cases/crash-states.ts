/**
 * Predicts which crashes leave the same files behind, so that a sweep can postpone the duplicates. The model counts the
 * changes that survive each crash, by the rules of the simulation's `unsynced-changes.ts`. It ignores open connections,
 * and writes to memory-mapped files, so a prediction may be wrong. A sweep therefore runs the predicted duplicates
 * later, but never skips them.
 */
import type { CallEffect } from '../../core/observed/disk-calls.ts';
import { groupBy } from '../../core/group-by.ts';
import type { Baseline } from './baseline.ts';
import type { ListedCall } from './listing.ts';

type States = { readonly [Effect in CallEffect]?: string };

/**
 * For each disk call, predicts the result of a kill or a power loss right after it. Each prediction is a string. Two
 * crashes get the same string if they leave the same files, and clients have seen the same writes acknowledged.
 */
export function predictCrashStates({
  calls,
  acknowledgedAt,
}: Pick<Baseline, 'calls' | 'acknowledgedAt'>): ReadonlyMap<ListedCall, States> {
  const states = new Map<ListedCall, States>();
  for (const [node, own] of groupBy(calls, (call) => call.node)) {
    const disk = new DiskModel();
    let acknowledged = 0;
    // Skip the disk calls of the node's first start. Their changes are flushed before the main phase begins at time 0.
    for (const call of own.filter(({ at }) => at > 0)) {
      while ((acknowledgedAt[acknowledged] ?? Infinity) <= call.at) acknowledged++;
      disk.apply(call);
      const identify = (names: number, writes: number): string => [node, names, writes, acknowledged].join();
      states.set(call, {
        kill: identify(disk.names, disk.writes),
        power: identify(disk.durableNames, disk.durableWrites),
        'power-data': identify(disk.names, disk.durableWrites + disk.orderedWrites),
      });
    }
  }
  return states;
}

class DiskModel {
  /**
   * The number of metadata changes so far: all calls other than writes and syncs, such as creating or renaming a file.
   */
  names = 0;
  writes = 0;
  durableNames = 0;
  durableWrites = 0;
  /** The number of unsynced writes that the file system's next journal commit will make durable. */
  orderedWrites = 0;
  /** The number of unsynced writes to each file that a journal commit will not make durable. */
  readonly #dirty = new Map<string, number>();

  apply({ site: { call }, path, target, size }: ListedCall): void {
    const dirty = this.#dirty.get(path) ?? 0;
    if (call === 'write') {
      this.writes++;
      this.#dirty.set(path, dirty + 1);
    } else if (call === 'sync') {
      this.durableNames = this.names;
      this.durableWrites += this.orderedWrites + dirty;
      this.orderedWrites = 0;
      this.#dirty.delete(path);
    } else {
      this.names++;
      if (call === 'create') return;
      this.#dirty.delete(path);
      // Model ext4: a renamed file's unsynced writes become durable with the next journal commit only if the rename
      // replaces a file that has data. Otherwise they stay unsynced under the new name.
      if (call === 'rename' && size === 0) this.#dirty.set(target, dirty);
      else this.orderedWrites += dirty;
    }
  }
}
