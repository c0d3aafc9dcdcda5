// One Valkey server with an append-only file. `--set server=redis-server` tests Redis instead.
import { setTimeout as sleep } from 'node:timers/promises';
import { clients, defineStore } from 'harness-ts';

async function rewrite({ server }) {
  await server.bgrewriteaof();
  while (/aof_rewrite_(?:in_progress|scheduled):1/.test(await server.info('persistence'))) await sleep(50);
}

export default defineStore({
  ...clients.redis,
  name: 'valkey',
  claim: 'linearizable',
  survives: ({ appendfsync }) => (appendfsync === 'always' ? 'power' : 'kill'),
  nodeCount: 1,
  ports: { client: 6379, peer: 16_379 },
  options: {
    ...clients.redis.options,
    server: 'valkey-server',
    appendfsync: 'always',
    preamble: 'yes',
    writes: { ...clients.redis.options.writes, explored: ['multi'] },
  },
  command: ({ folder, options }) =>
    `${options.server} --dir ${folder} --protected-mode no --appendonly yes --appendfsync ${options.appendfsync}
      --aof-use-rdb-preamble ${options.preamble}`.split(/\s+/),
  admin: { rewrite },
});
