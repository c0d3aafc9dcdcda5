import type { PageWindow } from './dom.ts';

/** On narrow screens, collapses the content that should be expanded only on wide screens (see ../fold.ts). */
export function foldOnNarrowScreens(page: PageWindow): void {
  if (!page.matchMedia('screen and (max-width: 720px)').matches) return;
  for (const details of page.document.querySelectorAll('[data-fold="narrow"]')) details.removeAttribute('open');
}
