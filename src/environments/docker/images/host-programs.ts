/**
 * Collects this machine's programs and their libraries for an image that is built `FROM scratch` and so needs no
 * registry. The libraries are found with ldd, so this code works on any architecture and distribution. Files keep their
 * paths where possible, because search paths are compiled into the loader and the libraries.
 */
import { realpath, stat, readFile } from 'node:fs/promises';
import { delimiter, dirname, join, basename } from 'node:path';
import { execa } from 'execa';
import which from 'which';
import { pathExists } from '../../os/file-access.ts';
import type { ContextEntry } from './recipe.ts';

/** The folder in the build context that becomes the root of the image. */
const imageRoot = 'root';

export const inImage = (path: string): string => `${imageRoot}${path}`;

/**
 * Matches the folders that are mount points in a running container. A mount would hide any file that the image has
 * there. The build would not notice, because it runs without these mounts.
 */
const mountedFolder = /^\/(?:tmp|run|var\/run|data|dev)\//;

/**
 * Maps a host path to its path in the image. Files are moved out of folders that a mount would hide. They keep their
 * relative layout, so a relocatable installation, such as conda's, still finds its libraries.
 */
const visiblePath = (path: string): string => (mountedFolder.test(path) ? `/harness/host${path}` : path);

/** The output of `ldd` for one or several files. */
export interface Libraries {
  readonly found: readonly string[];
  readonly missing: readonly string[];
}

/** Folders that are often missing from the PATH of unprivileged users. */
const moreFolders = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/bin', '/bin'];

/** Returns the path of a program, or null if it is not installed. */
export function findProgram(name: string, path: string = process.env['PATH'] ?? ''): Promise<string | null> {
  const folders = [...path.split(delimiter), ...moreFolders].filter((folder) => folder.startsWith('/'));
  return which(name, { path: folders.join(delimiter), nothrow: true });
}

/**
 * Returns the build context entries for the files and for the libraries that they load. Throws if a library is missing.
 */
export async function withLibraries(files: readonly string[]): Promise<readonly ContextEntry[]> {
  const { found, missing } = await findLibraries(files);
  if (missing.length > 0) throw new Error(`ldd cannot find ${missing.join(', ')}, needed by ${files.join(', ')}`);
  return [...files, ...found].map(copyEntry);
}

/** Returns a build context entry that copies a file into the image, following symbolic links. */
const copyEntry = (path: string): ContextEntry => ({
  kind: 'copy',
  path: inImage(visiblePath(path)),
  from: path,
  executable: true,
});

async function findLibraries(files: readonly string[]): Promise<Libraries> {
  const program = await findProgram('ldd');
  if (program === null) throw new Error('ldd is not installed; it is needed to find the libraries of a program');
  const ldd = await execa(program, files, { reject: false, timeout: 10_000, env: { LC_ALL: 'C' } });
  if (ldd.exitCode === undefined) throw new Error(`ldd could not be run: ${ldd.shortMessage ?? 'no reason given'}`);
  return parseLdd(ldd.stdout);
}

/** Parses the output of ldd. The exit code of ldd cannot be used, because ldd also fails for static programs. */
export function parseLdd(output: string): Libraries {
  const found = new Set<string>();
  const missing = new Set<string>();
  for (const line of output.split('\n')) {
    const absent = /^\s+(\S+) => not found/.exec(line)?.[1];
    if (absent !== undefined) missing.add(absent);
    const path = /^\s+(?:\S+ => )?(\/\S+) \(0x[0-9a-f]+\)/.exec(line)?.[1];
    if (path !== undefined) found.add(path);
    // ldd lists musl's loader a second time as a library. The set removes the duplicate.
  }
  return { found: [...found], missing: [...missing] };
}

/** Finds the folder of the iptables extensions, which is usually next to the real path of libxtables. */
async function xtablesFolder(entries: readonly ContextEntry[]): Promise<string | null> {
  const library = entries.find(({ path }) => /\/libxtables\.so/.test(path));
  const beside = library?.kind === 'copy' ? [dirname(await realpath(library.from))] : [];
  for (const folder of [...beside, '/usr/lib64', '/usr/lib', '/lib'])
    if (await isFolder(join(folder, 'xtables'))) return join(folder, 'xtables');
  return null;
}

const isFolder = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );

/** The package's folder with the Dockerfiles and scripts. */
type DockerFolder = string;

/**
 * Returns the build context entries that copy this machine's Node.js and shell into the image. Node.js is linked at the
 * path that the harness expects. The shell is needed for cluster nodes that consist of several programs.
 */
export async function hostNode(
  faketime: string | null,
  program: string = process.execPath,
): Promise<readonly ContextEntry[]> {
  const node = await realpath(program);
  const shell = await realpath('/bin/sh');
  const target = '/usr/local/bin/node';
  return [
    ...(await withLibraries([node, shell])),
    ...(shell === '/bin/sh' ? [] : [link('/bin/sh', shell)]),
    ...(node === target ? [] : [link(target, node)]),
    ...(await externalBuiltins()),
    ...(faketime === null ? [] : await faketimeEntries(faketime)),
    { kind: 'folder', path: inImage('/data') },
    { kind: 'folder', path: inImage('/tmp') },
  ];
}

/**
 * Returns the build context entries that copy this machine's Node.js to /usr/local in a Debian image. A relocatable
 * installation, such as conda's, also needs the libraries in its own folder `lib`. The system's libraries are left out,
 * because they must match the image's loader.
 */
export async function nodeForDebian(program: string = process.execPath): Promise<readonly ContextEntry[]> {
  const node = await realpath(program);
  const own = join(node, '../../lib');
  const { found } = own === '/usr/lib' || own === '/lib' ? { found: [] } : await findLibraries([node]);
  const libraries = found.filter((library) => join(library, '..') === own);
  return [
    { ...copyEntry(node), path: inImage('/usr/local/bin/node') },
    ...libraries.map((library) => ({ ...copyEntry(library), path: inImage(`/usr/local/lib/${basename(library)}`) })),
  ];
}

async function faketimeEntries(library: string): Promise<readonly ContextEntry[]> {
  const own = { ...copyEntry(library), path: inImage('/harness/lib/libfaketimeMT.so.1') } as ContextEntry;
  return [...(await withLibraries([library])).filter(({ path }) => path !== copyEntry(library).path), own];
}

/**
 * Returns the build context entries for the parts of Node's standard library that some distributions ship as separate
 * files. Node does not start without these files.
 */
async function externalBuiltins(): Promise<readonly ContextEntry[]> {
  const variables = process.config.variables as unknown as { readonly [name: string]: unknown };
  const files = Object.entries(variables).flatMap(([name, value]) =>
    /^node_builtin_.*path$/.test(name) && typeof value === 'string' && value.startsWith('/') ? [value] : [],
  );
  return files.map(copyEntry);
}

/** The shell is included because it runs try-tools.sh during the build, and is useful for inspecting a sidecar. */
const tools = ['tc', 'ip', 'sh'] as const;
const tables = ['nft', 'legacy'].flatMap((kind) => ['', '-restore', '-save'].map((part) => `iptables-${kind}${part}`));
/** The program names used by old versions of iptables, and by distributions that ship only one variant. */
const plainTables = ['iptables', 'iptables-restore', 'iptables-save'];
/** The iptables extensions that the harness's rules use, and a few more that are useful for inspecting a sidecar. */
const extensions = [
  'xt_standard',
  'xt_tcp',
  'xt_udp',
  'xt_statistic',
  'xt_comment',
  'xt_multiport',
  'xt_hashlimit',
  'ipt_REJECT',
];

/** Returns the build context entries that copy this machine's tc, iptables and shell into the image. */
export async function hostTools(docker: DockerFolder): Promise<readonly ContextEntry[]> {
  const found = await findAll([...tools, ...tables]);
  const some = tables.some((name) => found.has(name)) ? new Map<string, string>() : await findAll(plainTables);
  const missing = [
    ...tools.filter((name) => !found.has(name)),
    ...(some.size === 0 && !tables.some((name) => found.has(name)) ? ['iptables'] : []),
  ];
  if (missing.length > 0)
    throw new Error(`this machine lacks ${missing.join(' and ')} (Debian: sudo apt-get install iptables iproute2)`);
  const files = new Set<string>();
  const links: ContextEntry[] = [];
  for (const [name, path] of [...found, ...some]) {
    const file = await realpath(path);
    files.add(file);
    // Keep each tool's name, because several tools are links to one program that dispatches on the name it was called
    // by.
    const target = `/usr/sbin/${name}`;
    if (file !== target) links.push(link(name === 'sh' ? '/bin/sh' : target, file));
  }
  const programs = await withLibraries([...files]);
  return [...programs, ...(await xtables(programs)), ...links, await script(docker, 'sidecar/try-tools.sh')];
}

async function findAll(names: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const name of names) {
    const path = await findProgram(name);
    if (path !== null) found.set(name, path);
  }
  return found;
}

async function xtables(programs: readonly ContextEntry[]): Promise<readonly ContextEntry[]> {
  const folder = await xtablesFolder(programs);
  if (folder === null) return [];
  const files = extensions.map((name) => join(folder, `lib${name}.so`));
  const there = await Promise.all(files.map(pathExists));
  const present = files.filter((_, index) => there[index]);
  return present.length === 0 ? [] : withLibraries(present);
}

/** Returns a build context entry that copies a script from the docker/ folder to /harness. */
export const script = async (docker: DockerFolder, name: string): Promise<ContextEntry> => ({
  kind: 'text',
  path: inImage(`/harness/${basename(name)}`),
  text: await readFile(join(docker, name), 'utf8'),
  executable: true,
});

/**
 * Returns a build context entry that creates a link at `path`. The link points to the image's copy of the host file
 * `file`.
 */
const link = (path: string, file: string): ContextEntry => ({
  kind: 'link',
  path: inImage(path),
  to: visiblePath(file),
});
