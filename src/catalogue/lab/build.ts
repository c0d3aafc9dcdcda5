/** Compiles a solution with the student's own Go installation. */
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { execa } from 'execa';
import { UsageError } from '../../core/errors.ts';
import { quoteLine } from '../../environments/crash-excerpt.ts';
import { cacheFolders, isOwnFolder } from '../../environments/os/cache-folders.ts';
import { temporaryPath } from '../../run/results/atomic-write.ts';
import { adapterPackage, createOverlay } from './overlay.ts';
import type { Solution } from './solution.ts';

/** Go 1.18 is the first version with both `-overlay` and `-buildvcs`. */
const minGoVersion = 18;
const buildTimeoutMs = 600_000;
const maxErrorLines = 20;
const maxCacheAgeMs = 7 * 24 * 3600 * 1000;

type Variables = { readonly [name: string]: string };

type Compiler = (solution: Solution, isService: boolean, extraFlags: readonly string[]) => Promise<Buffer>;

let compiler: Compiler = compileSolution;

/** Replaces this machine's Go, which the control container lacks. */
export function compileLabsWith(other: Compiler): void {
  compiler = other;
}

/**
 * Returns the path of the executable. It is named after its content, so that a build after an edit does not affect a
 * search that is still running.
 */
export async function buildSolution(
  solution: Solution,
  isService: boolean,
  extraFlags: readonly string[] = [],
): Promise<string> {
  const content = await compiler(solution, isService, extraFlags);
  const path = join(openCache(), createHash('sha256').update(content).digest('hex').slice(0, 16));
  const partial = temporaryPath(path);
  writeFileSync(partial, content, { mode: 0o755 });
  renameSync(partial, path);
  return path;
}

/** Returns the content of the executable. `target` has the variables that select another platform. */
export async function compileSolution(
  solution: Solution,
  isService: boolean,
  extraFlags: readonly string[],
  target: Variables = {},
): Promise<Buffer> {
  const moduleFlags = await checkToolchain(solution);
  const scratch = mkdtempSync(join(openCache(), 'build-'));
  try {
    const replacements = createOverlay(solution, isService).map(([path, text], index) => {
      writeFileSync(join(scratch, `${index}.go`), text);
      return [path, join(scratch, `${index}.go`)] as const;
    });
    const overlay = join(scratch, 'overlay.json');
    const output = join(scratch, 'node');
    writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replacements) }));
    const flags = [...moduleFlags, ...extraFlags, '-buildvcs=false', '-overlay', overlay, '-o', output];
    const sources = replacements.flatMap(([path]) => (dirname(path).endsWith(adapterPackage) ? path : []));
    const originals = new Map(replacements.map(([path, copy]) => [copy, path]));
    await runGo(solution, ['build', ...flags, ...sources], originals, target);
    return readFileSync(output);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/**
 * Throws if Go is older than go.mod asks for. The code might compile, but behave differently: Go 1.22 changed the scope of
 * loop variables. Returns the flags that keep Go from editing go.mod.
 */
async function checkToolchain(solution: Solution): Promise<readonly string[]> {
  const [version = '', module = ''] = (await runGo(solution, ['env', 'GOVERSION', 'GOMOD'])).split('\n');
  const hasModule = module.endsWith('go.mod');
  const declared = hasModule ? /^go 1\.(\d+)/m.exec(readFileSync(module, 'utf8'))?.[1] : undefined;
  const needed = Math.max(minGoVersion, Number(declared ?? 0));
  if (Number(/go1\.(\d+)/.exec(version)?.[1] ?? 0) < needed)
    throw new UsageError(
      `This solution needs Go 1.${needed} or newer, but the go on your PATH is ${version || 'older'}. Install a newer one from https://go.dev/dl/.`,
    );
  if (!hasModule && usesModules(solution))
    throw new UsageError(
      `The solution imports ${solution.importPrefix}labrpc, but ${solution.folder} has no go.mod. Restore the course's go.mod.`,
    );
  return hasModule && !existsSync(join(dirname(module), 'vendor')) ? ['-mod=readonly'] : [];
}

const usesModules = ({ importPrefix }: Solution): boolean => importPrefix !== '' && importPrefix !== '../';

/** `originals` maps the overlay's files to the paths that error messages should show. */
async function runGo(
  solution: Solution,
  args: readonly string[],
  originals?: ReadonlyMap<string, string>,
  target: Variables = {},
): Promise<string> {
  const { folder, importPrefix } = solution;
  // Relative imports work only outside the GOPATH.
  const goPath = importPrefix === '' ? dirname(folder) : join(folder, adapterPackage, 'unused');
  const mode = usesModules(solution) ? { GO111MODULE: 'on' } : { GO111MODULE: 'off', GOPATH: goPath };
  const env = { ...mode, ...target, CGO_ENABLED: '0', PWD: folder };
  const result = await execa('go', args, { cwd: folder, env, reject: false, timeout: buildTimeoutMs });
  if (!result.failed) return result.stdout;
  if (result.code === 'ENOENT')
    throw new UsageError('--lab needs Go, but there is no go on your PATH. Install it from https://go.dev/dl/.');
  const locate = (file: string): string =>
    relative('.', originals?.get(resolve(folder, file)) ?? resolve(folder, file));
  const lines = (result.stderr || (result.shortMessage ?? ''))
    .split('\n')
    .filter((line) => !line.startsWith('# '))
    .slice(0, maxErrorLines)
    .map((line) => `  ${quoteLine(line.replace(/^\S[^:]*\.go(?=:\d)/, locate))}`);
  const problem = lines.some((line) => line.includes(`${adapterPackage}/`))
    ? "The solution's interface differs from the one that the course's tests use"
    : 'Go could not build the solution';
  throw new UsageError([`${problem}:`, ...lines].join('\n'));
}

/** Returns the folder of the executables, after removing those that no recent command has built. */
function openCache(): string {
  const parent = cacheFolders().find((one) => isOwnFolder(one) && isOwnFolder(join(one, 'labs')));
  if (parent === undefined)
    throw new UsageError(
      `harness cannot keep an executable in ${cacheFolders().join(' or ')}. Set XDG_CACHE_HOME to a folder of your own.`,
    );
  const folder = join(parent, 'labs');
  for (const path of readdirSync(folder).map((name) => join(folder, name)))
    if (Date.now() - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity) > maxCacheAgeMs)
      rmSync(path, { recursive: true, force: true });
  return folder;
}
