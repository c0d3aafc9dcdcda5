/**
 * Splits a byte stream into complete lines, wherever its chunks end. The splitting works on bytes, so a chunk may end
 * inside a multi-byte character, and lines can be forwarded without being decoded.
 */

/** Maximum line length in bytes. A longer line means that the peer does not speak our protocol. */
export const maxFrameBytes: number = 16 * 1024 * 1024;

export class FrameTooLongError extends Error {
  override readonly name: string = 'FrameTooLongError';
}

const newline = 10;

export class Lines {
  readonly #limit: number;
  #pending: Buffer[] = [];
  #pendingBytes = 0;

  constructor(limit: number = maxFrameBytes) {
    this.#limit = limit;
  }

  /**
   * Adds a chunk and returns all lines that it completes, each with its newline, or null if there are none. Throws
   * FrameTooLongError if a line exceeds the limit.
   */
  push(chunk: Buffer): Buffer | null {
    const first = chunk.indexOf(newline);
    if (this.#pendingBytes + (first < 0 ? chunk.length : first) > this.#limit)
      throw new FrameTooLongError(`Frame exceeds the limit of ${this.#limit} bytes`);
    const end = first < 0 ? 0 : chunk.lastIndexOf(newline) + 1;
    const whole = first < 0 ? null : this.#join(chunk.subarray(0, end));
    if (end < chunk.length) {
      this.#pending.push(chunk.subarray(end));
      this.#pendingBytes += chunk.length - end;
    }
    return whole;
  }

  #join(last: Buffer): Buffer {
    if (this.#pendingBytes === 0) return last;
    const whole = Buffer.concat([...this.#pending, last]);
    this.#pending = [];
    this.#pendingBytes = 0;
    return whole;
  }
}

/** Decodes complete lines, without their newlines. Empty lines are dropped. */
export const decodeLines = (whole: Buffer): string[] =>
  whole
    .toString('utf8')
    .split('\n')
    .filter((line) => line !== '');
