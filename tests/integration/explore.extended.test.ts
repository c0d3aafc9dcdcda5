/** End-to-end tests of `harness explore` and `harness bugs`. */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const explore = (...words: readonly string[]) =>
  project.harness('explore', '--system', 'raft', '--no-shrink', ...words.flatMap((word) => word.split(' ')));

interface Failure {
  readonly seed: number;
  readonly kind: string;
  readonly command: string;
  readonly trace: { readonly hash: string };
}

describe('harness explore', () => {
  it('exits 0 for correct Raft, and prints coverage statistics with --verbose', async () => {
    const { code, out } = await explore(
      '--nemesis partition,kill,pause --seeds 16 --seed 1 --check-determinism 4 --verbose',
    );
    expect(out).toContain('All 16 seeds passed.');
    expect(out).toMatch(/ {2}seeds {7}16 \(1 to 16\): \d+ valid/);
    expect(out).toContain('  run twice   4 seeds, to check determinism');
    for (const fault of ['kill:one', 'liveness:kill', 'partition:sideline', 'pause:one'])
      expect(out).toMatch(new RegExp(`${fault} \\d`));
    expect(out).toMatch(/ {2}inputs {6}\d\d \(input > role\) pairs seen; rarest: /);
    expect(out).toMatch(/ {2}not seen {4}\d+ pairs: .* > /);
    expect(out).toMatch(/ {2}speed {7}[\d.]+ seeds\/s, [\d,]+ events\/s, /);
    expect(code).toBe(0);
    // No seed failed, so no run is saved.
    expect(readdirSync(project.path('store')).toSorted()).toEqual(['index.html', 'records']);
  });

  it('stops at the first failing seed, saves its run, and reports a command that repeats it exactly', async () => {
    const { code, out } = await explore('--bug stale-read --nemesis partition --seeds 60 --seed 1 --store one --json');
    const report = JSON.parse(out) as {
      readonly failures: readonly Failure[];
      readonly last: number;
      readonly outcome: { readonly kind: string };
    };
    expect(code).toBe(1);
    expect(report.failures).toHaveLength(1);
    const [failure] = report.failures;
    expect(report.outcome.kind).toBe('violated');
    expect(report.last).toBe(failure?.seed);
    expect(readdirSync(project.path('one/raft-register-partition'))).toContain('latest');
    const command = failure?.command ?? '';
    expect(command).toMatch(
      /^\S*harness test --system raft --bug stale-read .*--fault-pattern churn,\S*changes=\d+.* --env sim --seed \d+$/,
    );
    const again = await project.harness(...command.split(' ').slice(1), '--store', 'two', '--json');
    expect(again.code).toBe(1);
    expect((JSON.parse(again.out) as Failure).trace).toEqual(failure?.trace);
    // Exploring only that seed gives the same run, because the options depend only on the seed.
    const alone = await explore(`--bug stale-read --nemesis partition --seeds 1 --seed ${failure?.seed} --json`);
    expect((JSON.parse(alone.out) as { readonly failures: readonly Failure[] }).failures[0]?.trace).toEqual(
      failure?.trace,
    );
  });

  it('checks weaker claims too: local reads are sequentially consistent', async () => {
    const { code, out } = await explore('--set reads=local --nemesis kill --seeds 6 --seed 1 --verbose');
    expect(out).toContain('All 6 seeds passed.');
    expect(out).toContain('conclusive  100.0% of the seeds\n');
    expect(code).toBe(0);
  });

  it('refuses an unwritable results folder before running any seed', async () => {
    for (const store of ['/dev/null', '/dev/full/x', '/dev/full']) {
      const { code, out, err } = await project.inProcess(
        ...`explore --system raft --bug no-fsync --seeds 6 --seed 77 --store ${store}`.split(' '),
      );
      expect(err).toMatch(/^Cannot write to \/dev\/.* is not a folder\. Choose another folder with --store\.$/);
      expect(out).toBe('');
      expect(code).toBe(254);
    }
  });

  it('does not vary the options that a bug needs', async () => {
    const words = '--bug snapshot-loses-session --nemesis kill --seeds 8 --seed 1 --keep-going --json --store needs';
    const { out } = await explore(words);
    const { failures } = JSON.parse(out) as { readonly failures: readonly Failure[] };
    expect(failures.length).toBeGreaterThan(0);
    // The command spells out the options that the bug sets.
    for (const { command } of failures) expect(command).toContain('--set snapshotEvery=20 ');
  });

  it('counts every failure with --keep-going, and has a command for each symptom', async () => {
    const words = '--bug stale-read --nemesis partition --seeds 12 --seed 1 --keep-going --store all';
    const { code, out, err } = await explore(words);
    const commands = out.match(/^ {2}(?:replay|repeat) {6}\S*harness (?:replay|explore) .*$/gm) ?? [];
    const similar = [...out.matchAll(/^ {2}similar +(\d+) more/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
    expect(similar).toBeGreaterThan(0);
    expect((err.match(/^Seed \d+ failed/gm) ?? []).length).toBeLessThanOrEqual(commands.length);
    expect(out).toMatch(new RegExp(`Ran 12 seeds in .* ${commands.length + similar} violated`));
    expect(code).toBe(1);
  });
});

const bugs = (...words: readonly string[]) => project.harness('bugs', ...words.flatMap((word) => word.split(' ')));
const short = '--bug stale-read --campaigns 2 --control-runs 10 --seed 1';

interface Json {
  readonly standings: readonly {
    readonly bug: string;
    readonly found: number;
    readonly finds: readonly { readonly seed: number; readonly command: string }[];
  }[];
}

describe('harness bugs', () => {
  it('finds a bug in every campaign without false positives, writes the table, and resumes', async () => {
    const { code, out, err } = await bugs(`${short} --store score --output record.md`);
    expect(err).toMatch(
      /raft stale-read, campaign 1 of 2: found by seed \d+ after .*\n {2}\S*harness test --system raft --bug stale-read .*--seed \d+\n/,
    );
    expect(err).toMatch(/campaign 2 of 2: no false positives in \d+ control runs/);
    expect(out).toContain('Every bug was found in every campaign, with no false positives.');
    expect(code).toBe(0);
    const record = readFileSync(project.path('record.md'), 'utf8');
    expect(record).toMatch(
      /\| raft {3}\| `stale-read` \| 2 of 2 \| violation +\| [\d.]+ +\| [\d.]+ +\| 2 of 2, [\d.]+ s +\| 0 in \d+ runs +\|/,
    );
    expect(record).toMatch(/first seed 1; code [0-9a-f]{12}; Node /);
    expect(record).toContain(
      'harness bugs --bug stale-read --seed 1 --campaigns 2 --campaign-seconds 120 --control-runs 10 --fresh\n',
    );
    const again = await bugs(`${short} --store score`);
    expect(again.err).toContain('Resuming score/bugs/scoreboard.json after 2 campaigns. Use --fresh to start over.');
    expect(again.err).not.toContain('campaign 1 of 2');
    expect(again.out).toBe(out);
    expect(again.code).toBe(0);
    const other = await bugs('--bug stale-read --seed 2 --control-runs 10 --store score');
    expect(other.err).toContain('score/bugs/scoreboard.json has different settings: its --seed is 1, not 2.');
    expect(other.code).toBe(254);
    const fewer = await bugs('--bug stale-read --seed 1 --control-runs 5 --store score');
    expect(fewer.err).toContain('its --control-runs is 10, not 5.');
  });

  it('is inconclusive if interrupted, even if every campaign so far found its bug', async () => {
    const words = 'bugs --bug stale-read --campaigns 1 --control-runs 100000 --seed 1 --store half';
    const { code, out } = await project.interrupted('found by seed', ...words.split(' '));
    expect(out).toContain('raft stale-read: control runs finished in only 0 of 1 campaigns.');
    expect(out).not.toContain('with no false positives');
    expect(code).toBe(2);
  });

  it('applies the options that a bug needs to both its campaigns and its control runs', async () => {
    const words = '--bug lease-ignores-drift --campaigns 1 --control-runs 4 --campaign-seconds 60 --seed 1';
    const { code, out } = await bugs(`${words} --store lease --json`);
    const [standing] = (JSON.parse(out) as Json).standings;
    expect(standing).toMatchObject({ bug: 'lease-ignores-drift', found: 1, accused: [], complaint: null });
    expect(code).toBe(0);
    // The printed command reproduces the failure.
    const again = await project.harness(...(standing?.finds[0]?.command ?? '').split(' ').slice(1), '--store', 'again');
    expect(again.code).toBe(1);
  });

  it('fails if the nemesis that exposes a bug is disabled', async () => {
    const { code, out, err } = await bugs(`${short} --nemesis none --campaign-seconds 2 --store off`);
    expect(err).toMatch(/campaign 1 of 2: NOT FOUND in [\d,]+ runs?/);
    expect(out).toContain('raft stale-read: not found in 2 of 2 campaigns.');
    expect(code).toBe(1);
    expect(existsSync(project.path('systems'))).toBe(false);
  });

  it('does not update the track record with partial results, and discards results from different code', async () => {
    mkdirSync(project.path('systems'), { recursive: true });
    writeFileSync(project.path('systems/track-record.md'), 'precious');
    const words = '--bug no-fsync --campaigns 1 --control-runs 2 --seed 1 --store part';
    const { err } = await bugs(words);
    expect(err).toContain(
      'systems/track-record.md was not updated for raft. An update needs all bugs of the system, 5 campaigns of 120 s each',
    );
    expect(readFileSync(project.path('systems/track-record.md'), 'utf8')).toBe('precious');

    const path = project.path('part/bugs/scoreboard.json');
    const board = readFileSync(path, 'utf8').replace(/"code": "\w+"/, '"code": "0123456789abcdef"');
    writeFileSync(path, board);
    const again = await bugs(words);
    expect(again.err).toMatch(
      /^part\/bugs\/scoreboard\.json was made by different code \(0123456789ab; this is \w{12}\)\. Starting over\.$/m,
    );
    expect(again.err).toContain('campaign 1 of 1: found by seed');
    expect(again.code).toBe(0);
  });

  it('rejects bad output paths and seeds before running any campaign', async () => {
    const refused = async (words: string): Promise<string> => {
      const { code, out, err } = await project.inProcess(...`bugs --bug no-fsync --campaigns 1 ${words}`.split(' '));
      expect([code, out]).toEqual([254, '']);
      return err;
    };
    expect(await refused('--seed 1 --store /dev/null')).toContain('Cannot write to /dev/null: ');
    expect(await refused('--seed 1 --output /dev/full/x')).toContain('Cannot write /dev/full/x: ');
    expect(await refused('--seed 1 --output /dev/full')).toContain('Cannot write /dev/full: ');
    for (const seed of ['-4', '1.5', '9007199254740991'])
      expect(await refused(`--seed ${seed}`)).toContain(
        `--seed must be a whole number from 0 to 9007199253740991; got ${seed}.`,
      );
  });
});
