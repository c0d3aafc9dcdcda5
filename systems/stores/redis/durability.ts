/** The durability options of Redis with Sentinel and of Redis Cluster. */
import type { Violation } from '../../../src/protocol/system.ts';
import type { Options, StoreDefinition } from '../../../src/store-api/definition.ts';
import { waitOption } from '../../clients/redis/redis.ts';

export const durabilityOptions: NonNullable<StoreDefinition['options']> = {
  wait: waitOption,
  fsync: {
    value: 'always',
    choices: ['always', 'everysec'],
    summary: 'When writes are synced to disk (appendfsync).',
  },
};

export const explainPowerLoss = (
  { faults, writtenAfterPowerLoss }: Violation,
  { fsync }: Options,
): string | undefined =>
  faults.includes('power') && writtenAfterPowerLoss !== true && fsync === 'everysec'
    ? 'With appendfsync everysec, Redis acknowledges writes up to a second before they are on disk.'
    : undefined;
