/** Usage errors exit with 254 and print a message that includes the fix. */
import { afterAll, describe, expect, it, vi } from 'vitest';
import { catalogue, maelstromWorkloads } from '../../src/catalogue/built-in.ts';
import { reporters } from '../../src/frontend/run-reports.ts';
import { stores } from '../../systems/stores/index.ts';
import { workloads } from '../../workloads/index.ts';
import { TempProject, hangLimit, program } from './temp-project.ts';
import { execa } from 'execa';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());

const harness = (...words: readonly string[]) => project.inProcess(...words);

const explore = (words: string): readonly string[] => ['explore', '--system', 'raft', ...words.split(' ')];
const test = (words: string): readonly string[] => ['test', '--env', 'sim', ...words.split(' ')];

const builtIn = Object.keys(catalogue.systems);
const allSystems = [...builtIn, ...Object.keys(stores)];
const unknownSystem = (known: readonly string[]): string =>
  `Unknown system "rfat". Did you mean raft? Known: ${known.toSorted().join(', ')}.`;

describe('bad arguments', () => {
  const cases: readonly (readonly [readonly string[], string])[] = [
    [
      [],
      'Choose a command: test, explore, sweep, matrix, bugs, maelstrom, check, replay, shrink, keep, logs, runs, serve, merge, list, init, doctor, images, export, clean, completion. See harness --help.',
    ],
    [
      ['tets'],
      'Unknown command "tets". Did you mean test? Known: bugs, check, clean, completion, doctor, explore, export, images, init, keep, list, logs, maelstrom, matrix, merge, replay, runs, serve, shrink, sweep, test.',
    ],
    [
      ['chek', 'history.jsonl'],
      'Unknown command "chek". Did you mean check? Known: bugs, check, clean, completion, doctor, explore, export, images, init, keep, list, logs, maelstrom, matrix, merge, replay, runs, serve, shrink, sweep, test.',
    ],
    [
      ['list', 'rfat'],
      `Unknown name "rfat". Did you mean raft? Known: ${[...Object.values(catalogue), maelstromWorkloads, reporters, stores].flatMap(Object.keys).toSorted().join(', ')}.`,
    ],
    [['list', 'rfat', '--claims'], unknownSystem(builtIn)],
    [
      ['list', 'raft', '--claims', '--measured'],
      '--measured always measures all systems. Remove either raft or --measured.',
    ],
    [['check', 'a', 'b'], 'Unexpected argument "b". See harness check --help.'],
    [['test', '--system'], '--system needs a value. See harness test --help-all.'],
    [
      ['test', '--env', 'sim'],
      `Choose a system to test: --system ${allSystems.join(' | ')}. For a node program, use --bin FILE.`,
    ],
    [test('--system rfat'), unknownSystem(allSystems)],
    [
      test('--system raft --nemesis partitoin'),
      'Unknown nemesis "partitoin". Did you mean partition? Known: admin, all, clock, disk, kill, membership, none, packets, partition, pause, power, stop, upgrade.',
    ],
    [
      test('--system raft --nemesis partition:rign'),
      'Unknown variant of partition "rign". Did you mean ring? Known: bridge, halves, jepsen, minority-third, one, one-way, primary, ring. To target a node or a group, use partition:n1 or partition:group=NAME.',
    ],
    [
      test('--system raft --bug stale-raed'),
      'Unknown bug of raft "stale-raed". Did you mean stale-read? Known: apply-retry-twice, commit-without-new-config, ' +
        'drop-session-token, forget-vote, lease-ignores-drift, no-fsync, no-leader-noop, old-term-commit, read-before-log, repeat-transaction, snapshot-loses-session, ' +
        'stale-read, truncate-committed, vote-for-shorter-log, wall-clock-lease.',
    ],
    [
      test('--system raft --workload registre'),
      `Unknown workload "registre". Did you mean register? Known: ${Object.keys(workloads).toSorted().join(', ')}.`,
    ],
    [
      ['test', '--system', 'raft', '--env', 'smi'],
      'Unknown environment "smi". Did you mean sim? Known: attached, docker, kubernetes, local, sim.',
    ],
    [
      ['test', '--system', 'raft', '--env', 'local', '--node-memory', '1g'],
      '--node-memory and --node-cpus need --env docker. Remove them to use --env local.',
    ],
    [
      ['test', '--system', 'raft', '--node-memory', '1x'],
      '--node-memory must be at least 64m, for example 256m or 2g; got "1x".',
    ],
    [
      ['images', '--base', ''],
      '--base must be an image name, for example node:26-bookworm-slim. Omit it to use the best available image.',
    ],
    [
      ['test', '--system', 'raft', '--node-cpus', '0'],
      '--node-cpus must be a number from 0.01 to 1000, for example 0.5; got 0.',
    ],
    [test('--system raft --rate fast'), '--rate must be a number; got "fast".'],
    [test('--system raft --time-limit -5'), '--time-limit must be a number from 0.1 to 86400; got -5.'],
    [
      test('--system raft --time-limit 5x'),
      '--time-limit must be a number of seconds, or a duration such as 250ms, 30s or 5m; got "5x".',
    ],
    [
      test('--system raft --time-limit 48h'),
      '--time-limit must be from 0.1 to 86400 seconds, for example 30s; got "48h".',
    ],
    [
      test('--system raft --nemesis kill --nemesis-interval 1m --time-limit 30s'),
      'With --nemesis-interval 60 and --time-limit 30, few or no faults would be injected. Shorten the interval or raise the time limit.',
    ],
    [
      test('--system raft --attempt-timeout 1m --operation-timeout 500ms'),
      '--attempt-timeout 60 must not be longer than --operation-timeout 0.5, or clients never try a second node. Lower --attempt-timeout.',
    ],
    [
      ['bugs', '--campaign-seconds', '250ms'],
      '--campaign-seconds must be a whole number from 1 to 1000000; got 250ms.',
    ],
    [test('--system raft --node-count 0'), '--node-count must be a whole number from 1 to 99; got 0.'],
    [test('--system raft --seed 1.5'), '--seed must be a whole number from 0 to 9007199254740991; got 1.5.'],
    [test('--system raft --seeds 0'), '--seeds must be a whole number from 1 to 1000000; got 0.'],
    [test('--system raft --rate 1 --rate 2'), '--rate was given twice. Keep one.'],
    [
      test('--system raft --node-count 1 --nemesis partition'),
      'The nemesis partition needs at least 2 nodes, but the cluster has 1.',
    ],
    [
      test('--system raft --node-count 3 --nemesis partition:minority-third'),
      'The nemesis partition:minority-third needs at least 4 nodes, but the cluster has 3.',
    ],
    [
      test('--system raft --nemesis all:kill'),
      '--nemesis all has no variants. Name a nemesis, for example partition:ring.',
    ],
    [
      ['test', '--env', 'local', '--system', 'raft', '--nemesis', 'clock'],
      'Built-in systems have no clock faults on local processes. For those, use --env docker or --env sim.',
    ],
    [
      test('--system raft --nemesis none,kill'),
      'The nemesis none injects no faults, so it cannot be combined with others.',
    ],
    [
      test('--system raft --set keyz=3'),
      'Unknown option "keyz". Did you mean keys? Known: cas, delete, electionMax, electionMin, heartbeat, hot-key-fraction, keys, large-value-bytes, ' +
        'maxDrift, maxEntriesPerAppend, maxInFlight, maxSessions, operations-per-key, read, reads, retry, scan, snapshotChunk, snapshotEvery, value-bytes, write.',
    ],
    [
      test('--system raft --set value-bytes=6000'),
      'Only the values of a store can be padded. Remove value-bytes from --set.',
    ],
    [
      test('--system raft --set keys=many'),
      '--set keys must be a whole number from 1 to 1000; got "many". Meaning: Number of keys in use at a time.',
    ],
    [
      test('--system raft --set write=0 --set read=0 --set cas=0'),
      'The weights of read, write and cas are all 0, so there is nothing to run. Set at least one above 0.',
    ],
    [
      test('--system raft --network storm=1'),
      'Unknown network setting "storm". Did you mean slow? Known: client, delay, duplicate, exponential, hold, hold-max, late-duplicate, late-duplicate-max, late-init, late-request, late-request-max, loss, repair-loss, replay, replay-max-age, slow, slow-max, stale, stale-max.',
    ],
    [
      ['test', '--system', 'raft', '--env', 'local', '--network', 'loss=0.1'],
      '--network works only in simulation and for node programs. Add --env sim, or remove the flag.',
    ],
    [explore('--env smi'), 'Unknown environment "smi". Did you mean sim? Known: sim.'],
    [explore('--seeds 0'), '--seeds must be a whole number from 1 to 1000000000000; got 0.'],
    [explore('--check-determinism -1'), '--check-determinism must be a whole number from 0 to 1000000; got -1.'],
    [
      explore('--seed 9007199254740991 --seeds 2'),
      '--seed 9007199254740991 is too large for 2 seeds. Use a smaller one.',
    ],
    [['bugs', '--system', 'rfat'], unknownSystem(builtIn)],
    [['bugs', '--campaigns', 'x'], '--campaigns must be a number; got "x".'],
    [
      ['check', 'nowhere'],
      'There is no run at nowhere. Pass a run folder or a history file, or run harness test first.',
    ],
    [
      ['check', '--store', 'none'],
      'There is no run at none/latest. Pass a run folder or a history file, or run harness test first.',
    ],
  ];
  it.each(cases)('%j', async (words, message) => {
    const { code, out, err } = await harness(...words);
    expect({ code, out, err }).toEqual({ code: 254, out: '', err: message });
  });

  it('suggests the closest match for an unknown flag', async () => {
    const { code, err } = await harness(...test('--system raft --node-cuont 3'));
    expect(err).toMatch(
      /^Unknown flag of harness test "--node-cuont"\. Did you mean --node-count\? Known: --agent-image, --allow-data-loss, /,
    );
    expect(code).toBe(254);
  });

  it('reports an unknown flag in English regardless of the locale', async () => {
    vi.stubEnv('LC_ALL', 'de_DE.UTF-8');
    const { code, err } = await harness('list', '--al');
    vi.unstubAllEnvs();
    expect(err).toMatch(/^Unknown flag of harness list "--al"\./);
    expect(code).toBe(254);
  });

  it('points to harness test when explore is asked for real nodes', async () => {
    const { code, err } = await harness(...explore('--env docker'));
    expect(err).toMatch(
      /^This command runs only in simulation\. Remove --env, or test real nodes with: .* test --env docker$/,
    );
    expect(code).toBe(254);
  });

  it('rejects an extra argument', async () => {
    const { code, err } = await harness(...test('--system raft now'));
    expect(err).toBe('Unexpected argument "now". See harness test --help.');
    expect(code).toBe(254);
  });
});

describe('an error with --json', () => {
  const cases: readonly (readonly [kind: string, words: string])[] = [
    ['usage', 'test --env sim --system rfat'],
    ['usage', 'test --nonsense'],
    ['unsupported', 'test --env local --system raft --nemesis clock'],
    ['unsupported', 'test --env sim --system quorum --nemesis membership'],
    ['unsupported', 'test --env sim --system raft --nemesis packets:rate'],
    ['usage', 'test --env sim --system raft --time-limit 1 --store /dev/null/store'],
  ];
  it.each(cases)('is JSON with the kind %s: %s', async (kind, words) => {
    const { code, out, err } = await harness(...words.split(' '), '--json');
    expect(JSON.parse(out)).toEqual({ error: { kind, message: err.split('\n').at(-1) } });
    expect(code).toBe(254);
  });
});

describe('a system with contradictory options', () => {
  it('is rejected before anything starts', async () => {
    const { code, out, err } = await harness(...test('--system raft --set electionMin=900 --set electionMax=600'));
    expect(out).toBe('');
    expect(err).toMatch(/election/);
    expect(err).not.toMatch(/\n/);
    expect(code).toBe(254);
  });
});

describe('a results folder that cannot be created', () => {
  it('is rejected, even under /proc, where the parent folder exists', async () => {
    const words = [program, 'test', '--env', 'sim', '--system', 'raft', '--seed', '1', '--store', '/proc/store'];
    // SIGKILL, in case the process hangs and handles no signals.
    const { exitCode, stderr } = await execa(process.execPath, words, {
      cwd: project.folder,
      reject: false,
      timeout: hangLimit,
      killSignal: 'SIGKILL',
    });
    expect(stderr).toMatch(/Cannot store runs in \/proc\/store: .*Choose another folder with --store\.$/);
    expect(exitCode).toBe(254);
  });
});

describe('a closed output pipe', () => {
  it('affects neither the run nor its exit code', async () => {
    const pipe = `"${process.execPath}" "${program}" test --env sim --system raft --node-count 3 --time-limit 3 --rate 20 --seed 1 | head -n 1; echo "\${PIPESTATUS[0]}"`;
    const { stdout, stderr } = await execa('bash', ['-c', pipe], { cwd: project.folder });
    expect(stdout.split('\n').at(-1)).toBe('0');
    expect(stderr).toBe('');
  });
});

describe('help', () => {
  it('has examples and exits 0, and bin/harness propagates exit codes', async () => {
    expect(await project.harness('test', '--system', 'rfat')).toEqual({
      code: 254,
      err: unknownSystem(allSystems),
      out: '',
    });
    const { code, out } = await project.harness('test', '--help');
    expect(out).toContain('harness test --system raft --nemesis partition\n');
    expect(out).toContain('--nemesis-interval');
    expect(out.replaceAll(/\s+/g, ' ')).toContain(`a configured name, or ${allSystems.join(', ')}`);
    expect(code).toBe(0);
  });

  it.each([
    ['help test', 'test --help'],
    ['test -h', 'test --help'],
    ['help', '--help'],
    ['-h', '--help'],
  ])('harness %s is the same as harness %s', async (short, long) => {
    const result = await harness(...short.split(' '));
    expect(result).toEqual(await harness(...long.split(' ')));
    expect([result.code, result.out]).toEqual([0, expect.stringContaining('-v, --version')]);
  });

  it('prints the version for -v', async () => {
    const { code, out } = await harness('-v');
    expect([code, out]).toEqual([0, expect.stringMatching(/^\d+\.\d+\.\d+(?: \([\da-f]{8,}(?:-dirty)?\))?$/)]);
  });

  it('lists only the named item', async () => {
    const { out } = await harness('list', 'kill');
    expect(out).toMatch(/^kill \(nemesis\)\n( .*\n)+\nVariants \(--nemesis\):\n( {2}kill:\w+ .*\n?( {3}.*\n?)*)+$/);
    expect(JSON.parse((await harness('list', 'raft', '--json')).out)).toMatchObject({
      systems: [{ name: 'raft' }],
      workloads: [],
      nemeses: [],
      reports: [],
    });
    const claims = await harness('list', 'quorum', '--claims');
    expect(claims.out).toContain('quorum');
    expect(claims.out).not.toContain('raft');
  });

  it('lists everything, as text or as JSON', async () => {
    const text = await harness('list');
    for (const word of ['raft', 'etcd', 'register', 'partition', 'html']) expect(text.out).toContain(word);
    const { systems } = JSON.parse((await harness('list', '--json')).out) as {
      readonly systems: readonly { readonly name: string; readonly claims: readonly string[] }[];
    };
    expect(systems).toMatchObject([
      ...builtIn.map((name) => ({ name, kind: 'protocol' })),
      ...Object.keys(stores).map((name) => ({ name, kind: 'store' })),
    ]);
    expect(systems.find(({ name }) => name === 'raft')?.claims).toEqual(['linearizable', 'strict-serializable']);
  });
});
