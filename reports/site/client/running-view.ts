import type { PageElement, PageWindow } from '../../html/client/dom.ts';
import type { Running, RunningTest } from '../running-test.ts';

/**
 * The window of a page from `harness serve`. Only the policy of that page allows requests, and only to its own server.
 */
export interface ServedWindow extends PageWindow {
  fetch(address: string): Promise<{ json(): Promise<unknown> }>;
}

const every = 1_000;

/** Shows the running tests and polls for updates every second. It does nothing in a page that was opened as a file. */
export function showRunning(page: ServedWindow): void {
  const place = page.document.querySelector('[data-running]');
  if (place === null) return;
  const part = (name: string): PageElement => {
    const found = place.querySelector(`[data-${name}]`);
    if (found === null) throw new Error(`The page has no element for "${name}".`);
    return found;
  };
  const [tests, list, template, fresh, gone] = [
    part('tests'),
    part('list'),
    part('test'),
    part('new'),
    part('disconnected'),
  ];
  let shown: number | null = null;
  const show = (running: Running | null): void => {
    gone.hidden = running !== null;
    tests.hidden = running === null || running.tests.length === 0;
    if (running === null) return;
    list.replaceChildren(...running.tests.map((test) => described(template, test)));
    shown ??= running.resultsAt;
    fresh.hidden = running.resultsAt === shown;
  };
  const ask = async (): Promise<void> => {
    // Keep polling after an error, because the server may be restarted.
    const answer = await page.fetch('/running.json').then(
      async (response) => (await response.json()) as Running,
      () => null,
    );
    show(answer);
    page.setTimeout(() => void ask(), every);
  };
  void ask();
}

function described(template: PageElement, test: RunningTest): PageElement {
  const { counts, done, rate } = test;
  const texts: { readonly [field: string]: string } = {
    title: test.title,
    about: test.about,
    status: test.status,
    operations: grouped(counts.ok + counts.fail + counts.info),
    rate: rate === null ? '–' : `${grouped(Math.round(rate))}/s`,
    outcomes: [counts.ok, counts.fail, counts.info].map(grouped).join(' · '),
    faults: test.faults.join('; ') || 'none',
  };
  const shown = template.cloneNode(true);
  shown.hidden = false;
  for (const place of shown.querySelectorAll('[data-field]'))
    place.textContent = texts[place.dataset['field'] ?? ''] ?? '';
  shown.querySelector('progress')?.setAttribute('value', String(done));
  return shown;
}

const grouped = (number: number): string => number.toLocaleString('en');
