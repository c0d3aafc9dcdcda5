import { UsageError } from '../../src/core/errors.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { Violation } from '../../src/protocol/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient } from '../shared/retrying-client.ts';
import { deleteBatch } from './database.ts';
import { type CacheTypes, databaseOf } from './messages.ts';
import { cacheProtocol } from './protocol.ts';
import { bugs, options, parseSettings } from './settings.ts';
import { operations } from './web-server.ts';

/** The number of times a delete may have to be sent on a lossy network. */
const maxTransmissions = 10;

function deriveClaims(given: SystemOptions, nodes: readonly NodeId[], roundTrip = slowRoundTrip): readonly Claim[] {
  if (nodes.length < 2)
    throw new UsageError('cache needs a database and at least one cache. Use --node-count 2 or more.');
  const { leases, invalidate, resend, timeout } = parseSettings(given);
  // Without leases, no consistency model is claimed, because an outdated value can be written to the cache and stay
  // there forever (a stale set).
  if (leases === 'off') return [];
  // An operation takes up to two round trips, and may first wait for a cache that does not reply.
  const operationTime = nanoseconds(resend + 2 * roundTrip);
  const common: Omit<Claim, 'model'> = {
    operations,
    assumes: {},
    ...(timeout >= operationTime ? { recoversWithin: nanoseconds(2 * timeout), operationTime } : {}),
    live: (healthy) => {
      if (!healthy.includes(databaseOf(nodes))) return [];
      return invalidate === 'later' || healthy.length === nodes.length ? operations : ['read'];
    },
  };
  const convergesWithin = (keys: number): Duration =>
    nanoseconds(timeout + maxTransmissions * Math.ceil(keys / deleteBatch) * resend);
  const eventual: Claim = { ...common, model: 'eventual', convergesWithin };
  return invalidate === 'later' ? [eventual] : [{ ...common, model: 'regular' }, eventual];
}

function likelyCause({ model, garbageRead }: Violation, given: SystemOptions): string | undefined {
  if (given.bug !== null || garbageRead !== undefined) return undefined;
  const { leases, invalidate } = parseSettings(given);
  const causes = [
    leases === 'off' &&
      "With leases=off, a slow reader can cache an old value after a write's delete (a stale set). The cache serves it until the next write.",
    invalidate === 'later' &&
      'With invalidate=later, the database acknowledges a write while the cache may still hold the old value.',
  ].filter((cause) => cause !== false);
  if (causes.length > 0) return causes.join(' ');
  return model === 'regular' || model === 'eventual'
    ? undefined
    : 'Between a commit and its delete, one read can get the new value from the database and a later read the old value from the cache. A regular register allows this: use --claim regular.';
}

export const cache: DeclaredSystem<CacheTypes> = {
  kind: 'protocol',
  name: 'cache',
  summary: 'A look-aside cache with memcache leases: no stale reads, but not linearizable.',
  protocol: cacheProtocol,
  leadership: 'leaderless',
  roles: ['database'],
  client: (context) => new RetryingClient(context),
  claims: deriveClaims,
  likelyCause,
  figures: ({ hits = 0, misses = 0, rejectedSets = 0 }) =>
    hits + misses === 0
      ? []
      : [
          `The caches had ${formatCount(hits)} of ${pluralize(hits + misses, 'requested value')}, and rejected ${pluralize(rejectedSets, 'set')} with a void lease.`,
        ],
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
};
