/**
 * `npm run bench:published`: installs the versions that have the bugs of bugs.ts, runs each bug's command, and prints a
 * Markdown row with the CPU time until the failure. The control then runs with the failing seed. The exit code is 1 if a
 * control does not pass. Needs Debian 12, root, Python and micromamba.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { readSymptoms } from '../../src/campaigns/known-failures/keep.ts';
import { ignoreErrors } from '../../src/core/errors.ts';
import { describeSymptom } from '../../src/report/failure-id.ts';
import { runFolders } from '../../src/run/results/run-folders.ts';
import { peekPlan } from '../../src/run/results/stored-plan.ts';
import { root } from '../search/programs.ts';
import { type PublishedBug, type Server, publishedBugs } from './bugs.ts';

const { values: flags } = parseArgs({
  options: {
    /** Comma-separated names of bugs, or prefixes such as `etcd`. */
    bug: { type: 'string', default: '' },
    /** Comma-separated first seeds. Each bug gets one command from each. */
    seed: { type: 'string', default: '1' },
    /** The CPU budget of a command, including its servers. */
    seconds: { type: 'string', default: '600' },
    /** Where the packages of conda-forge are installed. */
    cache: { type: 'string', default: join(homedir(), '.cache/harness-published') },
  },
});

/** Installs the server unless that has been done, and returns a PATH on which it comes first. */
async function install(server: Server): Promise<string> {
  const path = process.env['PATH'] ?? '';
  if ('debian' in server) {
    await execa(join(root, '.ci/install-packages'), server.debian, { stderr: 'inherit' });
    return path;
  }
  if ('npm' in server) {
    const folder = join(root, 'examples/sweep/embedded');
    await execa('npm', ['install', '--no-save', '--prefix', folder, server.npm], { stderr: 'inherit' });
    return path;
  }
  const prefix = join(flags.cache, server.conda.replaceAll(/[= ]/g, '-'));
  const options = ['--quiet', '--yes', '--override-channels', '--channel', 'conda-forge', '--prefix', prefix];
  if (!existsSync(join(prefix, 'bin')))
    await execa('micromamba', ['create', ...options, ...server.conda.split(' ')], { stderr: 'inherit' });
  return join(prefix, 'bin') + delimiter + path;
}

const splitWords = (command: string): readonly string[] =>
  Array.from(command.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word);

/** Runs harness until it ends or has used the budget. Races between real processes need more than one CPU. */
async function runHarness(server: Server, command: string, seed: number, seeds: number) {
  const PATH = await install(server);
  const store = mkdtempSync(join(tmpdir(), 'harness-published-'));
  try {
    const search = command.startsWith('explore') ? ['--no-shrink', '--jobs', '1', '--seeds', String(seeds)] : [];
    const args = [...splitWords(command), ...search, '--seed', String(seed), '--store', store];
    const { stdio, stderr } = await execa(
      'python3',
      ['bench/cpu-budget.py', '--all-cpus', flags.seconds, 'bin/harness', ...args],
      {
        cwd: root,
        env: { PATH },
        stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      },
    );
    const [cpuSeconds, exitCode] = stdio[3].split(' ').map(Number);
    if (Number(exitCode) > 2) throw new Error(`harness ${command} could not run:\n${stderr}`);
    const runs = exitCode === 1 ? runFolders(store).map(({ name }) => join(store, name)) : [];
    const failures = runs.flatMap((run) =>
      (ignoreErrors(() => readSymptoms(run).symptoms) ?? []).map((symptom) => ({
        symptom,
        seed: peekPlan(run)?.seed ?? seed,
      })),
    );
    return { cpuSeconds, exitCode, failures };
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}

const nameServer = (server: Server): string =>
  'debian' in server ? `Debian's ${server.debian[0]}` : 'npm' in server ? server.npm : server.conda;

async function runControl({ server, command, control }: PublishedBug, seed: number): Promise<string> {
  if (control === undefined) return 'none';
  const { exitCode } = await runHarness(control.server ?? server, control.command ?? command, seed, 1);
  if (exitCode !== 0) process.exitCode = 1;
  const added = control.command?.split(' ').filter((word) => !command.split(' ').includes(word)) ?? [];
  const name = control.server === undefined ? `\`${added.join(' ')}\`` : nameServer(control.server);
  return `${name} ${['passes', 'FAILS', 'is inconclusive'][exitCode ?? 2]}`;
}

async function measure(bug: PublishedBug, first: number): Promise<readonly string[]> {
  const { cpuSeconds = 0, failures } = await runHarness(bug.server, bug.command, first, 100_000);
  const found = failures.find(({ symptom }) =>
    Object.entries(bug.symptom).every(([field, value]) => Reflect.get(symptom, field) === value),
  );
  // With --keep-going, a search uses its whole budget, so the time is only an upper bound.
  const bound = found === undefined ? 'missed in ' : bug.command.includes('--keep-going') ? 'within ' : '';
  const other = failures[0] === undefined ? '' : `, but found ${describeSymptom(failures[0].symptom)}`;
  return [
    `[${bug.name}](${bug.source})`,
    nameServer(bug.server),
    `\`${bug.command} --seed ${first}\``,
    `${bound}${cpuSeconds.toFixed(0)} s${found === undefined ? other : ''}`,
    found === undefined ? 'not run' : await runControl(bug, found.seed),
  ];
}

const printRow = (cells: readonly string[]): void => void process.stdout.write(`| ${cells.join(' | ')} |\n`);

const selected = publishedBugs.filter(({ name }) => flags.bug.split(',').some((one) => name.startsWith(one)));
if (selected.length === 0) throw new Error('No bug matches --bug. See bench/published/bugs.ts.');
// Compile the supervisor first, so that no command pays for that.
await execa(join(root, 'bin/harness'), ['doctor', '--env', 'sim']);
printRow(['bug', 'version', 'command', 'CPU time until found', 'control']);
printRow(['---', '---', '---', '--:', '---']);
for (const seed of flags.seed.split(',')) for (const bug of selected) printRow(await measure(bug, Number(seed)));
