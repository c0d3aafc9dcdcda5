// One Kvrocks server, for the workload commands. Kvrocks does not describe the arguments of its commands, so borrow the
// description of a Redis server: save `redis-cli -2 --json command docs` in a file, and pass --set commandDocs=FILE.
import { setTimeout as sleep } from 'node:timers/promises';
import { clients, defineStore } from 'harness-ts';

async function compact({ server }) {
  await server.call('compact');
  while ((await server.info('rocksdb')).includes('is_compacting:yes')) await sleep(50);
}

export default defineStore({
  ...clients.redis,
  name: 'kvrocks',
  // This makes commands the default workload, so the definition needs no claim.
  commands: { ...clients.redis.commands, onlyIfNamed: false },
  options: {
    ...clients.redis.options,
    commandDocs: { value: '', summary: "A file with a Redis server's reply to COMMAND DOCS." },
  },
  nodeCount: 1,
  ports: { client: 6666 },
  // The script of a bug report can repeat a command with flags, but not one that needs a configuration file.
  command: ({ folder, client }) => {
    const [bind, port] = client.split(':');
    const settings = {
      bind,
      port,
      dir: folder,
      'log-dir': 'stdout',
      workers: '2',
      'rocksdb.write_options.sync': 'yes',
    };
    return ['kvrocks', ...Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value])];
  },
  admin: { compact },
});
