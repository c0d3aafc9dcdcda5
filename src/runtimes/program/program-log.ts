/** Splits the diagnostic output of a program into log lines, up to a limit, and keeps its end for error messages. */

const maxLogLength = 16 * 2 ** 20;
const tailLength = 16_384;

export class ProgramLog {
  #tail = '';
  #partial = '';
  #logged = 0;

  /** The end of the output. */
  get tail(): string {
    return this.#tail;
  }

  /** Whether the output has exceeded the limit. */
  get isFull(): boolean {
    return this.#logged > maxLogLength;
  }

  /** Passes the lines that `text` completes to `log`, except empty ones, and all of them to `onLine`. */
  add(text: string, log: ((line: string) => void) | undefined, onLine?: (line: string) => void): void {
    this.#tail = (this.#tail + text).slice(-tailLength);
    if (log === undefined || this.isFull) return;
    const lines = (this.#partial + text.slice(0, maxLogLength)).split('\n');
    this.#partial = lines.pop() ?? '';
    for (const line of lines) {
      if (line !== '') log(line);
      onLine?.(line);
    }
    // The time and the node's name make each line about 20 characters longer.
    this.#logged += text.length + 20 * lines.length;
    if (this.#logged > maxLogLength) log(`further output is omitted after ${maxLogLength / 2 ** 20} MiB`);
  }
}
