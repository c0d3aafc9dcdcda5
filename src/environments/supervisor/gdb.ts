/** Uses gdb to find the addresses of a source line, and to write the core file of a stopped process. */
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readFileSync, readSync, rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { UsageError } from '../../core/errors.ts';

export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

export interface CodeLocation extends SourceLine {
  /** The address that the linker assigned. */
  readonly address: number;
}

const timeoutMs = 300_000;
/** No user settings, no scripts from the executable, and no downloads of symbols. */
const isolation = ['-nx', '-q', '-iex', 'set auto-load off', '-iex', 'set debuginfod enabled off'];

function runGdb(args: readonly string[], options: { readonly input?: string; readonly cwd?: string }) {
  const env = { ...process.env, LC_ALL: 'C' };
  return spawnSync('gdb', [...isolation, ...args], { ...options, env, encoding: 'utf8', timeout: timeoutMs });
}

/**
 * Returns the locations of a line, or of the next line that has code. Inlining and generics produce several. Returns
 * the cause if there are none.
 */
export function findLine(
  executable: string,
  { file, line }: SourceLine,
): readonly CodeLocation[] | 'no-symbols' | 'no-file' | 'no-line' {
  const input = `-break-insert --source ${JSON.stringify(file)} --line ${line}\n`;
  const { stdout, stderr, error } = runGdb(['--interpreter=mi', executable], { input });
  const result = /^\^(?:done|error).*/m.exec(stdout)?.[0];
  if (result === undefined) throw new UsageError(`gdb could not read the executable: ${error?.message ?? stderr}`);
  if (stdout.includes('No debugging symbols found') || result.includes('No symbol table')) return 'no-symbols';
  if (result.includes('No source file')) return 'no-file';
  const found = [...result.matchAll(/addr="(0x\w+)"[^}]*?fullname="(.*?)",line="(\d+)"/g)];
  if (found.length === 0) return 'no-line';
  return found.map(([, address, path = '', number]) => ({
    address: Number(address),
    // gdb writes the bytes of other characters than ASCII in octal.
    file: Buffer.from(
      path.replaceAll(/\\(\d{3})/g, (_match, code: string) => String.fromCodePoint(Number.parseInt(code, 8))),
      'latin1',
    ).toString(),
    line: Number(number),
  }));
}

export const hasSymbols = (executable: string): boolean =>
  findLine(executable, { file: '-', line: 1 }) !== 'no-symbols';

/** Returns the distance between a process's addresses and the linker's, by comparing the two entry points. */
export function readLoadOffset(pid: number): number {
  const entryType = 9n;
  const entryField = 24;
  const vector = readFileSync(`/proc/${pid}/auxv`);
  let at = 0;
  while (vector.readBigUInt64LE(at) !== entryType) at += 16;
  const linked = Buffer.alloc(8);
  const executable = openSync(`/proc/${pid}/exe`, 'r');
  readSync(executable, linked, 0, linked.length, entryField);
  closeSync(executable);
  return Number(vector.readBigUInt64LE(at + 8) - linked.readBigUInt64LE());
}

/** `thread` counts from 1, in the order of creation. Debuggers select that thread when they open the file. */
export function writeCore(pid: number, thread: number, path: string): void {
  const commands = [`attach ${pid}`, `thread ${thread}`, `gcore ${basename(path)}`];
  const args = ['-batch', '--readnever', ...commands.flatMap((command) => ['-ex', command]), `/proc/${pid}/exe`];
  const { stdout, stderr, error } = runGdb(args, { cwd: dirname(path) });
  // gdb only warns if the disk is full.
  if (!stdout.includes('Saved corefile') || stderr.includes('Failed to write')) {
    rmSync(path, { force: true });
    throw new UsageError(`gdb could not write ${path}: ${error?.message ?? stderr.trim().split('\n').at(-1)}`);
  }
  // gdb also writes the memory that a process has only reserved, which is 700 MB in Go. Free the blocks of zeros.
  spawnSync('fallocate', ['--dig-holes', path], { timeout: timeoutMs });
}
