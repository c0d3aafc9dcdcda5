/** Runs the command line in this process, with a temporary folder for files. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { FormatName } from '../../formats/format.ts';
import { formatHistory } from '../../formats/catalogue.ts';
import type { HistoryEvent } from '../../history/operation.ts';
import { main } from '../main.ts';

const folder = mkdtempSync(join(tmpdir(), 'knossos-cli-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));

export interface CommandResult {
  readonly code: number;
  /** Standard output, with every duration replaced by `N ms` and the temporary folder by `F`. */
  readonly out: string;
  readonly err: string;
}

export async function run(args: readonly string[], input: string = ''): Promise<CommandResult> {
  const out: string[] = [];
  const err: string[] = [];
  const screen = {
    print: (text: string): void => void out.push(text),
    note: (text: string): void => void err.push(text),
    input: Readable.from([input]),
    width: 100,
  };
  const code = await main(args, screen);
  return {
    code,
    out: out
      .join('')
      .replaceAll(/\d+(\.\d+)? m?s/g, 'N ms')
      .replaceAll(folder, 'F'),
    err: err.join('\n').replaceAll(folder, 'F'),
  };
}

export function writeFile(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

export const serialize = (events: readonly HistoryEvent[], format: FormatName): string =>
  [...formatHistory(events, format)].map((line) => `${line}\n`).join('');
