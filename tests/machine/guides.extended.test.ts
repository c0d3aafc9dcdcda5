/**
 * Runs the commands of the README and of the guides to Compose and services, as they are printed there. The tests run
 * on the machine of machine.sh, as its ordinary user, and pull their images from its registry.
 */
import { cpSync, existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';

const checkout = join(import.meta.dirname, '../..');
/** A project in which the package is installed, with a copy of each example of Compose. */
const project = process.env['HARNESS_TEST_PROJECT'] ?? '';
const whyNoMachine = project === '' ? 'The test needs the machine of tests/machine/machine.sh.' : null;

/** Returns the first command on the page that contains the text. */
function findCommand(page: string, text: string): string {
  const commands = readFileSync(join(checkout, page), 'utf8').match(/(?:npx |\.\/bin\/)harness .*/g) ?? [];
  const command = commands.find((one) => one.includes(text));
  if (command === undefined) throw new Error(`${page} has no command with "${text}".`);
  return command;
}

/** Runs a shell command without the variables that the test runner sets. */
async function run(
  cwd: string,
  command: string,
): Promise<{ readonly code: number | undefined; readonly output: string }> {
  const env = { PATH: process.env['PATH'], HOME: process.env['HOME'] };
  const { exitCode, all } = await execa(command, { cwd, shell: true, all: true, reject: false, extendEnv: false, env });
  return { code: exitCode, output: all };
}

const ends = (code: number, text: string): object => ({ code, output: expect.stringContaining(text) });
const passes = ends(0, 'is linearizable');
const ownClient = findCommand('docs/guides/your-own-store.md', '--client ./client.mjs');
const simulation =
  'npx harness test --compose compose.yaml --client ./client.mjs --env sim --nemesis none --time-limit 3';

describe("on a user's machine", needs(whyNoMachine), () => {
  it("the README's first command pulls its base image, and Raft passes in containers", async () => {
    const result = await run(checkout, findCommand('README.md', '--system raft --nemesis partition'));
    expect(result).toEqual(passes);
    expect(result.output).toContain('Environment: docker');
    expect(await run(checkout, 'docker images node:26-bookworm-slim')).toEqual(ends(0, '26-bookworm-slim'));
  });

  it('the built-in client tests a Compose project of PostgreSQL', async () => {
    cpSync(join(import.meta.dirname, 'postgres.yaml'), join(project, 'postgres/compose.yaml'));
    expect(await run(join(project, 'postgres'), findCommand('docs/guides/compose.md', '--client postgres'))).toEqual(
      passes,
    );
  });

  it('a Compose project that builds its image passes', async () => {
    expect(await run(join(project, 'kv'), ownClient)).toEqual(passes);
  });

  it('a Compose project of etcd passes', async () => {
    expect(await run(join(project, 'etcd'), `ETCD_IMAGE=etcd:3 ${ownClient}`)).toEqual(passes);
  });

  it('another build of the same image is not unpacked again, and replays the same run', async () => {
    const folder = join(project, 'kv');
    const cache = join(process.env['HOME'] ?? '', '.cache/harness/images');
    expect(await run(folder, simulation)).toEqual(passes);
    const unpacked = readdirSync(cache);
    const replay = await run(folder, 'npx harness replay');
    expect(replay).toEqual(passes);
    expect(replay.output).not.toContain('differs');
    expect(readdirSync(cache)).toEqual(unpacked);
  });

  it('a mount of an image is pulled for containers, and refused by the simulation', async () => {
    const folder = join(project, 'image-mount');
    cpSync(join(project, 'kv'), folder, { recursive: true });
    const kv = {
      image: 'node:26-slim',
      command: ['sh', '-ec', 'test -x /redis/usr/bin/redis-server; mkdir /var/lib/kv; exec node /server.mjs'],
      volumes: ['./server.mjs:/server.mjs:ro', { type: 'image', source: 'redis:7', target: '/redis' }],
    };
    writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services: { kv } }));
    await run(folder, 'docker rmi redis:7');
    expect(await run(folder, simulation.replace('--env sim', '--env docker'))).toEqual(passes);
    expect(await run(folder, simulation)).toEqual(ends(254, 'type image at /redis'));
  });

  it('the sweep of the guide to services finds the bug of its example, and the fix passes', async () => {
    const folder = join(project, 'tickets');
    const sweep = findCommand('docs/guides/services.md', 'sweep network');
    expect(await run(folder, `${sweep} --no-shrink`)).toEqual(ends(1, '`HSETNX seats`'));
    expect(existsSync(join(folder, 'store/latest/index.html'))).toBe(true);
    expect(await run(folder, `FIXED=1 ${sweep} --site EVAL`)).toMatchObject({ code: 0 });
  });
});
