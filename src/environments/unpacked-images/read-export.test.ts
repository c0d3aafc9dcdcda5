/** Writes exports from a fake engine, and reads them back. */
import * as fs from 'node:fs';
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { create, extract } from 'tar';
import { beforeEach, expect, it, vi } from 'vitest';
import type { ComposeMount, ComposeProject, ComposeService } from '../../protocol/compose-project.ts';
import { exportedImages, readExportedProject, readManifest } from './read-export.ts';
import { unpackImages } from './unpack.ts';
import type { ImageDescription } from './unpacked-image.ts';
import { writeExport } from './write-export.ts';

let folder = '';
const at = (...names: readonly string[]): string => join(folder, ...names);

beforeEach(() => {
  folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'harness-export-')));
  for (const name of ['image', 'project/conf']) fs.mkdirSync(at(name), { recursive: true });
  fs.writeFileSync(at('image/server'), 'the program');
  fs.writeFileSync(at('project/compose.yaml'), 'services:\n  db:\n');
  fs.writeFileSync(at('project/conf/db.conf'), 'the settings');
  for (const name of ['XDG_CACHE_HOME', 'TMPDIR']) vi.stubEnv(name, folder);
  return () => {
    vi.unstubAllEnvs();
    fs.rmSync(folder, { recursive: true });
  };
});

const image: ImageDescription = {
  name: 'db:1',
  id: '1'.repeat(64),
  digest: '2'.repeat(64),
  entrypoint: ['/server'],
  command: [],
  environment: { PATH: '/' },
  user: '',
  workdir: '/',
  volumes: [],
};

const ignore = (): void => {};
const bind = (source: string): ComposeMount => ({ kind: 'bind', source, target: '/mounted', isReadOnly: true });

async function exportProject(
  file: string,
  mounts: readonly ComposeMount[] = [],
  db: object = {},
): Promise<ComposeProject> {
  const services = ['db-1', 'db-2'].map((name) => ({ name, service: 'db', mounts }) as ComposeService);
  const model = { services: { db }, secrets: { token: { content: 'of the build' } } };
  const project = { files: [at('project/compose.yaml')], services, skipped: [], subnet: null, model };
  await writeExport({
    file,
    name: 'db',
    project,
    requests: [{ project }],
    entries: ['db:80'],
    archives: { describe: async () => [image, image], read: () => create({ cwd: at('image') }, ['server']) },
    architecture: process.arch,
    progress: ignore,
    signal: new AbortController().signal,
  });
  return project;
}

const unpack = async (file: string, project: ComposeProject) =>
  await unpackImages(await exportedImages(file, ignore), { project }, ignore);

const sourcesOf = ({ services }: ComposeProject): readonly string[] =>
  services[0]?.mounts.flatMap((mount) => (mount.kind === 'bind' ? mount.source : [])) ?? [];

it.each(['store.tar', 'store.tar.gz'])('%s has the images, the mounts and the nodes of a project', async (name) => {
  const mounts = [at('project/conf'), at('project/conf/db.conf'), at('project/missing'), '/dev/null'].map(bind);
  const { files } = await exportProject(at(name), mounts);
  fs.rmSync(at('project/conf'), { recursive: true });

  const project = await readExportedProject(at(name), files);
  const images = await unpack(at(name), project);

  const [conf = '', file = '', missing = '', device] = sourcesOf(project);
  expect([join(conf, 'db.conf'), file].map((path) => fs.readFileSync(path, 'utf8'))).toEqual([
    'the settings',
    'the settings',
  ]);
  expect([fs.existsSync(missing), device]).toEqual([false, '/dev/null']);
  expect(images).toMatchObject([image, image]);
  expect(fs.readFileSync(join(images[1]?.root ?? '', 'server'), 'utf8')).toBe('the program');
  const manifest = await readManifest(at(name));
  expect(manifest.project?.entries).toEqual(['db:80']);
  expect(JSON.stringify(manifest)).not.toContain('of the build');
  expect(fs.statSync(at(name)).mode & 0o777).toBe(0o600);
});

it("a mount of the project's folder leaves out the export itself", async () => {
  const file = at('project/store.tar');
  await exportProject(file, [bind(at('project'))]);
  const { files } = await exportProject(file, [bind(at('project'))]);
  const [copy = ''] = sourcesOf(await readExportedProject(file, files));
  expect(fs.readdirSync(copy)).toEqual(['compose.yaml', 'conf']);
});

it('a changed Compose file is refused, but other line ends are not', async () => {
  const { files } = await exportProject(at('store.tar'));
  fs.writeFileSync(at('project/compose.yaml'), 'services:\r\n  db:\r\n');
  await expect(readExportedProject(at('store.tar'), files)).resolves.toMatchObject({ files });
  fs.appendFileSync(at('project/compose.yaml'), '  cache:\r\n');
  await expect(readExportedProject(at('store.tar'), files)).rejects.toThrow('not exported from the current content');
});

function write(files: { readonly [path: string]: string }): void {
  for (const [path, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(at('project', path)), { recursive: true });
    fs.writeFileSync(at('project', path), text);
  }
}

/** Exports a project with every kind of source, and moves it to another folder. Resolves to the error of using it there. */
async function useAfter(change: () => void): Promise<string | undefined> {
  write({
    'compose.yaml': `
      include: [more/cache.yaml]
      services:
        db:
          extends: { file: base.yaml, service: base }
          env_file: [{ path: db.env }]
          environment: [PASSED, 'MODE=\${MODE:-safe}', 'LEVEL=$LEVEL', 'OWN=$$LITERAL', 'DIR=$PWD']`,
    'more/cache.yaml': 'services: { cache: { env_file: cache.env } }',
    Dockerfile:
      'FROM base\nCOPY --chown=1 src ./server.* /app/\nCOPY --from=other client.mjs /\nRUN --mount=source=lock x',
    '.dockerignore': '**/*.log',
    '.env': 'LEVEL=1',
    ...Object.fromEntries(
      'base.yaml db.env more/cache.env src/a.c server.c lock client.mjs rw.conf data/log'
        .split(' ')
        .map((name) => [name, '# 1\n']),
    ),
    'rw.db': '\0',
  });
  vi.stubEnv('PASSED', '1');
  const writable = ['rw.conf', 'rw.db', 'data'].map((name) => ({ ...bind(at('project', name)), isReadOnly: false }));
  await exportProject(at('store.tar'), [bind(at('project/conf')), ...writable], { build: { context: at('project') } });
  change();
  fs.renameSync(at('project'), at('checkout'));
  const project = await readExportedProject(at('store.tar'), [at('checkout/compose.yaml')]);
  const archives = await exportedImages(at('store.tar'), ignore);
  return await archives.describe({ project }).then(() => undefined, String);
}

it.each(
  'base.yaml db.env more/cache.yaml more/cache.env conf/db.conf conf/new.conf rw.conf Dockerfile src/a.c src/new/b.c server.c lock'.split(
    ' ',
  ),
)('an export is refused after %s was written', async (name) => {
  expect(await useAfter(() => write({ [name]: '# 2\n' }))).toContain(`checkout/${name}. Run harness export again`);
});

it.each([
  ['PASSED', () => vi.stubEnv('PASSED', '2')],
  ['MODE', () => vi.stubEnv('MODE', 'unsafe')],
  ['LEVEL', () => write({ '.env': 'LEVEL=2' })],
])('an export is refused after the variable %s has changed', async (name, change) => {
  expect(await useAfter(change)).toContain(`the current content of the variable ${name}.`);
});

it('absent files, unset variables, data, line ends and files outside the image are no differences', async () => {
  const error = await useAfter(() => {
    for (const name of ['db.env', 'conf', 'server.c']) fs.rmSync(at('project', name), { recursive: true });
    write({ '.env': 'OTHER=2', 'data/log': '2', 'data/new': '2', 'rw.db': '\0\0', 'src/a.c': '# 1\r\n' });
    write({ 'client.mjs': '2', 'src/debug.log': '2', 'src/node_modules/a': '2' });
    vi.stubEnv('PASSED', undefined);
    for (const name of ['LITERAL', 'PWD']) vi.stubEnv(name, '2');
  });
  expect(error).toBeUndefined();
});

it('in a writable folder, a file that Git tracks is a source', async () => {
  write({ 'data/init.sql': '1' });
  for (const words of [['init'], ['add', 'data']]) execFileSync('git', words, { cwd: at('project'), stdio: 'ignore' });
  expect(await useAfter(() => write({ 'data/log': '2', 'data/init.sql': '2' }))).toContain('data/init.sql.');
});

it('an export without a record of its sources still opens', async () => {
  const project = await exportProject(at('store.tar'));
  await extract({ cwd: at('image'), file: at('store.tar') });
  const manifest = { ...(await readManifest(at('store.tar'))), sources: undefined };
  fs.writeFileSync(at('image/harness.json'), JSON.stringify(manifest));
  await create({ cwd: at('image'), file: at('store.tar') }, ['harness.json', 'blobs']);
  expect(await unpack(at('store.tar'), project)).toHaveLength(2);
});

it('an image that the export lacks is named', async () => {
  await exportProject(at('store.tar'));
  const archives = await exportedImages(at('store.tar'), ignore);
  await expect(archives.describe({ image: 'other:2', build: undefined, packages: [] })).rejects.toThrow(
    'has no image for other:2, but only for the service db-1, the service db-2',
  );
});

it.each<[string, (bytes: Buffer) => Buffer]>([
  ['damaged', (bytes) => bytes.fill('x', bytes.indexOf('the program'), bytes.indexOf('the program') + 1)],
  ['incomplete', (bytes) => bytes.subarray(0, bytes.indexOf('the program'))],
])('an image that is %s does not reach the cache', async (word, spoil) => {
  const project = await exportProject(at('store.tar'));
  fs.writeFileSync(at('store.tar'), spoil(fs.readFileSync(at('store.tar'))));
  await expect(unpack(at('store.tar'), project)).rejects.toThrow(`is ${word}, so copy it again`);
  expect(fs.readdirSync(at('harness/images'))).toEqual([]);
});

it('a file that is no export is refused with the cause', async () => {
  await create({ cwd: at('image'), file: at('other.tar') }, ['server']);
  fs.writeFileSync(at('text'), 'text\n'.repeat(1000));
  await expect(readManifest(at('other.tar'))).rejects.toThrow('it lacks harness.json');
  await expect(readManifest(at('text'))).rejects.toThrow('it is not a tar archive');
  await expect(readManifest(at('none'))).rejects.toThrow('there is no such file');
});

it.each([
  [`"digest": "${image.digest}"`, '"digest": "../../outside"'],
  ['"name": "conf"', '"name": "../../outside"'],
  ['"name": "db-1"', '"name": "../outside"'],
  ['"target": "/mounted"', '"target": "/../../outside"'],
])('a manifest whose %s is replaced by a path to another folder is refused', async (text, replacement) => {
  await exportProject(at('store.tar'), [bind(at('project/conf'))]);
  await extract({ cwd: at('image'), file: at('store.tar') }, ['harness.json']);
  const manifest = fs.readFileSync(at('image/harness.json'), 'utf8');
  fs.writeFileSync(at('image/harness.json'), manifest.replace(text, replacement));
  await create({ cwd: at('image'), file: at('store.tar') }, ['harness.json']);
  await expect(readManifest(at('store.tar'))).rejects.toThrow('harness.json is invalid at');
});
