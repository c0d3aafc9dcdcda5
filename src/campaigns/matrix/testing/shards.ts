import type { StoredShard } from '../../merge/shards.ts';

/** Returns one of the three shards of an exploration. */
export const shard = (store: string, index: number, more: Partial<StoredShard['record']> = {}): StoredShard => ({
  store,
  groupKey: 'raft',
  left: null,
  record: {
    schema: 1,
    id: `${store} ${index}`,
    command: 'explore',
    startedAt: '2026-12-02T02:00:00.000Z',
    seconds: 1,
    exitCode: 0,
    rows: [],
    skipped: [],
    shard: { index, count: 3 },
    ...more,
  },
});
