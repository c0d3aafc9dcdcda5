import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findEngineLocations, type EngineLocation } from './engine-location.ts';

let home: string;
beforeEach(() => void (home = mkdtempSync(join(tmpdir(), 'places-'))));
afterEach(() => rmSync(home, { recursive: true }));

const write = (path: string, value: object): void => {
  mkdirSync(join(home, path, '..'), { recursive: true });
  writeFileSync(join(home, path), JSON.stringify(value));
};
const contextId = (name: string): string => createHash('sha256').update(name).digest('hex');
const context = (name: string, docker: object): void =>
  write(`.docker/contexts/meta/${contextId(name)}/meta.json`, { Name: name, Metadata: {}, Endpoints: { docker } });

type Variables = { readonly [name: string]: string };

const find = (variables: Variables, ...there: readonly string[]): Promise<readonly EngineLocation[]> =>
  findEngineLocations({ HOME: home, XDG_RUNTIME_DIR: '/run/user/7', ...variables }, async (path) =>
    there.includes(path),
  );
const endpoints = async (variables: Variables, ...there: readonly string[]): Promise<readonly string[]> =>
  (await find(variables, ...there)).map(({ endpoint }) => endpoint);
const tls = async (variables: Variables): Promise<unknown> => {
  const [{ endpoint, tls: protection } = expect.fail()] = await find(variables);
  return [endpoint, protection === null ? 'open' : protection.isVerified ? 'verified' : 'unverified'];
};

describe('the engine location', () => {
  it('comes from DOCKER_HOST, DOCKER_CONTEXT, the current context or the existing sockets, in that order', async () => {
    context('near', { Host: 'unix:///near.sock' });
    context('far', { Host: 'ssh://me@far' });
    const usual = '/var/run/docker.sock';
    const all = { DOCKER_HOST: 'unix:///given.sock', DOCKER_CONTEXT: 'far' };
    write('.docker/config.json', { auths: {}, currentContext: 'near' });
    expect(await find(all, usual)).toMatchObject([
      { endpoint: 'unix:///given.sock', because: 'DOCKER_HOST points to it' },
    ]);
    expect(await find({ ...all, DOCKER_HOST: '' }, usual)).toMatchObject([
      { endpoint: 'ssh://me@far', because: 'DOCKER_CONTEXT selects the context far' },
    ]);
    expect(await find({}, usual)).toMatchObject([
      { endpoint: 'unix:///near.sock', because: 'near is the current Docker context' },
    ]);
    expect(await endpoints({ DOCKER_CONTEXT: 'default' }, usual)).toEqual([`unix://${usual}`]);
    write('.docker/config.json', { auths: {} });
    expect(await endpoints({}, usual)).toEqual([`unix://${usual}`]);
  });

  it("prefers Docker's default socket to those of rootless Docker, Docker Desktop and Podman", async () => {
    const all = [
      '/run/podman/podman.sock',
      '/run/user/7/podman/podman.sock',
      join(home, '.docker/desktop/docker.sock'),
      join(home, '.docker/run/docker.sock'),
      '/run/user/7/docker.sock',
      '/var/run/docker.sock',
    ];
    expect(await endpoints({}, ...all)).toEqual(all.toReversed().map((path) => `unix://${path}`));
    expect(await endpoints({})).toEqual(['unix:///var/run/docker.sock']);
  });

  it.each([
    ['host', {}, 'tcp://host:2375', 'open'],
    ['tcp://host', {}, 'tcp://host:2375', 'open'],
    ['tcp://host', { DOCKER_TLS_VERIFY: '1' }, 'tcp://host:2376', 'verified'],
    ['tcp://host', { DOCKER_TLS_VERIFY: 'false' }, 'tcp://host:2376', 'verified'],
    ['tcp://host', { DOCKER_TLS_VERIFY: '0', DOCKER_TLS: '1' }, 'tcp://host:2376', 'verified'],
    ['tcp://host', { DOCKER_TLS: '1' }, 'tcp://host:2376', 'unverified'],
    ['tcp://host', { DOCKER_TLS_VERIFY: '' }, 'tcp://host:2375', 'open'],
    ['tcp://host:99', { DOCKER_TLS_VERIFY: 'yes' }, 'tcp://host:99', 'verified'],
    ['tcp://host:2376', {}, 'tcp://host:2376', 'verified'],
    ['http://host:99', { DOCKER_TLS_VERIFY: 'yes' }, 'http://host:99', 'verified'],
    ['https://host:99', {}, 'https://host:99', 'verified'],
    ['ssh://host', { DOCKER_TLS_VERIFY: '1' }, 'ssh://host', 'open'],
    ['unix://', {}, 'unix:///var/run/docker.sock', 'open'],
  ])('of %s with %j is %s, %s', async (host, variables, endpoint, protection) => {
    expect(await tls({ DOCKER_HOST: host, ...variables })).toEqual([endpoint, protection]);
  });

  it('uses the certificates of its context, and verifies them unless the context disables that', async () => {
    context('secure', { Host: 'tcp://secure' });
    context('trusting', { Host: 'tcp://trusting', SkipTLSVerify: true });
    context('open', { Host: 'tcp://open' });
    write(`.docker/contexts/tls/${contextId('secure')}/docker/ca.pem`, {});
    expect(await find({ DOCKER_CONTEXT: 'secure' })).toMatchObject([
      {
        endpoint: 'tcp://secure:2376',
        tls: { certificates: join(home, '.docker/contexts/tls', contextId('secure'), 'docker'), isVerified: true },
      },
    ]);
    expect(await tls({ DOCKER_CONTEXT: 'trusting' })).toEqual(['tcp://trusting:2376', 'unverified']);
    expect(await tls({ DOCKER_CONTEXT: 'trusting', DOCKER_TLS_VERIFY: '0' })).toEqual([
      'tcp://trusting:2376',
      'verified',
    ]);
    expect(await tls({ DOCKER_CONTEXT: 'open' })).toEqual(['tcp://open:2375', 'open']);
    expect(await tls({ DOCKER_CONTEXT: 'open', DOCKER_TLS_VERIFY: '0' })).toEqual(['tcp://open:2376', 'verified']);
  });

  it('does not fall back to a socket if the selected context does not exist', async () => {
    context('far', { Host: 'ssh://me@far' });
    await expect(find({ DOCKER_CONTEXT: 'fra' }, '/var/run/docker.sock')).rejects.toMatchObject({
      reason: 'the Docker context fra, set in DOCKER_CONTEXT, does not exist',
      advice: 'Available: default, far. Check DOCKER_CONTEXT (docker context ls), or unset it.',
    });
    write('.docker/config.json', { currentContext: 'gone' });
    await expect(find({}, '/var/run/docker.sock')).rejects.toMatchObject({
      reason: `the Docker context gone, set in ${join(home, '.docker/config.json')}, does not exist`,
      advice: 'Available: default, far. Switch contexts: docker context use default.',
    });
  });
});
