/** Tests the committed consistency page against the current registries. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { claimsTable, formatMinNodes } from '../../campaigns/measure/claims-table.ts';
import { listOptionSets } from '../../campaigns/measure/measure.ts';
import { catalogue } from '../../catalogue/built-in.ts';
import { listCommand } from './list.ts';

const page = readFileSync(join(import.meta.dirname, '../../../systems/consistency.md'), 'utf8');

/** Returns the system and options of each table row. */
const rowsOf = (lines: readonly string[]): readonly string[] =>
  lines
    .filter((line) => line.startsWith('| '))
    .map((line) =>
      line
        .split('|')
        .slice(1, 3)
        .map((cell) => cell.trim())
        .join(' '),
    );

describe('systems/consistency.md', () => {
  it('shows the current claims; update it with ./bin/harness list --claims --measured', () => {
    const [, promises = ''] = page.split('## Claims');
    const table = promises
      .split('## ', 1)[0]
      ?.split('\n')
      .filter((line) => line.startsWith('|'));
    expect(table).toEqual(claimsTable(listOptionSets(catalogue)));
  });

  it('has a row for each option set in every table', () => {
    const wanted = rowsOf(claimsTable(listOptionSets(catalogue))).slice(1);
    const tables = page.split('## ').map((part) => rowsOf(part.split('\n')).filter((row) => wanted.includes(row)));
    expect(tables.filter((rows) => rows.length > 0)).toEqual([wanted, wanted, wanted, wanted]);
  });
});

describe('harness list --claims', () => {
  const printed = async (flags: object): Promise<readonly string[]> => {
    const out: string[] = [];
    const print = (text: string): void => void out.push(text);
    expect(await listCommand({ ...flags }, { print, note: print, colour: false })).toBe(0);
    return out;
  };

  it('prints the table, or JSON', async () => {
    expect((await printed({ claims: true })).join('\n').split('\n')).toEqual(claimsTable(listOptionSets(catalogue)));
    const { sets } = JSON.parse((await printed({ claims: true, json: true })).join('')) as {
      sets: { system: string }[];
    };
    expect(sets.map(({ system }) => system)).toEqual(listOptionSets(catalogue).map(({ system }) => system));
  });

  it('rejects flags that would have no effect', async () => {
    await expect(printed({ claims: true, seed: '2' })).rejects.toThrow(
      '--seed needs --measured. Add --measured, or remove --seed.',
    );
    await expect(printed({ measured: true })).rejects.toThrow(
      '--measured needs --claims. Add --claims, or remove --measured.',
    );
  });

  it('shows how many healthy nodes each operation needs', () => {
    const live = (healthy: readonly unknown[]) =>
      healthy.length >= 4 ? ['read', 'write'] : healthy.length >= 2 ? ['read'] : [];
    const claim = { model: 'linearizable', operations: ['read', 'write'], assumes: {}, live } as const;
    expect(formatMinNodes(claim)).toBe('read 2, write 4');
    expect(formatMinNodes({ ...claim, operations: ['write'] })).toBe('4');
    expect(formatMinNodes({ ...claim, operations: ['cas'] })).toBe('never');
  });
});
