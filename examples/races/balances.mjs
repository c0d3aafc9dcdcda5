// The definition of the store in server.mjs, for the workload races.
import { readFileSync } from 'node:fs';
import { Refused, defineStore } from 'harness-ts';

async function send(url, body) {
  const response = await fetch(url, { method: 'POST', body });
  const result = await response.json();
  if (response.status === 409) throw new Refused(result);
  return result;
}

export default defineStore({
  name: 'balances',
  options: { mistake: { value: 'none', choices: ['none', 'lost-update', 'torn-read'], summary: 'The planted bug.' } },
  nodeCount: 1,
  ports: { client: 8080 },
  // Each node gets a copy of the server, so that it also runs in a container.
  files: () => ({ 'server.mjs': readFileSync(new URL('server.mjs', import.meta.url), 'utf8') }),
  command: (me) => [process.execPath, `${me.folder}/server.mjs`],
  environment: (me) => ({ ADDRESS: me.client, FOLDER: me.folder, BUG: me.options.mistake }),
  client: ({ url }) => ({ send: (command) => send(url, command) }),
  commands: {
    generator(random) {
      const account = () => random.pick(['a', 'b']);
      const amount = () => 1 + random.below(9);
      const deposit = () => `deposit ${account()} ${amount()}`;
      const transfer = () => `transfer ${account()} ${account()} ${amount()}`;
      return () => random.pick([deposit, deposit, transfer, () => 'total'])();
    },
    run: (client, command) => client.send(command),
    reset: (client) => client.send('reset'),
  },
  async dump(client) {
    const balances = await client.send('dump');
    return Object.fromEntries(Object.entries(balances).map(([account, balance]) => [account, { balance }]));
  },
  // A single node never lags behind another, so harness need not wait before it reports a difference.
  position: async () => 0,
});
