import { expect, test } from 'vitest';
import type { StoreAddress } from '../../src/store-api/definition.ts';
import { rethrowRedacted } from '../../src/store-api/failures.ts';
import { authenticate, findFlag, fromVariables } from './login.ts';

const node = { host: 'h', port: 1, url: 'http://h:1' };
const address: StoreAddress = {
  ...node,
  node: 'n2',
  options: { user: '', password: '' },
  environment: { PASSWORD: 'old' },
  nodes: [{ ...node, name: 'n1', client: '', peer: '', environment: { USER: 'app', PASSWORD: 'right' } }],
};

const connect = authenticate({
  find: fromVariables([['USER', 'PASSWORD']]),
  fallback: { user: 'root' },
  open: async (login) => (login.password === 'right' ? login : await Promise.reject(new Error('denied'))),
  isDenied: () => true,
});

test("a node may use another node's login, and options override it", async () => {
  expect(await connect(address)).toEqual({ user: 'app', password: 'right' });
  expect(await connect({ ...address, options: { user: 'me' } })).toEqual({ user: 'me', password: 'right' });
  await expect(connect({ ...address, options: { password: 'wrong' } })).rejects.toThrow('--set password=');
});

test('a login that a pod rejects names --secret, also if the pod mounts no Secret', async () => {
  await expect(connect({ ...address, nodes: [], logins: [] })).rejects.toThrow(
    'n2 rejected the login (denied). Set the right one with --secret NAME (a Secret in the namespace) or --set user=NAME,password=TEXT',
  );
});

test.each([
  [false, 'tls=true if it demands TLS'],
  [true, 'tlsCert=FILE,tlsKey=FILE if it demands a certificate'],
])('a rejected login with tls=%s names the TLS option that may be missing', async (tls, advice) => {
  await expect(connect({ ...address, options: { password: 'wrong', tls } })).rejects.toThrow(
    `n2 rejected the login (denied). Set the right one with --set password=TEXT, or add --set ${advice}`,
  );
});

test.each([
  [['redis-server', '--requirepass', 'a b'], {}, 'a b'],
  [['sh', '-c', 'exec redis-server --requirepass "$$SECRET" --port 1'], { SECRET: 'x' }, 'x'],
  [['sh', '-c', "redis-server --requirepass '$x'"], { x: 'y' }, '$x'],
  [[], { REDIS_ARGS: '--requirepass y' }, 'y'],
  [['redis-server'], {}, undefined],
])('finds a flag in %j', (command, environment, expected) => {
  expect(findFlag({ command, environment }, 'requirepass')).toBe(expected);
});

test('redaction spares the advice if the password is a word of it', async () => {
  const deny = authenticate({
    // The process keeps this secret for later test files, so it must be a word that their servers do not use.
    find: () => [{ password: 'right' }],
    fallback: {},
    open: async (login) => await Promise.reject(new Error(`"${login.password}" is wrong`)),
    isDenied: () => true,
  });
  await expect(deny(address).catch(rethrowRedacted)).rejects.toThrow(
    'n2 rejected the login ("[redacted]" is wrong). Set the right one with --set user=NAME,password=TEXT',
  );
});
