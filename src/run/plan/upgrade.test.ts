import { expect, test } from 'vitest';
import type { Test } from './plan.ts';
import { validateUpgrade } from './upgrade.ts';

const store = { kind: 'store', name: 'kv', origin: { kind: 'launched' }, version: () => {} };

test.for([
  ['no old version', true, 'local', store, 'has no old version'],
  ['no version function', '/old', 'local', { ...store, version: undefined }, 'does not define version'],
  ['an image in simulation', 'kv:1', 'sim', store, 'works only with --env docker'],
  ['a folder for a Compose project', '/old', 'docker', { ...store, origin: { kind: 'compose' } }, 'only from an image'],
] as const)('an upgrade with %s is refused', ([, upgradeFrom, environment, system, message]) => {
  expect(() => validateUpgrade({ plan: { upgradeFrom, environment }, system } as unknown as Test)).toThrow(message);
});
