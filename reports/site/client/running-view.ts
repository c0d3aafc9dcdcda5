import type { PageElement, PageWindow } from '../../html/client/dom.ts';
import type { Running, RunningTest } from '../running-test.ts';

/**
 * The window of the index page when `harness serve` serves it. No other page may send requests. This page's Content
 * Security Policy allows them, but only to its own server.
 */
export interface ServedWindow extends PageWindow {
  fetch(address: string): Promise<{ json(): Promise<unknown> }>;
}

const pollInterval = 1_000;

/** Shows the running tests and polls for updates every second. It does nothing in a page that was opened as a file. */
export function showRunning(page: ServedWindow): void {
  const element = page.document.querySelector('[data-running]');
  if (element === null) return;
  const part = (name: string): PageElement => {
    const found = element.querySelector(`[data-${name}]`);
    if (found === null) throw new Error(`The page has no element for "${name}".`);
    return found;
  };
  const tests = part('tests');
  const list = part('list');
  const template = part('test');
  const fresh = part('new');
  const disconnected = part('disconnected');
  let shown: number | null = null;
  const show = (running: Running | null): void => {
    disconnected.hidden = running !== null;
    tests.hidden = running === null || running.tests.length === 0;
    if (running === null) return;
    list.replaceChildren(...running.tests.map((test) => renderTest(template, test)));
    shown ??= running.resultsAt;
    fresh.hidden = running.resultsAt === shown;
  };
  const poll = async (): Promise<void> => {
    // Keep polling after an error, because the server may be restarted.
    const status = await page.fetch('/running.json').then(
      async (response) => (await response.json()) as Running,
      () => null,
    );
    show(status);
    page.setTimeout(() => void poll(), pollInterval);
  };
  void poll();
}

function renderTest(template: PageElement, test: RunningTest): PageElement {
  const { counts, done, rate } = test;
  const texts: { readonly [field: string]: string } = {
    title: test.title,
    about: test.about,
    status: test.status,
    operations: formatNumber(counts.ok + counts.fail + counts.info),
    rate: rate === null ? '–' : `${formatNumber(Math.round(rate))}/s`,
    outcomes: [counts.ok, counts.fail, counts.info].map(formatNumber).join(' · '),
    faults: test.faults.join('; ') || 'none',
  };
  const shown = template.cloneNode(true);
  shown.hidden = false;
  for (const element of shown.querySelectorAll('[data-field]'))
    element.textContent = texts[element.dataset['field'] ?? ''] ?? '';
  shown.querySelector('progress')?.setAttribute('value', String(done));
  return shown;
}

const formatNumber = (number: number): string => number.toLocaleString('en');
