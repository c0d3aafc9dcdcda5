/** Writes the logs of simulated nodes. Lines are buffered, because writing a line takes longer than simulating it. */
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { formatLogLine } from '../../core/logs/log-lines.ts';
import type { Instant } from '../../core/time.ts';

/** The size of each node's buffer, in characters. */
const bufferLength = 2 ** 16;

/**
 * Ignores errors: the folder may have been deleted or the disk may be full, and a log should not fail the run. They do
 * not go unnoticed, because the history is written to the same disk, and its writer reports them.
 */
export class NodeLogs {
  readonly #directory: string;
  readonly #now: () => Instant;
  /** The unwritten text of each node. */
  readonly #buffers = new Map<NodeId, string>();

  /** `directory` is the parent of the nodes' folders. */
  constructor(directory: string, now: () => Instant) {
    this.#directory = directory;
    this.#now = now;
  }

  add(node: NodeId, text: string): void {
    const buffer = `${this.#buffers.get(node) ?? this.#open(node)}${formatLogLine(this.#now(), node, text)}\n`;
    this.#buffers.set(node, buffer.length < bufferLength ? buffer : this.#write(node, buffer));
  }

  /** Writes a line of output from a store's clients. The line is not buffered, because clients rarely print. */
  addClientLine(line: string): void {
    ignoreErrors(() => appendFileSync(join(this.#directory, 'client.log'), `${line}\n`));
  }

  /** Writes all buffered lines. */
  flush(): void {
    for (const [node, buffer] of this.#buffers) this.#buffers.set(node, this.#write(node, buffer));
  }

  #open(node: NodeId): string {
    ignoreErrors(() => mkdirSync(join(this.#directory, node), { recursive: true }));
    return '';
  }

  #write(node: NodeId, buffer: string): string {
    ignoreErrors(() => appendFileSync(join(this.#directory, node, 'node.log'), buffer));
    return '';
  }
}
