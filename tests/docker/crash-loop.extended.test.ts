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

test.each(['test', 'test --services api:8080', 'test --env sim --services api:8080'])(
  '%s gives up on a crash loop, and names its cause',
  async (command) => {
    const db = shell(`exec node -e "net.createServer((socket) => socket.destroy()).listen(5432)"`);
    using project = await withServices({ ...broken, db, seed: shell('true') });
    const { code, err } = await project.harness(...wordsOf(command));
    expect(err).toMatch(/^api exited \d+ times during the start\. It last exited with code 1: FATAL: bad FOO$/m);
    expect(err).toContain('api was still exiting after 30 s');
    expect(err).not.toMatch(/credentials|rs\.initiate/);
    expect(code).toBe(254);
  },
);

test.each(['docker', 'sim'])('a service may restart until a slow database listens, with --env %s', async (env) => {
  const api = shell(`node -e "net.connect(5432, 'db', process.exit)"; ${serve}`, restarting);
  const db = shell(`sleep 45; exec node -e "net.createServer((socket) => socket.destroy()).listen(5432)"`);
  using project = await withServices({ api, db });
  const command = `test --env ${env} --services api:8080 --nemesis none --time-limit 3`;
  expect(await project.harness(...wordsOf(command))).toMatchObject({ code: 0 });
});

test.each([
  ['test', 'service-api'],
  ['test --services api:8080', 'n1'],
  ['explore --services api:8080 --timing start=1h', 'n1'],
  ['sweep disk --services api:8080 --timing start=1h', 'n1'],
])('%s names a crash loop in its progress, and keeps the logs after Ctrl-C', async (command, folder) => {
  using project = await withServices(broken);
  const client = readFileSync(project.path('client.mjs'), 'utf8');
  writeFileSync(project.path('client.mjs'), client.replace('claim:', 'startWithin: 3600, claim:'));
  const { err } = await project.interrupted('to stay up', ...wordsOf(command));
  expect(err).toMatch(/waiting for api to stay up: it has exited \d+ times; its last line was "FATAL: bad FOO"/);
  const [, logs = ''] = /logs are in (\S+?)\.?$/m.exec(err) ?? [];
  expect(readFileSync(project.path(logs, folder, 'node.log'), 'utf8')).toContain('FATAL: bad FOO');
});
