/** Waits for a process of a test to print something. */
import type { Readable } from 'node:stream';

/**
 * Resolves to the first chunk of the output. Rejects if the output ends first, as it does if the program is missing or
 * fails. A plain wait for the event `data` would then last until the test times out.
 */
export const firstOutput = (output: Readable): Promise<string> =>
  new Promise((resolve, reject) => {
    output.once('data', (chunk) => resolve(String(chunk)));
    output.once('close', () => reject(new Error('The process ended without any output.')));
  });
