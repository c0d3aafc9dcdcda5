/** Redis with Sentinel: replicas follow a primary, and the Sentinels promote a replica when the primary fails. */
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import { redisCommands } from '../../clients/redis/commands/commands.ts';
import { isStartedByHarness } from '../password.ts';
import { writesOption } from '../../clients/redis/redis.ts';
import { admin } from './admin.ts';
import { redisClient } from './client.ts';
import { explainPowerLoss } from './durability.ts';
import { configuration, sentinelId, serverAndSentinelCommand } from './server.ts';

/** The port of the Sentinel that runs next to each Redis server. */
const sentinelPort = 26_379;

export const redis: DefinedStore = defineStore({
  ...redisClient,
  name: 'redis',
  vocabulary: { leader: 'primary', follower: 'replica' },
  summary: 'Redis with Sentinel: replication is asynchronous, so a failover may lose acknowledged writes.',
  packages: ['redis-server', 'redis-sentinel'],
  ports: { client: 6379, peer: sentinelPort },
  // Start the primary first. Otherwise the Sentinels might replace it while it is still starting.
  order: ['n1'],
  environment: configuration,
  command: ({ folder }) => serverAndSentinelCommand(folder),
  options: { ...redisClient.options, writes: { ...writesOption, explored: ['multi'] } },
  claim: 'eventual',
  admin,
  commands: {
    ...redisCommands.commands,
    onlyIfNamed: false,
    races: { ...redisCommands.commands.races, isPromised: true },
  },
  likelyCause: (violation, options) =>
    explainPowerLoss(violation, options) ?? redisClient.likelyCause?.(violation, options),
  async ready({ server }, address) {
    if (!isStartedByHarness(address)) return true;
    // Check that the node's Sentinel is up. Clients cannot always reach the Sentinel's port, so look for its connection
    // in this server's client list instead.
    const name = `name=sentinel-${sentinelId(address.node).slice(0, 8)}-cmd`;
    if (!String(await server.client('LIST')).includes(name)) throw new Error('its Sentinel has not connected yet');
    return true;
  },
});
