import type { RunOperations } from '../../operations/run-operations.ts';
import { unpack } from '../../operations/unpack.ts';
import type { PageDocument } from './dom.ts';

/** Unpacks the operations embedded in the page. Returns null if there are none or the browser cannot unpack them. */
export async function loadOperations(document: PageDocument): Promise<RunOperations | null> {
  const packed = document.querySelector('[data-run]')?.textContent ?? '';
  return packed === '' || typeof DecompressionStream === 'undefined' ? null : unpack(packed);
}
