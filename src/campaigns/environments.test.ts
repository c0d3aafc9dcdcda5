import { expect, test } from 'vitest';
import { chooseEnvironment } from './environments.ts';

test('an upgrade from a folder runs as local processes by default, because containers lack the folder', async () => {
  const { reason } = await chooseEnvironment(undefined, { upgradeFrom: '/old/bin' });
  expect(reason).toBe('no --env was given and --upgrade-from names a folder');
});
