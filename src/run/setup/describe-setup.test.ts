import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { LaunchContext, NodeLaunch } from '../../protocol/store-node.ts';
import type { Test } from '../plan/plan.ts';
import { describeSetup } from './describe-setup.ts';
import { hideInScript } from './list-passwords.ts';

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
  ["import './login.js';", 'login.js'],
  ["const login = require('./login');", 'login.cjs'],
  ['import login from "./login";', 'login/index.ts'],
  ["import login from './login.js';", 'login.ts'],
])('%s leads to the password in %s', (code, name) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'store-setup-'));
  const path = join(folder.path, 'store.ts');
  writeFileSync(path, code);
  mkdirSync(dirname(join(folder.path, name)), { recursive: true });
  writeFileSync(join(folder.path, name), "const password = 'sunshine';");
  const origin = launched(() => ({ command: ['db', 'sunshine'] }));
  expect(describe(origin, { flag: 'system', path })?.starts[0]?.command).toEqual(['db', '[redacted]']);
});

test('imported files with the same name are both quoted, and an import in a comment is not', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'store-setup-'));
  const path = join(folder.path, 'my store.ts');
  writeFileSync(path, "import './a';\nimport './b';\n// import './c';");
  for (const name of ['a', 'b', 'c']) {
    mkdirSync(join(folder.path, name));
    writeFileSync(join(folder.path, name, 'index.ts'), name);
  }
  const origin = launched(() => ({ command: ['db'] }));
  const { definition } = describe(origin, { flag: 'system', path })!;
  expect(Object.keys(definition)).toEqual(['my store.ts', 'a/index.ts', 'b/index.ts']);
});

test('a password that starts with a slash is masked, and a path is not', () => {
  const origin = launched(({ directory }) => ({
    command: ['db', '/k9Qz81xPa7', `${directory}/login`, '/run/secrets/db'],
    files: { conf: `rootpw /k9Qz81xPa7\nbindpw ${directory}/login\nuserpw /run/secrets/db` },
  }));
  expect(describe(origin)?.starts[0]?.command).toEqual(['db', '[redacted]', '/tmp/data/n1/login', '/run/secrets/db']);
});

test.each([
  ["the user's script", true, 'GET k', 'db --user=[redacted]'],
  ['a built-in script whose steps have the password', false, 'AUTH root', 'db --user=[redacted]'],
  ['any other built-in script', false, 'GET k', 'db --user=root'],
])('%s (own hook: %s, step: %s) becomes %j', (_, hasOwnScript, step, expected) => {
  const system = { kind: 'store', name: 'db', origin: { kind: 'compose' }, commands: { hasOwnScript } };
  const plan = { source: null, systemOptions: { password: 'root' }, masks: { password: '$HARNESS_PASSWORD' } };
  expect(hideInScript({ system, plan } as unknown as Test, 'db --user=root', [step])).toBe(expected);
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
