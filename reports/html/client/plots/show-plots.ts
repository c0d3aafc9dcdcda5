import type { RunOperations } from '../../../operations/run-operations.ts';
import type { Outline } from '../../../plots/plotted-run.ts';
import type { PageWindow } from '../dom.ts';
import { PlotsView } from './plots-view.ts';

/** Draws the plots once the operations are unpacked. If that is not possible, the fallback text stays visible. */
export async function showPlots(page: PageWindow, data: Promise<RunOperations | null>): Promise<void> {
  const root = page.document.querySelector('[data-plots]');
  const outline = page.document.querySelector('[data-outline]')?.textContent;
  const run = await data;
  if (root === null || run === null || outline == null) return;
  const { summary, ...rest } = JSON.parse(outline) as Outline;
  root.hidden = false;
  const isWhole = run.operations.length === rest.total;
  new PlotsView(page, root, { ...run, ...rest, summary: isWhole ? null : summary }).start();
  for (const element of page.document.querySelectorAll('[data-no-plots]')) element.hidden = true;
}
