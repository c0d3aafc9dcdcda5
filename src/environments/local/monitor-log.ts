/**
 * Reads the log of the monitor that watches this process and its children (`supervisor/native/isolation/monitor.c`).
 */
import { createReadStream, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { BlockedAttempt } from '../../core/observed/blocked.ts';
import type { BlockedAttempts } from '../blocked-attempts.ts';

/**
 * Returns a function that adds the attempts that have been logged since this call.
 * @throws if this process has no monitor, and so is not confined.
 */
export function followMonitor(blocked: BlockedAttempts): () => Promise<void> {
  const path = join(tmpdir(), 'monitor.log');
  const start = statSync(path).size;
  return async () => {
    const records = (await text(createReadStream(path, { start }))).matchAll(/(.*?)\0(.*?)\0(.*?)\0/gs);
    for (const [, kind, target = '', program] of records) {
      const by = program === '' ? undefined : `the program ${program}`;
      if (kind === 'bind') blocked.addOwnPort(Number(target));
      else if (kind === 'loopback') blocked.addLoopback(target, by);
      else blocked.add({ kind: kind as BlockedAttempt['kind'], target, by });
    }
  };
}
