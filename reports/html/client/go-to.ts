/**
 * Navigates to an operation in the list from anywhere on the page. The URL fragment identifies the operation, so the
 * link can be shared.
 */
import type { PageEvent, PageWindow } from './dom.ts';

const fragment = (id: number | string): string => `#operation-${id}`;

/**
 * Navigates to the operation `id`. The operation list takes the focus, and clears any filters that hide the operation.
 */
export function goTo(page: PageWindow, id: number | string): void {
  const { location } = page;
  if (location.hash === fragment(id)) page.dispatchEvent(new Event('hashchange'));
  // Only the first jump adds an entry to the browser history, so that Back returns to where the reader started.
  else if (parseOperationId(location.hash) === null) location.hash = fragment(id);
  else location.replace(fragment(id));
}

/** Returns the operation id in a URL fragment, or null. */
export function parseOperationId(hash: string): number | null {
  const [, id] = /^#operation-(\d+)$/.exec(hash) ?? [];
  return id === undefined ? null : Number(id);
}

/** Makes every element with `data-go="ID"` navigate to that operation on click and on Enter. */
export function followLinks(page: PageWindow): void {
  const follow = (event: PageEvent): void => {
    const id = event.target?.closest('[data-go]')?.dataset['go'];
    if (id === undefined) return;
    event.preventDefault();
    goTo(page, id);
  };
  page.document.addEventListener('click', follow);
  page.document.addEventListener('keydown', (event) => {
    // On links and buttons, Enter already fires a click.
    if (event.key === 'Enter' && event.target?.closest('a, button') === null) follow(event);
  });
}
