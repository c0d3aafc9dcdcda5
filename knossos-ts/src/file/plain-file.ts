/**
 * Resolves a path to a plain history file that can be read twice: in a folder it finds the history file, a pipe is
 * copied, and a compressed file is unpacked.
 */
import { createReadStream, existsSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { basename, join } from 'node:path';
import { HistoryError } from '../history/history-error.ts';
import { isGzip, withUnpacked } from './gzip.ts';
import { withTemporaryFiles } from './temporary-file-error.ts';
import { withCopy, type Place } from './temporary-file.ts';

/** File names that Jepsen and harness use, the most precise format first. */
const names = ['history.edn', 'history.jsonl', 'history.json', 'history.txt'].flatMap((name) => [name, `${name}.gz`]);

/**
 * @throws HistoryError when there is no history, TemporaryFileError when there is no room for a temporary file that
 * this function or `work` needs, and other file system errors.
 */
export const withPlainFile = <T>(path: string, work: (path: string) => T | Promise<T>, place: Place = {}): Promise<T> =>
  withTemporaryFiles(place.temporaryFolder, () => plainFile(path, work, place));

async function plainFile<T>(path: string, work: (path: string) => T | Promise<T>, place: Place): Promise<T> {
  const found = statSync(path);
  if (found.isDirectory()) return inFolder(historyIn(path), (file) => plainFile(file, work, place));
  const unpacked = async (file: string): Promise<T> =>
    isGzip(file) ? withUnpacked(file, async (plain) => work(plain), place) : work(file);
  if (found.isFile()) return unpacked(path);
  return withCopy(found.isSocket() ? new Socket({ fd: descriptorOf(path) }) : createReadStream(path), unpacked, place);
}

function historyIn(folder: string): string {
  const name = names.find((one) => existsSync(join(folder, one)));
  if (name !== undefined) return join(folder, name);
  const hint = existsSync(join(folder, 'latest'))
    ? `specify ${join(folder, 'latest')}`
    : 'specify the history file itself';
  throw new HistoryError(
    `expected a history, found a folder without history.edn, history.jsonl or history.txt; ${hint}`,
  );
}

/** Adds the file name to errors, since the user named only the folder. */
async function inFolder<T>(file: string, work: (file: string) => Promise<T>): Promise<T> {
  try {
    return await work(file);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const { line, index, message } = error;
    const place = { ...(line === undefined ? {} : { line }), ...(index === undefined ? {} : { index }) };
    throw new HistoryError(`${basename(file)}: ${message}`, place);
  }
}

/** Standard input may be a socket, which cannot be opened by its path. */
const descriptorOf = (path: string): number => Number(/\/fd\/(\d+)$/.exec(path)?.[1] ?? 0);
