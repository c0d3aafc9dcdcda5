/**
 * Keeps the time range and the filter in the query of the URL, as in `?from=2.4&to=2.6&key=k1`. The fragment stays free
 * for links to sections and operations.
 */
import { flags, outcomes } from '../../operations/columns.ts';
import type { PageWindow } from './dom.ts';
import { parseOperationId } from './go-to.ts';
import { type Outcome, inRange } from './operation-filter.ts';
import { type ViewState, debounce } from './view-state.ts';

/** Applies the URL to the state, and then updates the URL whenever the state changes. */
export function keepInAddress(page: PageWindow, state: ViewState): void {
  applyQuery(page.location.search, state);
  let hasNewFilter = false;
  const write = (): void => {
    const { pathname, search, hash } = page.location;
    const query = formatQuery(search, state);
    // When the filter changes, drop a fragment that points to another section. Also drop one whose operation is no
    // longer listed. A copied URL should open at the filtered history.
    const isElsewhere = hasNewFilter && parseOperationId(hash) === null && hash !== '#operations';
    const fragment = isElsewhere || linksToHidden(hash, state) ? '' : hash;
    hasNewFilter = false;
    if (query !== search || fragment !== hash) page.history.replaceState(null, '', `${pathname}${query}${fragment}`);
  };
  const writeSoon = debounce(page, write);
  state.subscribe((change) => {
    hasNewFilter ||= change === 'filter';
    if (change !== 'selection') writeSoon();
  });
  // Back and Forward restore an earlier query without changing the view, so rewrite the query to match the view.
  page.addEventListener('popstate', writeSoon);
}

/** Whether the fragment names an operation that the filter or the time range hides. */
function linksToHidden(hash: string, { run: { operations }, matching, range }: ViewState): boolean {
  const index = operations.id.indexOf(parseOperationId(hash) ?? NaN);
  return index !== -1 && !inRange(operations, matching, range).includes(index);
}

/**
 * Scrolls to the history if the URL's query string sets a filter, or to the plots if it sets only a time range. Does
 * nothing if the URL has a fragment that leads somewhere. Call it once the views are drawn.
 */
export function revealQuery({ document, location }: PageWindow, state: ViewState): void {
  const { filter, range, whole } = state;
  const isFiltered = Object.values(filter).some((value) => value !== null && value !== '');
  if ((location.hash !== '' && !linksToHidden(location.hash, state)) || (!isFiltered && range === whole)) return;
  const plots = isFiltered ? null : document.querySelector('#plots');
  (plots ?? document.querySelector('#operations'))?.scrollIntoView({ block: 'start' });
}

/** Applies a query. Values that are malformed, or that name nothing in the history, are ignored. */
export function applyQuery(search: string, state: ViewState): void {
  const query = new URLSearchParams(search);
  const { key, f, process } = state.run.operations;
  const number = (name: string): number | null => {
    const value = Number.parseFloat(query.get(name) ?? '');
    return Number.isFinite(value) ? value : null;
  };
  const indexIn = (names: readonly string[], name: string): number | null => {
    const index = names.findIndex((one) => one === query.get(name));
    return index === -1 ? null : index;
  };
  const from = number('from');
  const to = number('to');
  const wanted = number('process');
  if (from !== null && to !== null && from < to) state.setRange({ from, to });
  const known: readonly Outcome[] = [...outcomes, ...(Object.keys(flags) as Outcome[])];
  state.setFilter({
    process: wanted !== null && process.includes(wanted) ? wanted : null,
    key: indexIn(key.names, 'key'),
    f: indexIn(f.names, 'f'),
    outcome: known.find((outcome) => outcome === query.get('outcome')) ?? null,
    text: query.get('search') ?? '',
  });
}

/** Returns `search` with the parameters of the state. Other parameters, such as the theme, are kept. */
export function formatQuery(search: string, { run, range, whole, filter }: ViewState): string {
  const query = new URLSearchParams(search);
  const { key, f } = run.operations;
  // Use enough decimals to keep the rounding error below one pixel.
  const decimals = Math.max(0, Math.ceil(4 - Math.log10(range.to - range.from)));
  const time = (value: number): number | null => (range === whole ? null : Number(value.toFixed(decimals)));
  const values = {
    from: time(range.from),
    to: time(range.to),
    process: filter.process,
    key: key.names[filter.key ?? -1] ?? null,
    f: f.names[filter.f ?? -1] ?? null,
    outcome: filter.outcome,
    search: filter.text === '' ? null : filter.text,
  };
  for (const [name, value] of Object.entries(values)) {
    if (value === null) query.delete(name);
    else query.set(name, String(value));
  }
  const text = query.toString();
  return text === '' ? '' : `?${text}`;
}
