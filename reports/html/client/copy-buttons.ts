import type { PageElement, PageWindow } from './dom.ts';

/**
 * Makes each Copy button copy the text of the preceding element, or select it if the browser denies clipboard access.
 */
export function enableCopyButtons(page: PageWindow): void {
  for (const button of page.document.querySelectorAll('[data-copy]')) enableCopyButton(page, button);
}

function enableCopyButton(page: PageWindow, button: PageElement): void {
  const source = button.previousElementSibling;
  if (source === null) return;
  const flash = (text: string): void => {
    button.textContent = text;
    page.setTimeout(() => (button.textContent = 'Copy'), 1500);
  };
  const select = (): void => {
    page.getSelection()?.selectAllChildren(source);
    flash('Selected');
  };
  button.addEventListener('click', () => {
    const copied = page.navigator.clipboard?.writeText(source.textContent ?? '');
    if (copied === undefined) select();
    else copied.then(() => flash('Copied'), select);
  });
}
