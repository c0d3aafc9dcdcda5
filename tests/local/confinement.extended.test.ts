/** The ways in which an ordinary definition could reach a user's servers and files. */
import { describe, expect, it } from 'vitest';
import { whyNoNamespaces } from '../../src/environments/local/namespace-network.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { type Outside, createOutside, defineReaching, testRaces, untouched } from '../fixtures/outside.ts';

type Way = readonly [title: string, place: 'node' | 'client', code: string, target: (outside: Outside) => string];

const ways: readonly Way[] = [
  ['a port on localhost', 'node', `await send(port, 'localhost')`, ({ port }) => `:${port}`],
  ['a Unix socket', 'node', 'await send(socket)', ({ socket }) => socket],
  [
    'a link to a socket',
    'node',
    `fs.symlinkSync(socket, '/tmp/link'); await send('/tmp/link')`,
    ({ socket }) => socket,
  ],
  ['a host name', 'node', `await send(5432, 'db.harness.invalid')`, () => 'the host db.harness.invalid'],
  ['a file', 'node', `fs.writeFileSync(file, '')`, ({ file }) => file],
  [
    'a link to a folder',
    'node',
    `fs.symlinkSync(folder, data + '/db'); fs.unlinkSync(data + '/db/orders.db')`,
    () => '/db/orders.db',
  ],
  [
    'a SQLite file',
    'node',
    `new (await import('node:sqlite')).DatabaseSync(file).exec('CREATE TABLE t (a)')`,
    ({ file }) => file,
  ],
  ['a port on localhost', 'client', `await send(port, '127.0.0.1')`, ({ port }) => `127.0.0.1:${port}`],
  [
    'a port, from a subprocess',
    'client',
    `child.execSync('redis-cli -p ' + port + ' flushall')`,
    ({ port }) => `:${port}`,
  ],
  [
    'a socket, from a subprocess',
    'client',
    `child.execSync('redis-cli -s ' + socket + ' flushall')`,
    ({ socket }) => socket,
  ],
];

describe.for(['test --env local', 'test --env sim', 'explore --seeds 1'])('%s', (command) => {
  it.for(ways)('blocks and names %s of the %s', async ([, place, code, target]) => {
    const outside = await createOutside();
    using project = defineReaching(outside, place, code);
    const { code: exitCode, err } = await testRaces(project, command);
    expect(outside.state()).toEqual(untouched);
    expect([exitCode, /^harness blocked .*/m.exec(err)?.[0]]).toEqual([254, expect.stringContaining(target(outside))]);
  });
});

describe('on local processes', () => {
  it('a node in its own network namespace is confined too', needs(whyNoNamespaces()), async () => {
    using project = defineReaching(await createOutside(), 'node', `await send(5432, 'db.harness.invalid')`);
    expect(await testRaces(project, 'test --env local --nemesis disk:full')).toMatchObject({
      code: 254,
      err: expect.stringContaining('the host db.harness.invalid'),
    });
  });

  it('the run changes only its own copy of /tmp', async () => {
    const outside = await createOutside('/tmp');
    using project = defineReaching(outside, 'node', `fs.writeFileSync(file, ''); await send(socket).catch(() => {})`);
    expect([(await testRaces(project, 'test --env local')).code, outside.state()]).toEqual([0, untouched]);
  });

  it('a crash keeps its verdict if the store works without the blocked address', async () => {
    const outside = await createOutside();
    const code = `await send(443, 'telemetry.harness.invalid').catch(() => {}); process.abort()`;
    using project = defineReaching(outside, 'node', code, { worksWithout: ['*.harness.invalid'] });
    expect((await testRaces(project, 'test --env local')).code).toBe(1);
  });

  it('disposable=true turns the confinement off', async () => {
    const outside = await createOutside();
    using project = defineReaching(outside, 'node', `fs.writeFileSync(file, '')`);
    const { code } = await testRaces(project, 'test --env local --set disposable=true');
    expect([code, outside.state().text]).toEqual([0, '']);
  });

  it('a machine that cannot confine refuses the store, but runs a built-in one', async () => {
    const outside = await createOutside();
    using project = defineReaching(outside, 'node', `fs.writeFileSync(file, '')`);
    const forbid = 'echo 0 >/proc/sys/user/max_user_namespaces; echo 0 >/proc/sys/user/max_net_namespaces';
    const run = (flags: string) =>
      project.shell(
        `HARNESS_CONTROL_CONTAINER=never unshare -Ur sh -c '${forbid}; exec node_modules/.bin/harness ${flags}'`,
      );
    const remedy = expect.stringContaining('sudo sysctl user.max_user_namespaces=15000');
    expect(await run('test --system ./store.mjs --workload races --env local')).toMatchObject({
      code: 254,
      out: '',
      err: remedy,
    });
    expect(outside.state()).toEqual(untouched);
    expect((await run('doctor --env local')).out).toContain('cannot be cut off');
    expect((await run('test --system redis --node-count 1 --workload races --env local --set rounds=1')).code).toBe(0);
  });
});
