import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { CommandRecord } from '../../report/run-summary.ts';
import { recordOf } from '../../report/testing/rows.ts';
import { recordsFolder, writeRecord } from '../../run/results/records.ts';
import { runsCommand } from './runs.ts';

/** Lists the records. `newer` is saved as if a later version had written it. */
async function list(records: readonly CommandRecord[], newer?: CommandRecord): Promise<string> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'runs-'));
  for (const record of [...records, newer ?? []].flat()) writeRecord(folder.path, record);
  if (newer !== undefined)
    writeFileSync(join(recordsFolder(folder.path), `${newer.id}.json`), JSON.stringify({ ...newer, format: 99 }));
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  await runsCommand({ store: folder.path }, { print, note: print, colour: false });
  return lines.join('\n').replaceAll(folder.path, 'store');
}

it('says that a search was cut off, or that it finished no seed', async () => {
  const killed = { ...recordOf(1, [{ exitCode: 1 }], 'explore'), isOpen: true };
  const seeds = { first: 0, count: 0, failed: 0 };
  const interrupted = recordOf(2, [{ exitCode: 2, brief: 'inconclusive', seeds }], 'explore');
  expect(await list([killed, interrupted])).toMatchInlineSnapshot(`
    "2 Jan 2027, 02:00 UTC, harness explore
      ? raft × partition   inconclusive, no seed finished; new

    1 Jan 2027, 02:00 UTC, harness explore
      ✗ raft × partition   linearizability violated, seed 1; new
        This search has not ended: it was killed, or is still running."
  `);
});

it('leaves out a record of a newer format, and refuses only if there is no other', async () => {
  expect(await list([recordOf(1, [{}])], recordOf(2, [{}]))).toMatchInlineSnapshot(`
    "1 record is left out: store/records/20270102T020000.000Z-0000.json has format 99, but this version of harness reads formats up to 3. Install a newer version.
    1 Jan 2027, 02:00 UTC, harness test
      ✓ raft × partition   linearizability holds, seed 1"
  `);
  await expect(list([], recordOf(2, [{}]))).rejects.toThrow('has format 99');
});
