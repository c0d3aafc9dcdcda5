/** The environment variables of a supervised program, chosen so that a seed repeats from another shell and folder. */
import { isAbsolute } from 'node:path';
import type { ProgramLaunch } from './program-process.ts';

/** The variables that tell a runtime or a version manager where its files are. */
const inherited = new RegExp(
  `^(?:${[
    'HOME|LD_LIBRARY_PATH|NIX_LD(?:_LIBRARY_PATH)?',
    'GEM_(?:HOME|PATH)|RUBY(?:LIB|OPT)|BUNDLE_(?:GEMFILE|PATH)|RBENV_(?:ROOT|VERSION)',
    'PYTHON(?:HOME|PATH|UNBUFFERED|USERBASE)|VIRTUAL_ENV|CONDA_PREFIX|PYENV_(?:ROOT|VERSION)',
    'NODE_PATH|VOLTA_HOME|DENO_DIR|PERL5LIB|LUA_C?PATH|ERL_LIBS|DOTNET_ROOT',
    'JAVA_(?:HOME|OPTS)|CLASSPATH|RUST_(?:BACKTRACE|LOG)|(?:CARGO|RUSTUP)_HOME|GO(?:PATH|ROOT)',
    '(?:ASDF|MISE)_(?:DATA_DIR|[A-Z]+_VERSION)',
  ].join('|')})$`,
);

const fixed = {
  LANG: 'C.UTF-8',
  TZ: 'UTC',
  // Otherwise the first run would compile modules, and later runs would load them.
  PYTHONDONTWRITEBYTECODE: '1',
};

const pathUnitBytes = 2048;
const totalUnitBytes = 8192;

/**
 * Returns the variables as `NAME=value`. They are padded to a fixed size together with the arguments, because the size
 * determines the addresses on the stack, which some runtimes mix into their random seeds.
 */
export function supervisedEnvironment(
  { path, args, variables: added }: ProgramLaunch,
  own: NodeJS.ProcessEnv,
): readonly string[] {
  const variables = Object.entries({
    ...Object.fromEntries(Object.entries(own).filter(([name]) => inherited.test(name))),
    ...fixed,
    PATH: padSearchPath(own['PATH'] ?? '/usr/bin:/bin'),
    ...added,
  })
    .map(([name, value]) => `${name}=${value}`)
    .toSorted();
  // Each string also takes a terminator and a pointer.
  const size = [path, ...args, ...variables].reduce((sum, text) => sum + Buffer.byteLength(text) + 9, 0);
  return [...variables, `HARNESS_PADDING=${'.'.repeat(totalUnitBytes - (size % totalUnitBytes))}`];
}

/**
 * PATH often differs between shells, and runtimes copy it to the heap. A last folder that does not exist gives it a fixed
 * length. Relative folders are dropped, because the program has another working directory.
 */
function padSearchPath(path: string): string {
  const kept = [...path.split(':').filter((folder) => isAbsolute(folder)), '/nonexistent'].join(':');
  return kept + '/'.repeat(pathUnitBytes - (Buffer.byteLength(kept) % pathUnitBytes));
}
