/** End-to-end tests of `harness matrix` in simulation: exit code, table and record. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CommandRecord } from '../../src/report/run-summary.ts';
import { stores } from '../../systems/stores/index.ts';
import { systems } from '../../systems/index.ts';
import { TempProject } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const words = (text: string): readonly string[] => ['matrix', '--env', 'sim', '--seed', '1', ...text.split(' ')];
const matrix = (text: string) => project.inProcess(...words(text));

const readRecord = (store: string): CommandRecord => {
  const [name = ''] = readdirSync(project.path(store, 'records'));
  return JSON.parse(readFileSync(project.path(store, 'records', name), 'utf8')) as CommandRecord;
};

describe('a matrix', () => {
  it('continues after a planted bug, skips unsupported cells, and exits 1', async () => {
    const { code, out, err } = await matrix(
      '--system raft,quorum --nemesis partition,membership --seeds 3 --time-limit 10 --bug raft:stale-read --no-shrink --store red',
    );
    expect(err).toContain('Environment: sim, because --env sim was given. Seed: 1.');
    expect(out).toMatch(/^✗ raft \(bug stale-read\) × partition\s{2,}read-your-writes/m);
    expect(out).toMatch(/^✓ raft × membership {2,}linearizable {2,}[\d.]+% {2,}– {2,}[\d.]+ m?s {2,}[\d,]+$/m);
    expect(out).toMatch(/^✓ quorum × partition /m);
    expect(out).toMatch(/Skipped\n {2}quorum × membership:\n {4}The nemesis membership needs membership changes/);
    expect(out.split('\n').at(-1)).toBe('4 cells: 2 passed, 1 failed, 0 undecided, 1 skipped.');
    expect(code).toBe(1);
    const record = readRecord('red');
    expect(record).toMatchObject({
      command: 'matrix',
      exitCode: 1,
      matrix: { rows: [0, 1, 2], skipped: [3], left: [] },
    });
    const [red] = record.rows;
    // The progress log, the table and the record contain the same sentence, and the printed command reproduces it.
    expect(out.replaceAll(/\n +/g, ' ').split(red?.sentence ?? 'nothing')).toHaveLength(3);
    const again = await project.inProcess(...(red?.repeat ?? '').split(' ').slice(1), '--store', 'again');
    expect(again.out).toContain(red?.sentence?.replace(/^While .*?, process /, 'Process '));
    expect(again.code).toBe(1);
  });

  it('prints only its record with --json', async () => {
    const { code, out } = await matrix('--system raft --nemesis kill --seeds 1 --store json --json');
    expect({ format: 3, ...JSON.parse(out) }).toEqual(readRecord('json'));
    expect(code).toBe(0);
  });

  it.each([
    [
      '--system rfat',
      `Unknown system "rfat". Did you mean raft? Known: ${Object.keys({ ...systems, ...stores })
        .toSorted()
        .join(', ')}.`,
    ],
    ['--system raft --nemesis kil', 'Unknown nemesis "kil". Did you mean kill?'],
    ['--system raft --set reads=never', '--set reads must be one of index, lease, local; got "never".'],
    ['--system raft,,craq', '--system must be a comma-separated list of names; got "raft,,craq".'],
    ['--system raft --set reads=local --set reads=local', '--set lists reads=local twice. Remove the duplicate.'],
    ['--bug stale-read', '--bug must include the system, for example raft:stale-read; got "stale-read".'],
    ['--shard 0/5', '--shard counts from 1, so the first of 5 is 1/5; got "0/5".'],
    ['--resume', 'There is no interrupted matrix in store.'],
  ])('rejects %s before running anything', async (text, message) => {
    const { code, out, err } = await matrix(text);
    expect(err).toContain(message);
    expect([code, out]).toEqual([254, '']);
  });

  it('exits 2 if nothing could be run', async () => {
    const { code, out } = await matrix('--system quorum --nemesis membership --store idle');
    expect(out.split('\n').at(-1)).toBe('1 cell: 0 passed, 0 failed, 0 undecided, 1 skipped.');
    expect(code).toBe(2);
  });

  it('uses the matrix and the plugins from the configuration', async () => {
    using own = new TempProject();
    const file = own.path('harness.config.mjs');
    const nemesis = `{ name: 'nap', summary: 'Pauses n1.', needs: ['pause'], variants: [{ name: 'n1', summary: 'n1.',
      minimumNodes: 1, plan: ({ nodes: [one] }) => ({ fault: { kind: 'pause', nodes: [one] }, targets: one, nodes: [one] }) }] }`;
    writeFileSync(
      file,
      `export default { nemeses: [${nemesis}], matrix: { systems: ['raft'], nemeses: ['nap'], env: 'sim', seeds: 2 } };`,
    );
    const { code, out } = await own.harness('matrix', '--seed', '1', '--time-limit', '10');
    expect(out).toMatch(/^✓ raft × nap /m);
    expect(code).toBe(0);
    writeFileSync(file, 'export default { matrix: { system: "raft" } };');
    const refused = await own.harness('matrix');
    expect(refused.err).toContain('Unknown field of matrix in the configuration "system". Did you mean systems?');
    expect(refused.code).toBe(254);
  });
});
