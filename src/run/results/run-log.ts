/** Writes harness.log: a timestamped log of the phases and faults of a run, and of any error that ended it. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { printableLines } from 'knossos-ts';
import { ignoreErrors } from '../../core/errors.ts';
import { maskValues } from '../../core/published-secrets.ts';
import type { Progress } from '../drive/progress.ts';

export interface RunLog {
  write(text: string): void;
  /** Logs changes of the phase and of the active faults. */
  follow(progress: Progress): void;
}

export const silentLog: RunLog = { write: () => {}, follow: () => {} };

/** `folder` is called for every line, because a run may be renamed. */
export function fileLog(folder: () => string): RunLog {
  const write = (text: string): void => {
    // Start each further line with `|`. The text may quote a store's output, and CI systems run a line that starts with
    // `::` as a command, even if it is indented.
    const entry = printableLines(maskValues(text)).replaceAll('\n', '\n| ');
    // The disk may be full or the folder deleted. The journal reports that, so ignore the error here.
    ignoreErrors(() => appendFileSync(join(folder(), 'harness.log'), `${new Date().toISOString()} ${entry}\n`));
  };
  let last = '';
  return {
    write,
    follow({ phase, active, counts: { ok, fail, info } }) {
      const state = [phase, ...active].join(', ');
      if (state === last) return;
      last = state;
      write(`${state} (${ok} ok, ${fail} fail, ${info} info so far)`);
    },
  };
}
