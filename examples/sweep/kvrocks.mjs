// One Kvrocks server, which keeps its data in RocksDB. It syncs each write.
import { setTimeout as sleep } from 'node:timers/promises';
import { clients, defineStore } from 'harness-ts';

async function compact({ server }) {
  await server.call('compact');
  while ((await server.info('rocksdb')).includes('is_compacting:yes')) await sleep(50);
}

export default defineStore({
  ...clients.redis,
  name: 'kvrocks',
  claim: 'linearizable',
  nodeCount: 1,
  ports: { client: 6666, peer: 6667 },
  files: ({ folder, client }) => ({
    'kvrocks.conf': `bind ${client.replace(':', '\nport ')}\ndir ${folder}\nlog-dir stdout\nworkers 2\nrocksdb.write_options.sync yes\n`,
  }),
  command: ({ folder }) => ['kvrocks', '-c', `${folder}/kvrocks.conf`],
  admin: { compact },
});
