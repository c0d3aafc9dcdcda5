import type { PageElement, PageWindow } from '../../html/client/dom.ts';

/** The selected filters. An empty string matches everything. */
export interface Choice {
  readonly text: string;
  readonly system: string;
  readonly nemesis: string;
  readonly result: string;
}

/** The data attributes of a result element. */
export type ResultData = { readonly [name in 'title' | 'system' | 'nemesis' | 'result']?: string | undefined };

/** Whether a value of `--nemesis` includes the `wanted` nemesis, as `kill:primary` and `all` include `kill`. */
const includesNemesis = (name: string, wanted: string): boolean =>
  name === wanted || name.startsWith(`${wanted}:`) || (name === 'all' && wanted !== 'none');

/** Whether a result matches the filters. Every word of `choice.text` must appear in `content`. */
export function matches(choice: Choice, { system, nemesis, result }: ResultData, content: string): boolean {
  const words = choice.text.toLowerCase().split(/\s+/);
  const found = content.toLowerCase();
  return (
    (choice.system === '' || choice.system === system) &&
    (choice.nemesis === '' || (nemesis ?? '').split(',').some((one) => includesNemesis(one, choice.nemesis))) &&
    (choice.result === '' || choice.result === result) &&
    words.every((word) => found.includes(word))
  );
}

/** Shows the filter controls, and hides the results that do not match. */
export function filterResults(page: PageWindow): void {
  const { document } = page;
  const bar = document.querySelector('[data-filter]');
  if (bar === null) return;
  const controls = [...bar.querySelectorAll('[data-choice]')];
  const results = [...document.querySelectorAll('[data-result]')];
  const groups = [...document.querySelectorAll('[data-group]')];
  const shown = bar.querySelector('[data-shown]');
  const valueOf = (name: keyof Choice): string =>
    controls.find(({ dataset }) => dataset['choice'] === name)?.value ?? '';
  const update = (): void => {
    const choice = {
      text: valueOf('text'),
      system: valueOf('system'),
      nemesis: valueOf('nemesis'),
      result: valueOf('result'),
    };
    const visible = results.filter((result) => show(result, choice));
    const isAll = visible.length === results.length;
    // Without a filter, keep empty groups visible: a matrix whose cells were all skipped has no results.
    for (const group of groups) group.hidden = !isAll && group.querySelector('[data-result]:not([data-off])') === null;
    if (shown !== null) shown.textContent = isAll ? '' : `${visible.length} of ${results.length}`;
  };
  for (const control of controls) control.addEventListener('input', update);
  // After Back, the browser restores the values of the controls later than this script runs, and without an input
  // event.
  page.addEventListener('pageshow', update);
  bar.hidden = false;
  update();
}

function show(result: PageElement, choice: Choice): boolean {
  const isShown = matches(choice, result.dataset, `${result.dataset['title'] ?? ''} ${result.textContent ?? ''}`);
  if (isShown) result.removeAttribute('data-off');
  else result.setAttribute('data-off', '');
  return isShown;
}
