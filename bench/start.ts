/** Measures the CPU time of short commands, as a multiple of the time that Node takes for an empty program. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const rounds = 15;

const programs = {
  node: ['node', '-e', '0'],
  'harness check': ['bin/harness', 'check', 'tests/fixtures/histories/stale-read.jsonl'],
  'harness --help': ['bin/harness', '--help'],
  'knossos-ts check': [
    'knossos-ts/bin/knossos-ts',
    'check',
    'tests/fixtures/histories/stale-read.jsonl',
    '--model',
    'register',
  ],
};

/**
 * Returns one line per command, with the command's median CPU time. The commands are interleaved, so that other load on
 * the machine affects them equally.
 */
export function startLines(): readonly string[] {
  const times = Object.entries(programs).map(([name, args]) => ({ name, args, seconds: [] as number[] }));
  for (let round = 0; round < rounds; round++)
    for (const { args, seconds } of times) seconds.push(measureCpuSeconds(args));
  const [{ median: node }, ...commands] = times.map(({ name, seconds }) => ({
    name,
    median: medianOfRounds(seconds),
  })) as [{ median: number }, ...{ name: string; median: number }[]];
  return commands.map(
    ({ name, median }) =>
      `start      ${name}: ${median.toFixed(2)} s of CPU time, ${(median / node).toFixed(1)} times node -e 0`,
  );
}

/** Runs a command and returns its CPU time. Uses Bash because Node does not report a child's resource usage. */
function measureCpuSeconds(args: readonly string[]): number {
  const script = 'TIMEFORMAT="%U %S"; { time "$@" >/dev/null 2>&1; } 2>&1; true';
  const cwd = fileURLToPath(new URL('../../', import.meta.url));
  // Skip the check for a stale build, as an installed package does.
  const env = { ...process.env, HARNESS_BUILT: cwd };
  const [user = 0, system = 0] = execFileSync('bash', ['-c', script, 'bash', ...args], { cwd, env, encoding: 'utf8' })
    .split(' ')
    .map(Number);
  return user + system;
}

const medianOfRounds = (seconds: readonly number[]): number =>
  seconds.toSorted((one, other) => one - other)[rounds >> 1] ?? 0;
