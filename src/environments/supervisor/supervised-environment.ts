/**
 * The environment variables of a supervised program. They are chosen so that a seed produces the same run from any
 * shell and folder.
 */
import { isAbsolute } from 'node:path';
import { assertionVariables } from '../assertions/assertion-output.ts';
import { stackVariables } from '../os/stack-dump.ts';
import type { ProgramLaunch } from '../program-process.ts';

/** The variables that any executable may need to find its files. */
const generalVariables = 'HOME|LD_LIBRARY_PATH|NIX_LD(?:_LIBRARY_PATH)?|DOTNET_ROOT';
const versionManagerVariables = '(?:ASDF|MISE)_(?:DATA_DIR|[A-Z]+_VERSION)';

/**
 * The variables that tell a language runtime or its version manager where its files are, keyed by the name of the
 * runtime's program.
 */
export const runtimeVariables: ReadonlyMap<string, string> = new Map([
  ['ruby', 'GEM_(?:HOME|PATH)|RUBY(?:LIB|OPT)|BUNDLE_(?:GEMFILE|PATH)|RBENV_(?:ROOT|VERSION)'],
  ['python', 'PYTHON(?:HOME|PATH|UNBUFFERED|USERBASE)|VIRTUAL_ENV|CONDA_PREFIX|PYENV_(?:ROOT|VERSION)'],
  ['node', 'NODE_PATH|VOLTA_HOME'],
  ['deno', 'DENO_DIR'],
  ['perl', 'PERL5LIB'],
  ['lua', 'LUA_C?PATH'],
  ['erl', 'ERL_LIBS'],
  ['java', 'JAVA_(?:HOME|OPTS)|CLASSPATH'],
  ['cargo', 'RUST_(?:BACKTRACE|LOG)|(?:CARGO|RUSTUP)_HOME'],
  ['go', 'GO(?:PATH|ROOT)'],
]);

const fixed = {
  LANG: 'C.UTF-8',
  TZ: 'UTC',
  // Disable Python's bytecode cache. Otherwise the first run would compile modules, and later runs would load them.
  PYTHONDONTWRITEBYTECODE: '1',
};

/** The supervisor replaces the file of assertions in this folder (`ASSERTIONS_PATH` in base.h). */
const assertionFolder = '/dev/shm';

const pathUnitBytes = 2048;
const totalUnitBytes = 8192;

/**
 * Returns the variables as `NAME=value`. Padding is added so that the variables and the arguments together have a fixed
 * size. That size determines the addresses on the stack, which some runtimes mix into their random seeds.
 */
export function supervisedEnvironment(
  { path, args, variables: given, onAssertions, isInImage, runtimes = [...runtimeVariables.keys()] }: ProgramLaunch,
  own: NodeJS.ProcessEnv,
): readonly string[] {
  const added = { ...given, ...listAssertionVariables(onAssertions) };
  if (isInImage === true) return Object.entries(added).map(([name, value]) => `${name}=${value}`);
  const specific = runtimes.flatMap((name) => [runtimeVariables.get(name), versionManagerVariables]);
  const inherited = new RegExp(`^(?:${[generalVariables, ...specific].join('|')})$`);
  const variables = Object.entries({
    ...Object.fromEntries(Object.entries(own).filter(([name]) => inherited.test(name))),
    ...fixed,
    ...(runtimes.includes('python') && stackVariables),
    PATH: padSearchPath(own['PATH'] ?? '/usr/bin:/bin'),
    ...added,
  })
    .map(([name, value]) => `${name}=${value}`)
    .toSorted();
  // Each string also takes a terminator and a pointer.
  const size = [path, ...args, ...variables].reduce((sum, text) => sum + Buffer.byteLength(text) + 9, 0);
  return [...variables, `HARNESS_PADDING=${'.'.repeat(totalUnitBytes - (size % totalUnitBytes))}`];
}

/** The number and the sizes of its variables affect a program's run, even if it reads none of them. */
function listAssertionVariables(onAssertions: ProgramLaunch['onAssertions']): { readonly [name: string]: string } {
  if (onAssertions === undefined) return {};
  const variables = assertionVariables(assertionFolder);
  if (onAssertions !== null) return variables;
  return Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [name.replace('OUTPUT', 'UNUSED'), value]),
  );
}

/**
 * Pads PATH to a fixed length by appending a nonexistent folder. PATH often differs between shells, and runtimes copy
 * it to the heap, so its length would affect the run. Relative folders are dropped, because the program has a different
 * working directory.
 */
function padSearchPath(path: string): string {
  const kept = [...path.split(':').filter((folder) => isAbsolute(folder)), '/nonexistent'].join(':');
  return kept + '/'.repeat(pathUnitBytes - (Buffer.byteLength(kept) % pathUnitBytes));
}
