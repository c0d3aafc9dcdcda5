// The definition of the store in server.mjs, for the workload commands.
import { fileURLToPath } from 'node:url';
import { Redirect, Refused, defineStore } from 'harness-ts';

const server = fileURLToPath(new URL('server.mjs', import.meta.url));
const bugs = [
  'none',
  'unlogged-sort',
  'local-sort',
  'early-delete',
  'wrong-count',
  'stuck-pop',
  'crash-at-stop',
  'unreadable-log',
];

async function request(url, body) {
  const response = await fetch(url, body && { method: 'POST', body });
  const result = await response.json();
  if (response.status === 421) throw new Redirect(result, 'n1');
  if (!response.ok) throw new Refused(result);
  return result;
}

export default defineStore({
  name: 'lists',
  options: { mistake: { value: 'none', choices: bugs, summary: 'The planted bug.' } },
  nodeCount: 2,
  ports: { client: 8080 },
  command: () => [process.execPath, server],
  environment: (me, [primary]) => ({
    ADDRESS: me.client,
    PRIMARY: primary.client,
    FOLDER: me.folder,
    BUG: me.options.mistake,
  }),
  client: ({ url }) => ({
    send: (command) => request(`${url}/command`, command),
    state: () => request(`${url}/state`),
  }),
  commands: {
    generator(random) {
      const key = () => random.pick(['a', 'b', 'c']);
      const push = () => `push ${key()} ${random.below(20)}`;
      const others = [
        () => `pop ${key()}`,
        () => `sort ${key()}`,
        () => `drop ${key()}`,
        () => `rename ${key()} ${key()}`,
      ];
      return () => random.pick([push, push, push, ...others])();
    },
    run: (client, command) => client.send(command),
    isAtomic: () => true,
  },
  async dump(client) {
    const { lists } = await client.state();
    return Object.fromEntries(Object.entries(lists).map(([key, items]) => [key, { type: 'list', items }]));
  },
  async verify(client) {
    const { lists, itemCount } = await client.state();
    const found = Object.values(lists).flat().length;
    return found === itemCount ? undefined : `the lists have ${found} items, but the counter says ${itemCount}`;
  },
  position: async (client) => (await client.state()).position,
});
