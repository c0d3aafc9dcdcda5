/** Tests the requests to an engine that lacks an image. The engine is a mock on a socket in a temporary folder. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type Server, type ServerResponse, createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { messageOf } from '../../../core/errors.ts';
import { clientFor } from '../../container-engine/engine-client.ts';
import type { Engine, EngineFacts } from '../../container-engine/engine.ts';
import { type BuildOptions, ensureImage, hashImage } from './build.ts';
import { debianImage } from './debootstrap.ts';
import { ensureImages } from './images.ts';
import { type PullPolicy, resolvePullPolicy } from './pull-policy.ts';
import { pullAdvice } from './pull.ts';
import { storeImage } from './store-image.ts';

let folder: string;
let server: Server;
let engine: Engine;
/** The responses to `docker image inspect`, by image name. */
let images: Map<string, object>;
/** The requests that can make an engine contact a registry. */
let posts: string[];
let answerPull: (response: ServerResponse) => void;

beforeEach(async () => {
  images = new Map();
  posts = [];
  answerPull = (response) => response.writeHead(500).end('{"message":"no basic auth credentials"}');
  server = createServer(({ method, url = '' }, response) => {
    const path = url.split('?', 1)[0] ?? '';
    if (method === 'POST') return (posts.push(path), answerPull(response));
    const found = path === '/images/json' ? [] : images.get(path.slice('/images/'.length, -'/json'.length));
    response.writeHead(found === undefined ? 404 : 200).end(JSON.stringify(found ?? {}));
  });
  folder = mkdtempSync(join(tmpdir(), 'harness-pull-'));
  // Hide this machine's docker and podman, which would contact a registry.
  vi.stubEnv('PATH', folder);
  const socket = join(folder, 'engine.sock');
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  const location = { endpoint: `unix://${socket}`, tls: null, because: '', advice: '' };
  // A foreign architecture rules out building images from this machine's programs.
  const facts = { product: 'Docker', os: 'linux', architecture: 'other' } as EngineFacts;
  engine = { docker: clientFor(location), facts, location };
});

afterEach(() => {
  vi.unstubAllEnvs();
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true });
});

const buildOptions = (pull: PullPolicy): BuildOptions => ({
  pull,
  progress: () => {},
  signal: new AbortController().signal,
});

const storeImageError = (pull: PullPolicy): Promise<string | null> =>
  storeImage(engine, { image: 'kv:1', packages: [] }, buildOptions(pull)).catch(messageOf);

test('--pull takes precedence over HARNESS_PULL, and an unknown value is rejected', () => {
  expect([
    resolvePullPolicy(undefined, {}),
    resolvePullPolicy(undefined, { HARNESS_PULL: '' }),
    resolvePullPolicy(undefined, { HARNESS_PULL: 'never' }),
    resolvePullPolicy('missing', { HARNESS_PULL: 'never' }),
  ]).toEqual(['missing', 'missing', 'never', 'missing']);
  expect(() => resolvePullPolicy('always', {})).toThrow('--pull must be missing or never; got "always".');
  expect(() => resolvePullPolicy(undefined, { HARNESS_PULL: '0' })).toThrow(
    'HARNESS_PULL must be missing or never; got "0".',
  );
});

describe('with --pull never', () => {
  test('neither a base nor the image of a store is pulled', async () => {
    await expect(ensureImages(engine, { pull: 'never' })).rejects.toThrow('"docker pull node:26-bookworm-slim"');
    await expect(ensureImages(engine, { pull: 'never', base: 'mine:1' })).rejects.toThrow('"docker pull mine:1"');
    expect(await storeImageError('never')).toMatchInlineSnapshot(`
      "The engine has no image kv:1, and it could not be pulled or built:
        kv:1: the engine does not have this image, and --pull or HARNESS_PULL is set to never
      Run "docker pull kv:1" first, or use --pull missing.
      Without a registry, copy the image from another machine with docker save and docker load.
      To run the store without containers, use --env local."
    `);
    expect(posts).toEqual([]);
  });

  test('an image with a missing parent is not built, because the builder would pull the parent', async () => {
    const parent = { name: 'gone:1', identity: '1' };
    const recipe = { role: 'node', dockerfile: '', entries: [], architecture: '', origin: '', base: null } as const;
    await expect(ensureImage(engine.docker, { ...recipe, parent }, buildOptions('never'))).rejects.toThrow(
      'gone:1 was removed',
    );
    expect(posts).toEqual([]);
  });
});

test('without a CLI, a pull is anonymous, and is tried only once', async () => {
  await storeImageError('missing');
  expect(await storeImageError('missing')).toMatchInlineSnapshot(`
    "The engine has no image kv:1, and it could not be pulled or built:
      kv:1: no basic auth credentials
    If the registry needs a login, run "docker login" for it.
    Without a registry, copy the image from another machine with docker save and docker load.
    To run the store without containers, use --env local."
  `);
  expect(posts).toEqual(['/images/create']);
});

test.each([
  ['Docker', 'kv:1', 'pull --quiet kv:1'],
  ['Podman', 'team/kv:1', '--url SOCKET pull --quiet docker.io/team/kv:1'],
  ['Podman', 'localhost:5000/kv', '--url SOCKET pull --quiet localhost:5000/kv'],
] as const)("%s's CLI pulls %s, because it has the credentials", async (product, image, words) => {
  writeFileSync(join(folder, product.toLowerCase()), '#!/bin/sh\necho "$*" >"$0.args"\n', { mode: 0o755 });
  const other = { ...engine, facts: { ...engine.facts, product } };
  await storeImage(other, { image, packages: [] }, buildOptions('missing')).catch(() => {});
  expect({ posts, args: readFileSync(join(folder, `${product.toLowerCase()}.args`), 'utf8') }).toEqual({
    posts: [],
    args: `${words.replace('SOCKET', engine.location.endpoint)}\n`,
  });
});

test('the next command pulls again, although a fallback image exists', async () => {
  const fallback = debianImage(engine, ['kv']);
  const provide = () => storeImage({ ...engine }, { image: 'kv:1', packages: ['kv'] }, buildOptions('missing'));
  images.set(fallback, { RootFS: {} });
  expect(await provide()).toBe(fallback);
  answerPull = (response) => (images.set('kv:1', { RootFS: {} }), response.end('{}'));
  expect(await provide()).toBe('kv:1');
});

test('the base is pulled, although images from this machine exist', async () => {
  vi.spyOn(images, 'get').mockImplementation((name) => (name.startsWith('harness-') ? { RootFS: {} } : undefined));
  const local = { ...engine, facts: { ...engine.facts, architecture: process.arch } };
  // Only Linux has a fallback.
  await ensureImages(local, { pull: 'missing' }).catch(() => {});
  expect(posts).toEqual(['/images/create']);
});

test('the advice names a command that reaches the same engine', () => {
  const podman: Engine = { ...engine, facts: { ...engine.facts, product: 'Podman' } };
  const rootless: Engine = {
    ...engine,
    location: { ...engine.location, endpoint: 'unix:///r', isUnknownToDocker: true },
  };
  expect(pullAdvice(podman, 'kv:1', 'never')).toContain('"podman pull kv:1"');
  expect(pullAdvice(rootless, 'kv:1', 'never')).toContain('"docker -H unix:///r pull kv:1"');
});

test('the identity of an image is the same in both image stores, and changes with its layers and settings', async () => {
  const RootFS = { Layers: ['sha256:a', 'sha256:b'] };
  const Env = ['PATH=/bin'];
  const Config = { Env, User: '', WorkingDir: '', Volumes: null, Image: 'sha256:parent' };
  images.set('classic', { Id: 'sha256:configuration', RootFS, Config });
  images.set('containerd', { Id: 'sha256:manifest', RootFS, Config: { Env } });
  images.set('layers', { Id: 'sha256:1', RootFS: { Layers: ['sha256:a'] }, Config });
  images.set('settings', { Id: 'sha256:2', RootFS, Config: { ...Config, User: 'node' } });
  const [classic, containerd, ...others] = await Promise.all(
    [...images.keys()].map((name) => hashImage(engine.docker, name)),
  );
  expect(containerd).toBe(classic);
  expect(new Set([classic, ...others]).size).toBe(3);
});
