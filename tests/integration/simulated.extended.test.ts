/** Tests that need several simulated runs or many seeds. */
import { readFileSync, readdirSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const simulated = (...more: readonly string[]) =>
  project.inProcess('test', '--system', 'raft', '--env', 'sim', '--verbose', ...more);
const history = (store: string): string => readFileSync(project.path(store, 'latest/history.jsonl'), 'utf8');
const parseTraceHash = (out: string): string => /trace\s+.*hash (\w{16})/.exec(out)?.[1] ?? out;

describe('the simulated network', () => {
  it('follows --network: if every message is lost, no operation succeeds', async () => {
    const { code, out } = await simulated(
      '--network',
      'loss=1',
      '--time-limit',
      '1',
      '--seed',
      '1',
      '--store',
      'storm',
    );
    expect(out).toMatch(/operations  \d+ total: 0 ok/);
    expect(out).toContain('harness test --system raft --time-limit 1 --network loss=1 --env sim --seed 1');
    expect(code).toBe(2);
  });
});

describe('a simulated run', () => {
  it('of Raft with local reads is sequentially consistent as claimed, but not linearizable', async () => {
    const { code, out } = await simulated('--set', 'reads=local', '--nemesis', 'partition', '--seed', '5');
    expect(out).toContain('✓ Raft passed: the history satisfies sequential consistency.');
    expect(out).toMatch(/✗ linearizable {2}does not hold \(not claimed\): \d+ of \d+ keys are not linearizable/);
    expect(out).toMatch(/staleness {3}\d+ of [\d,]+ reads were stale/);
    expect(code).toBe(0);
  });

  it('that drops the session token violates sequential consistency, and reports read-your-writes as the cause', async () => {
    const { code, out } = await simulated('--bug', 'drop-session-token', '--nemesis', 'partition', '--seed', '1');
    expect(out).toContain('Raft with the bug drop-session-token violated sequential consistency');
    expect(out).toMatch(/✗ sequential +violated \(claimed\): it requires read-your-writes, which does not hold/);
    expect(out).toMatch(
      /incident {4}.*[Pp]rocess \d+ went back to an older state: it read \d+ from key k\d+ at node n\d after its own/,
    );
    expect(out).toContain('this also violates a weaker model: read-your-writes');
    expect(code).toBe(1);
  });

  it('of the converge workload reports when the nodes converged, and check agrees', async () => {
    const words = ['--workload', 'converge', '--nemesis', 'partition,kill', '--seed', '2', '--store', 'agreed'];
    const { code, out } = await simulated(...words);
    const agreed = /✓ eventual .*5 nodes converged on 10 keys within [\d,]+ ms in the final phase$/m;
    expect(out).toMatch(agreed);
    expect(code).toBe(0);
    const again = await project.inProcess('check', '--verbose', project.path('agreed', 'latest'));
    expect(again.out).toMatch(agreed);
    expect(again.out.match(agreed)?.[0]).toBe(out.match(agreed)?.[0]);
  });

  it('is byte-identical for the same seed, and differs for another seed', async () => {
    const run = async (store: string, seed: string) =>
      parseTraceHash(
        (await simulated('--nemesis', 'partition,kill', '--seed', seed, '--time-limit', '8', '--store', store)).out,
      );
    const one = await run('a', '5');
    const same = await run('b', '5');
    const other = await run('c', '6');
    expect(one).toMatch(/^\w{16}$/);
    expect(same).toBe(one);
    expect(other).not.toBe(one);
    expect(history('b')).toBe(history('a'));
    expect(history('c')).not.toBe(history('a'));
  });

  it('stops at the first seed that finds stale-read, and prints the command to repeat it', async () => {
    const words = ['--bug', 'stale-read', '--nemesis', 'partition', '--time-limit', '10', '--store', 'stale'];
    const batch = await simulated(...words, '--seeds', '30', '--seed', '1');
    expect(batch.code).toBe(1);
    const seed = /Repeat this seed with:\n {2}\S*harness test .* --seed (\d+)/m.exec(batch.out)?.[1];
    expect(seed).toBeDefined();
    const again = await simulated(...words.slice(0, -1), 'again', '--seed', seed ?? '');
    expect(again.code).toBe(1);
    expect(parseTraceHash(again.out)).toBe(parseTraceHash(batch.out));
    expect(history('again')).toBe(history('stale'));
  });

  it('in a batch prints totals, and saves the first seed', async () => {
    const { code, out } = await simulated(
      '--nemesis',
      'kill',
      '--time-limit',
      '8',
      '--seeds',
      '6',
      '--seed',
      '3',
      '--store',
      'many',
    );
    expect(out).toMatch(/All 6 seeds passed\./);
    expect(out).toMatch(/ {2}seeds {7}6 \(3 to 8\): /);
    expect(out).toMatch(/ {2}conclusive {2}\d+\.\d% of the seeds/);
    expect(out).toMatch(/ {2}operations {2}[\d,]+ ok, \d+ fail, \d+ info/);
    expect(out).toMatch(/ {2}faults {6}confirmed: kill \d+/);
    expect(out).toMatch(/ {2}leaders {5}\d+ changes/);
    expect(out).toMatch(/ {2}speed {7}[\d.]+ seeds\/s, [\d,]+ events\/s, /);
    expect(out).toContain('saved       seed 3: many/raft-register-kill/');
    expect(code).toBe(0);
    expect(readdirSync(project.path('many/raft-register-kill'))).toHaveLength(2);
  });
});
