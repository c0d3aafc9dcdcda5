/** The durability options of Redis with Sentinel and of Redis Cluster. */
import type { Violation } from '../../../src/protocol/system.ts';
import type { Options, StoreDefinition } from '../../../src/store-api/definition.ts';
import { followsPowerLoss } from '../../../src/protocol/violation-kinds.ts';
import { waitOption } from '../../clients/redis/redis.ts';

export const durabilityOptions: NonNullable<StoreDefinition['options']> = {
  wait: waitOption,
  fsync: {
    value: 'always',
    choices: ['always', 'everysec'],
    summary: 'When writes are synced to disk (appendfsync).',
  },
  'rewrite-bytes': {
    value: 0,
    range: [0, 1_000_000_000],
    explored: [1024, 8192],
    summary:
      'Size from which the append-only file is rewritten (auto-aof-rewrite-min-size). With 0, Redis uses its default.',
  },
};

export const explainPowerLoss = (violation: Violation, { fsync }: Options): string | undefined =>
  followsPowerLoss(violation) && fsync === 'everysec'
    ? 'With appendfsync everysec, Redis acknowledges writes up to a second before they are on disk. Use --set fsync=always.'
    : undefined;
