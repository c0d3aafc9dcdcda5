/**
 * Finds out whether a program restores state from its files. That it writes files is not enough, because they may be
 * logs. A restarted program must read one, which shows in the file's access time, and must not reset it.
 */
import { existsSync, linkSync, lstatSync, mkdirSync, readFileSync, readdirSync, renameSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { instant, seconds } from '../../../core/time.ts';
import type { ProgramProcess } from '../../program-process.ts';
import { copyData } from '../../os/copy-data.ts';

export interface Restart {
  /** The working directory of a node that has served clients. It is not changed. */
  readonly files: string;
  /** An empty folder. */
  readonly scratch: string;
  readonly start: (directory: string) => ProgramProcess;
  /** The line of the `init` message. */
  readonly init: string;
}

/** The program runs alone until one of these limits. */
const limits = { time: seconds(1), steps: 1000 };

/** Returns false on a file system that keeps no access times. */
export function restoresSavedState(restart: Restart): boolean {
  const { files, scratch } = restart;
  if (readdirSync(files).length === 0) return false;
  const directory = join(scratch, 'node');
  const fresh = join(scratch, 'fresh');
  mkdirSync(directory);
  runAlone(restart, directory);
  renameSync(directory, fresh);
  mkdirSync(directory);
  copyData(files, directory);
  const saved = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => isFile(join(directory, name)))
    .map((name, index) => ({ name, link: join(scratch, String(index)) }));
  // A link still leads to the file if the program replaces it.
  for (const { name, link } of saved) {
    linkSync(join(directory, name), link);
    utimesSync(link, 0, 1);
  }
  runAlone(restart, directory);
  return saved
    .filter(({ link }) => lstatSync(link).atimeMs > 0)
    .some(({ name }) => contentOf(join(directory, name)) !== contentOf(join(fresh, name)));
}

const isFile = (path: string): boolean => existsSync(path) && lstatSync(path).isFile();

const contentOf = (path: string): string => (isFile(path) ? readFileSync(path, 'latin1') : '');

function runAlone({ start, init }: Restart, directory: string): void {
  const process = start(directory);
  let now = instant(0);
  for (let step = 0; step < limits.steps && now < limits.time; step++) {
    const { next } = process.step({ wall: now, monotonic: now }, step === 0 ? init : '');
    if (next === null) break;
    now = instant(Math.max(now + 1, next));
  }
  process.stop();
}
