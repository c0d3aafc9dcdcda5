import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { TempProject } from '../integration/temp-project.ts';
import { composeFlags, copyExample } from './compose-example.ts';

const shell = (script: string, more: object = {}): object => ({
  image: '${NODE_IMAGE}',
  command: ['sh', '-ec', script],
  volumes: ['./server.mjs:/server.mjs:ro'],
  ...more,
});
const restarting = { restart: 'always', expose: [8080] };
const serve = 'mkdir -p /var/lib/kv; exec node /server.mjs';
const broken = {
  api: shell('sleep 1; echo FATAL: bad FOO >&2; exit 1', restarting),
  idle: shell('', { command: ['sleep', 'infinity'] }),
};

async function withServices(services: object): Promise<TempProject> {
  const project = await copyExample('kv');
  writeFileSync(project.path('compose.yaml'), JSON.stringify({ services }));
  return project;
}

const wordsOf = (command: string): readonly string[] => [...command.split(' '), ...composeFlags, '--seed', '1'];

test('a start in containers gives up on a crash loop, and names its cause', async () => {
  const db = shell(`exec node -e "net.createServer((socket) => socket.destroy()).listen(5432)"`);
  using project = await withServices({ ...broken, db, seed: shell('true') });
  const { code, err } = await project.harness(...wordsOf('test'));
  expect([code, err]).toEqual([254, expect.stringMatching(/^api exited .*FATAL: bad FOO$/m)]);
});

test('an exit during the first start is routine, even if another node is already ready', async () => {
  const slow = shell(`test -e /tmp/once || { : >/tmp/once; sleep 5; exit 1; }; ${serve}`, {
    ...restarting,
    environment: { PRIMARY: 'http://fast:8080' },
  });
  using project = await withServices({ fast: shell(serve, restarting), slow });
  const command = 'test --services fast:8080,slow:8080 --nemesis none --time-limit 3 --fail-on crash --json';
  const { code, out } = await project.harness(...wordsOf(command));
  expect([code, JSON.parse(out).findings]).toEqual([0, []]);
});

test('a simulated service may restart until a slow database listens', async () => {
  const api = shell(`node -e "net.connect(5432, 'db', process.exit)"; ${serve}`, restarting);
  const db = shell(`sleep 45; exec node -e "net.createServer((socket) => socket.destroy()).listen(5432)"`);
  using project = await withServices({ api, db });
  const command = 'test --env sim --services api:8080 --nemesis none --time-limit 3';
  expect(await project.harness(...wordsOf(command))).toMatchObject({ code: 0 });
});

test('a search keeps the logs of a crash loop after Ctrl-C', async () => {
  using project = await withServices(broken);
  const client = readFileSync(project.path('client.mjs'), 'utf8');
  writeFileSync(project.path('client.mjs'), client.replace('claim:', 'startWithin: 3600, claim:'));
  const { err } = await project.interrupted('to stay up', ...wordsOf('explore --services api:8080 --timing start=1h'));
  const [, logs = ''] = /logs are in (\S+?)\.?$/m.exec(err) ?? [];
  expect(readFileSync(project.path(logs, 'n1/node.log'), 'utf8')).toContain('FATAL: bad FOO');
});
