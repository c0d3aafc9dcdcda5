/**
 * Keeps the output of a store's client from burying the verdict. A library may print a stack trace for every failed
 * attempt to reconnect, and a fault causes hundreds of those. The terminal gets the first lines, and the run's log gets
 * up to a million characters.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { maskValues } from '../core/published-secrets.ts';
import { redact } from '../core/secrets.ts';
import { isIsolated } from '../environments/client-isolation.ts';

/** The terminal's limit applies to all runs of a thread together, and the log's limit to each run. */
const limits = { shownLines: 12, loggedCharacters: 2 ** 20 };

const notice = "The client's further output is not shown. A saved run has it in harness.log.\n";

type Stream = Pick<NodeJS.WriteStream, 'write'>;

export class ClientOutput {
  readonly #logs = new AsyncLocalStorage<(text: string) => void>();
  #linesLeft = limits.shownLines;
  #isCutOff = false;

  /** Replaces `write` of both streams. Anything that a client has not written passes unchanged. */
  constructor(stdout: Stream, stderr: Stream) {
    const warn = stderr.write.bind(stderr);
    for (const stream of [stdout, stderr]) {
      const write = stream.write.bind(stream) as (chunk: string | Uint8Array, ...rest: unknown[]) => boolean;
      stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
        const log = isIsolated() ? this.#logs.getStore() : undefined;
        if (log === undefined) return write(chunk, ...rest);
        const text = Buffer.from(chunk).toString();
        log(text);
        const lines = maskValues(redact(text)).split(/(?<=\n)/);
        const shown = lines.slice(0, this.#linesLeft);
        this.#linesLeft -= shown.length;
        // Write even an empty text, so that the caller's callback runs.
        const hasRoom = write(shown.join(''), ...rest.filter((one) => typeof one === 'function'));
        if (shown.length < lines.length && !this.#isCutOff) warn(notice);
        this.#isCutOff ||= shown.length < lines.length;
        return hasRoom;
      };
    }
  }

  /** Calls `run`, and passes the output of the clients that it opens to `log`, without secrets. */
  capture<T>(log: (entry: string) => void, run: () => T): T {
    let left = limits.loggedCharacters;
    return this.#logs.run((text) => {
      if (left <= 0) return;
      const entry = redact(text).slice(0, left);
      left -= Math.max(1, entry.length);
      log(`client: ${entry.trimEnd()}${left > 0 ? '' : '\nThe rest of the output is left out.'}`);
    }, run);
  }
}

let output: ClientOutput | undefined;

/** Like `ClientOutput.capture`, for the streams of this thread. */
export const captureClientOutput = <T>(log: (entry: string) => void, run: () => T): T =>
  (output ??= new ClientOutput(process.stdout, process.stderr)).capture(log, run);
