import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import type { LaunchContext, NodeLaunch } from '../../protocol/store-node.ts';
import type { Test } from '../plan/plan.ts';

// The secrets are global, so this file has its own copy of the modules.
vi.resetModules();
const { describeSetup, hideInScript } = await import('./describe-setup.ts');
const { maskCredentials, maskValues } = await import('../../core/published-secrets.ts');
const { addSecrets } = await import('../../core/secrets.ts');
afterAll(() => void vi.resetModules());

function describe(origin: object, source: object | null = null) {
  const system = { kind: 'store', name: 'lists', origin, ports: { clients: 8080, peers: [] } };
  const plan = { nodes: ['n1', 'n2'], source, systemOptions: {}, workloadOptions: {} };
  return describeSetup({ system, plan } as unknown as Test);
}

const launched = (launch: (context: LaunchContext) => NodeLaunch) => ({ kind: 'launched', launch });

test("the definition and a node's files are named, and not quoted", () => {
  const origin = launched(({ self, clientOf }) => ({
    command: ['/opt/bin/python3', import.meta.filename, clientOf(self)],
    files: { 'db.conf': 'login admin hunter2' },
  }));
  const { starts, definingFiles } = describe(origin, { flag: 'system', path: '/home/me/store.mjs' })!;
  expect(definingFiles).toEqual(['store.mjs']);
  expect(starts[1]).toEqual({
    node: 'n2',
    folder: '/tmp/data/n2',
    client: '127.0.0.2:7702',
    command: ['python3', '/path/to/describe-setup.test.ts', '127.0.0.2:7702'],
    environment: {},
    fileNames: ['db.conf'],
  });
});

test("a value of harness's environment is replaced by its name, and a named secret wherever it occurs", () => {
  vi.stubEnv('DB_LOGIN', 'made-up-0123456789');
  const origin = launched(() => ({
    command: ['db', '-wmade-up-0123456789', '--password', 'made-up-0123456789'],
    environment: { MYSQL_PWD: 'hunter+2', BIND: 'admin:hunter+2' },
  }));
  expect(describe(origin)?.starts[0]).toMatchObject({
    command: ['db', '-w${DB_LOGIN}', '--password', '${DB_LOGIN}'],
    environment: { MYSQL_PWD: '[redacted]', BIND: 'admin:[redacted]' },
  });
});

test("the values in a Compose project's .env are masked, whatever its line ends", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'store-setup-'));
  writeFileSync(
    join(folder.path, '.env'),
    '\uFEFFFIRST=made-up-first-1\r\n\r\n# note\r\nexport SECOND="made-up-second-2"\r\n',
  );
  describe({ kind: 'compose', project: { files: [join(folder.path, 'compose.yaml')], services: [] }, nodes: [] });
  expect(maskValues('made-up-first-1 made-up-second-2')).toBe('${FIRST} ${SECOND}');
});

test.each([
  ["the user's script", true, 'GET k', 'db --user=[redacted]'],
  ['a built-in script whose steps have the password', false, 'AUTH root', 'db --user=[redacted]'],
  ['any other built-in script', false, 'GET k', 'db --user=root'],
])('%s (own hook: %s, step: %s) becomes %j', (_, hasOwnScript, step, expected) => {
  const system = { kind: 'store', name: 'db', origin: { kind: 'compose' }, commands: { hasOwnScript } };
  addSecrets(['root']);
  expect(hideInScript({ system } as unknown as Test, 'db --user=root', [step])).toBe(expected);
});

test("a command that ignores its port keeps the store's own", () => {
  expect(describe(launched(() => ({ command: ['server'] })))?.starts[1]?.client).toBe('127.0.0.2:8080');
});

test('a Compose project is described by its files, services and images', () => {
  const services = [
    { node: 'n1', service: 'db', environment: {} },
    { node: null, service: 'job', environment: {} },
  ];
  const project = { files: ['/home/me/compose.yaml'], services, model: { services: { db: { image: 'db:1' } } } };
  expect(describe({ kind: 'compose', project, nodes: [] })).toMatchObject({
    definingFiles: ['compose.yaml'],
    starts: [{ node: 'n1', service: 'db', image: 'db:1' }],
  });
});

test("a short value of harness's environment is masked if its name is that of a secret", () => {
  vi.stubEnv('DB_PASSWORD', 'tiger7');
  vi.stubEnv('USE_TOKEN', 'true');
  describe(launched(() => ({ command: ['db'] })));
  expect(maskValues('login tiger7: true')).toBe('login [redacted]: true');
});

test('a quoted log line loses its credentials, but keeps the other values of the environment', () => {
  vi.stubEnv('SMTP_URL', 'smtp://bob:Plum%40Tree-5566@mail/x');
  vi.stubEnv('API_TOKEN', 'Zebra-91827364');
  vi.stubEnv('CI_JOB', 'nightly-search-17');
  describe(launched(() => ({ command: ['db'] })));
  expect(maskCredentials('nightly-search-17: smtp://bob:Plum%40Tree-5566@mail/x Plum@Tree-5566 Zebra-91827364')).toBe(
    'nightly-search-17: smtp://bob:[redacted]@mail/x [redacted] [redacted]',
  );
});
