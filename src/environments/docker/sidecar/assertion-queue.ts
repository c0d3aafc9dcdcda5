/** Keeps the assertions that the containers have written, until harness asks the sidecar for them. */
import { AssertionFiles } from '../../assertions/assertion-files.ts';
import type { AssertionBatch } from './protocol.ts';

export class AssertionQueue {
  readonly #files = new AssertionFiles();
  readonly #batches: { readonly writer: string; readonly text: string; readonly writtenAtMs: number }[] = [];

  /** `writers` has the names of the nodes and services by their folders. */
  constructor(writers: { readonly [folder: string]: string }) {
    for (const [folder, writer] of Object.entries(writers))
      this.#files.follow(folder, (text, ageMs) => {
        this.#batches.push({ writer, text, writtenAtMs: performance.now() - ageMs });
      });
  }

  take(isLast: boolean): readonly AssertionBatch[] {
    if (isLast) this.#files.finish();
    const now = performance.now();
    return this.#batches.splice(0).map(({ writtenAtMs, ...batch }) => ({ ...batch, ageMs: now - writtenAtMs }));
  }
}
