/** Unpacks the operations of the page, and starts the views that share them: the list, the history view and the plots. */
import { unpackOrders } from '../../operations/orders.ts';
import { unpack } from '../../operations/unpack.ts';
import type { PageWindow } from './dom.ts';
import { OperationsView } from './operations/operations-view.ts';
import { showPlots } from './plots/plots-view.ts';
import { TimelineView } from './timeline/timeline-view.ts';
import type { HistoryOutline } from './timeline/timeline.ts';
import { keepInAddress, revealQuery } from './view-address.ts';
import { ViewState } from './view-state.ts';

/** If the browser cannot unpack the operations, the fallback texts stay visible. */
export async function showHistory(page: PageWindow): Promise<void> {
  const { document } = page;
  const root = document.querySelector('[data-operations]');
  const fallback = document.querySelector('[data-fallback]');
  if (root === null || fallback === null || typeof DecompressionStream === 'undefined') return;
  // Show the list right away, while it is still empty, so that the content below it shifts less when it fills.
  root.hidden = false;
  fallback.hidden = true;
  const data = (name: string): string => document.querySelector(`[data-${name}]`)?.textContent ?? '';
  const [run, orders] = await Promise.all([unpack(data('run')), unpackOrders(data('orders'))]);
  const outline = JSON.parse(data('history-outline')) as HistoryOutline;
  const state = new ViewState(run, outline.end + (run.isUntimed === true ? 1 : 0));
  keepInAddress(page, state);
  // Start the list last, because it may scroll to an operation, and the views above it must have their final heights by
  // then.
  showPlots(page, state);
  new TimelineView(page, root, state, outline, orders).start();
  new OperationsView(page, root, state, outline.file).start();
  revealQuery(page, state);
}
