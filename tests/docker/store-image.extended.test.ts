/** Tests a store image whose /data belongs to its own user, as in the official Redis, Valkey and ZooKeeper images. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Engine } from '../../src/environments/container-engine/engine.ts';
import { ensureImage } from '../../src/environments/docker/images/build.ts';
import { ensureImages } from '../../src/environments/docker/images/images.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { type CommandResult, TempProject } from '../integration/temp-project.ts';
import { engine as possibleEngine, whyNoEngine } from './engine.ts';

const engine = possibleEngine as Engine;

const dockerfile = `ARG BASE
FROM \${BASE}
COPY server.cjs /
RUN ["/usr/local/bin/node", "-e", "fs.writeFileSync('/data/seed', 'from the image'); fs.chownSync('/data', 999, 999); fs.chmodSync('/data', 0o700)"]
VOLUME /data
WORKDIR /data
`;

/** A server that, given the argument `entrypoint`, first drops root privileges. */
const server = `const fs = require('node:fs');
if (process.argv[2] === 'entrypoint' && process.getuid() === 0) process.setuid(999);
fs.writeFileSync('written', '');
fs.writeFileSync('conf/deep/written', fs.readFileSync('conf/deep/settings'));
console.log('user', process.getuid(), 'read', fs.readFileSync('seed', 'utf8'));
const values = new Map();
require('node:http').createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value !== undefined) values.set(key, value);
  response.end(values.get(key) ?? 'null');
}).listen(8080);`;

describe('a store whose /data belongs to user 999', needs(whyNoEngine), () => {
  let image: string;
  beforeAll(async () => {
    const { node } = await ensureImages(engine);
    image = await ensureImage(
      engine.docker,
      {
        role: 'service',
        dockerfile,
        entries: [{ kind: 'text', path: 'server.cjs', text: server, executable: false }],
        architecture: engine.facts.architecture,
        parent: { name: node, identity: node },
        origin: 'a test',
        base: null,
      },
      { pull: 'never', progress: () => {}, signal: new AbortController().signal },
    );
  });
  afterAll(() => engine.docker.getImage(image).remove());

  function run(project: TempProject, start: 'directly' | 'entrypoint', more: object = {}): Promise<CommandResult> {
    const store = `import { defineStore } from 'harness-ts';
      const ask = async (url) => (await fetch(url)).json();
      export default defineStore({
        ...${JSON.stringify({ name: 'kv', image, ports: { client: 8080 }, claim: 'linearizable', ...more })},
        command: () => ['/usr/local/bin/node', '/server.cjs', '${start}'],
        files: () => ({ 'conf/deep/settings': 'none' }),
        client: ({ url }) => ({
          read: (key) => ask(url + '/' + key),
          write: (key, value) => ask(url + '/' + key + '/' + value),
        }),
      });`;
    writeFileSync(project.path('kv.mjs'), store);
    return project.harness(...'test --system ./kv.mjs --env docker --node-count 1 --time-limit 1'.split(' '));
  }

  test.each([
    ['0', 'directly'],
    ['999', 'entrypoint'],
  ] as const)("runs as user %s, writes to its folders and sees the image's files", async (user, start) => {
    using project = new TempProject();
    const { out } = await run(project, start, { user });
    expect(out).toMatch(/ [1-9][\d,]* of [\d,]+ operations ok/);
    const log = readFileSync(project.path('store/latest/nodes/n1/node.log'), 'utf8');
    expect(log).toContain(`user ${user} read from the image`);
  });

  test('is refused with advice if its entry point runs as root and changes its user', async () => {
    using project = new TempProject();
    const { code, err } = await run(project, 'entrypoint');
    expect({ code, err }).toEqual({ code: 254, err: expect.stringMatching(/EPERM.*as in user: 'redis'\.$/s) });
  });
});
