/** Checks the declarations of the compiled package with a user's compiler settings. */
import { expect, it } from 'vitest';
import { listOptions } from '../../src/api/thread/call-options.ts';
import { type Command, commands } from '../../src/cli/commands.ts';
import { noChoices } from '../../src/frontend/options/flag.ts';
import { capitalize } from '../../src/core/format.ts';
import { ApiProject } from './api-project.ts';

/** Returns code that compiles only if the options of a command are its flags, and its switches are booleans. */
async function compareWithFlags(command: string): Promise<string> {
  const flags = await (commands[command] as Command).flags(noChoices);
  const switches = Object.fromEntries(
    [...listOptions(flags)].map(([option, flag]) => [option, flags[flag]?.value === undefined]),
  );
  const all = JSON.stringify({ ...switches, system: false, signal: false, log: false });
  const name = command.split(' ').toReversed().map(capitalize).join('');
  return `export const of${name}: Switches<harness.${name}Options> = ${all};`;
}

it('the vitest example and its configuration compile under strict, and the option types match the flags', async () => {
  using project = new ApiProject({
    'example/service.ts': `import { defineService, defineStore } from 'harness-ts';
      const service = defineService({
        client: ({ url }) => ({ get: async (path: string) => [url.length + path.length] }),
        operations: { pay: { input: (random) => ({ amount: random.below(5) }), call: (api, { amount }: { amount: number }) => api.get(amount.toFixed()) } },
        idempotent: { pay: 60 },
        invariants: { paid: { read: (api) => api.get('/'), check: (paid: number[], { ok }) => ok.every(({ input }) => paid.includes(input.amount)) } },
      });
      export default defineStore({ name: 'shop', compose: 'compose.yaml', ...service });`,
    'example/options.ts': `import type * as harness from 'harness-ts';
      type Switches<T> = { [Name in keyof T]-?: T[Name] extends boolean | undefined ? true : false };
      ${(await Promise.all(['test', 'explore', 'sweep disk', 'sweep network', 'replay', 'check'].map(compareWithFlags))).join('\n')}`,
  });
  expect(await project.shell('node_modules/.bin/tsc -p example')).toEqual({ code: 0, out: '', err: '' });
});
