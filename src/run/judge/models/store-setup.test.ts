import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { LaunchContext, NodeLaunch } from '../../../protocol/store-node.ts';
import type { Test } from '../../plan/plan.ts';
import { describeSetup, hideInScript } from './store-setup.ts';

function describe(origin: object, source: object | null = null) {
  const sources = () => ({ setup: 'setup(client) {\n}' });
  const system = { kind: 'store', name: 'lists', origin, ports: { clients: 8080, peers: [] }, sources };
  const plan = { nodes: ['n1', 'n2'], source, systemOptions: {}, workloadOptions: {} };
  return describeSetup({ system, plan } as unknown as Test);
}

const launched = (launch: (context: LaunchContext) => NodeLaunch) => ({ kind: 'launched', launch });

test('a script that the command names becomes a file of the node, and the definition is quoted with its imports', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'store-setup-'));
  const files = {
    'store.mjs': "import { a } from './login.mjs';\nsetup(client) {",
    'login.mjs': "const token = 'abc';",
  };
  for (const [name, text] of Object.entries({ ...files, 'server.py': 'serve()' }))
    writeFileSync(join(folder.path, name), text);
  const origin = launched(({ self, clientOf }) => ({
    command: ['/opt/bin/python3', join(folder.path, 'server.py'), clientOf(self)],
    environment: { LIBRARY: join(folder.path, 'lib') },
  }));
  const { starts, ...rest } = describe(origin, { flag: 'system', path: join(folder.path, 'store.mjs') })!;
  expect(starts[1]).toEqual({
    node: 'n2',
    folder: '/tmp/data/n2',
    client: '127.0.0.2:7702',
    command: ['python3', '/tmp/data/n2/server.py', '127.0.0.2:7702'],
    environment: { LIBRARY: '/path/to/lib' },
    files: { 'server.py': 'serve()' },
  });
  const definition = { ...files, 'login.mjs': "const token = '[redacted]';" };
  expect(rest).toEqual({ composeFiles: [], definition, hasOwnSetup: true });
});

test("a password of the definition is also removed from the nodes' commands and files", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'store-setup-'));
  const path = join(folder.path, 'store.mjs');
  writeFileSync(
    path,
    "const PASSWORD = 'hunter+2', token = 'hunter+2x', pass = 'postgres'; bind('admin', 'hunter+2');",
  );
  const origin = launched(() => ({
    command: ['/opt/bin/postgres', '-whunter+2x', '-d', 'postgres'],
    environment: { BIND: 'admin:hunter+2' },
    files: { 'server.conf': 'rootpw hunter+2' },
  }));
  const setup = describe(origin, { flag: 'system', path })!;
  expect(JSON.stringify(setup)).not.toContain('hunter');
  expect(setup.starts[0]?.command).toEqual(['postgres', '-w[redacted]', '-d', 'postgres']);
});

test('passwords are found in imported files, but the names of programs and folders stay', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'store-setup-'));
  const files = {
    'store.mjs': "import login from './login.json' with { type: 'json' };\nawait import('./more.mjs');",
    'login.json': '{ "password": "sunshine", "a_pw": "redis", "b_pw": "data" }',
    'more.mjs': 'export const adminPass = `moonlight`;',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder.path, name), text);
  const origin = launched(({ directory }) => ({
    command: ['redis-server', `${directory}/redis.conf`, 'sunshine', 'moonlight'],
  }));
  const { starts, definition } = describe(origin, { flag: 'system', path: join(folder.path, 'store.mjs') })!;
  expect(starts[0]?.command).toEqual(['redis-server', '/tmp/data/n1/redis.conf', '[redacted]', '[redacted]']);
  expect(Object.keys(definition)).toEqual(['store.mjs', 'more.mjs']);
});

test.each([
  [true, 'db --user=[redacted]'],
  [false, 'db --user=root'],
])("a script is masked only if it is the user's own (%s)", (hasOwnScript, expected) => {
  const system = { kind: 'store', name: 'db', origin: { kind: 'compose' }, commands: { hasOwnScript } };
  const plan = { source: null, systemOptions: { password: 'root' }, masks: { password: '$HARNESS_PASSWORD' } };
  expect(hideInScript({ system, plan } as unknown as Test, 'db --user=root')).toBe(expected);
});

test("a command that ignores its port keeps the store's own", () => {
  expect(describe(launched(() => ({ command: ['server'] })))?.starts[1]?.client).toBe('127.0.0.2:8080');
});

test('a Compose project is described by its files, services and images', () => {
  const services = [
    { node: 'n1', service: 'db' },
    { node: null, service: 'job' },
  ];
  const project = { files: ['/home/me/compose.yaml'], services, model: { services: { db: { image: 'db:1' } } } };
  expect(describe({ kind: 'compose', project, nodes: [] })).toMatchObject({
    composeFiles: ['compose.yaml'],
    starts: [{ node: 'n1', service: 'db', image: 'db:1' }],
  });
});
