import { afterEach, expect, test, vi } from 'vitest';
import { fakeTest, ledger } from '../testing/fake-test.ts';
import { quote } from './command.ts';
import { maskSettings, readSecrets, requireSecrets, maskedOptions } from './secret-options.ts';

afterEach(() => void vi.unstubAllEnvs());

const system = { ...ledger, options: [{ name: 'api-key', summary: '', fallback: 'built-in', secret: true }] };
const planWith = (given: { readonly [name: string]: string | number | boolean }) => ({
  ...fakeTest().plan,
  ...readSecrets(system, given),
});

test('a stored plan gets its secret from the variable, and cannot run without it', () => {
  const stored = maskedOptions(planWith({ 'api-key': 'typed' }));
  expect(stored).toEqual({ 'api-key': '$HARNESS_API_KEY' });
  expect(() => requireSecrets(planWith(stored))).toThrow(
    'The option api-key is secret, so its value was not saved. Set the environment variable HARNESS_API_KEY.',
  );

  vi.stubEnv('HARNESS_API_KEY', 'exported');
  expect(planWith(stored).systemOptions).toEqual({ 'api-key': 'exported' });
});

test('a stored plan with the default value needs no variable', () => {
  const stored = maskedOptions(planWith({}));
  expect([stored, planWith(stored).systemOptions]).toEqual([{ 'api-key': '(default)' }, { 'api-key': 'built-in' }]);
});

test('a typed list of settings keeps its other values, and the shell expands only the variable', () => {
  const masked = maskSettings('a=$b,system.api-key=x,y z,c=1', { systems: { system } });
  expect(quote(masked)).toBe(`'a=$b,system.api-key='"$HARNESS_API_KEY",c=1`);
});
