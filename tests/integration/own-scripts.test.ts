import { expect, test } from 'vitest';
import { describeSupport } from '../../src/store-api/commands/command-calls.ts';
import { etcdCommands } from '../../systems/clients/etcd/commands/commands.ts';
import { redisCommands } from '../../systems/clients/redis/commands/commands.ts';

test.each([
  ['etcd', etcdCommands],
  ['Redis', redisCommands],
])('the built-in scripts for %s do not count as written by the user, so masking cannot break them', (_, fields) => {
  expect(describeSupport(fields as never)?.hasOwnScript).toBe(false);
});

test("a definition's own script counts as written by the user", () => {
  const commands = { generator: () => () => 'a', run: async () => null, script: () => 'exit 1' };
  expect(describeSupport({ commands, dump: async () => ({}) })?.hasOwnScript).toBe(true);
});
