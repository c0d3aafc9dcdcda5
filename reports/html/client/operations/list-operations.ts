import type { RunOperations } from '../../../operations/run-operations.ts';
import type { PageWindow } from '../dom.ts';
import { OperationsView } from './operations-view.ts';

/** Shows the list once its data is unpacked, or the fallback text if there is no data. */
export async function listOperations(page: PageWindow, data: Promise<RunOperations | null>): Promise<void> {
  const root = page.document.querySelector('[data-operations]');
  const fallback = page.document.querySelector('[data-fallback]');
  if (root === null || fallback === null) return;
  const show = (hasList: boolean): void => {
    root.hidden = !hasList;
    fallback.hidden = hasList;
  };
  // Show the empty list right away, so that the content below it does not move later.
  show(true);
  const run = await data;
  show(run !== null);
  if (run !== null) new OperationsView(page, root, run).start();
}
