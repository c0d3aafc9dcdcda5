/** Controls the list of operations: its filters, its rows, and navigation to an operation. */
import { formatCount, pluralize } from '../../../../src/core/format.ts';
import { flags } from '../../../operations/columns.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';
import type { PageWindow, PageElement } from '../dom.ts';
import { parseOperationId } from '../go-to.ts';
import { Clients, maxClients } from './clients.ts';
import { describeOperation } from './details.ts';
import { FilterView } from './filter-view.ts';
import { type Filter, noFilter, applyFilter, relaxFilter } from './filter.ts';
import { ListView } from './list-view.ts';
import { RowView } from './row-view.ts';
import { type ClusterEvent, clusterEvents, type Row, Rows } from './rows.ts';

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

class OperationsView {
  readonly #page: PageWindow;
  readonly #root: PageElement;
  readonly #run: RunOperations;
  readonly #events: readonly ClusterEvent[];
  readonly #filters: FilterView;
  readonly #list: ListView;
  #filter: Filter = noFilter;
  #rows: Rows;

  constructor(page: PageWindow, root: PageElement, run: RunOperations) {
    const { document } = page;
    const { operations, concurrency } = run;
    this.#page = page;
    this.#root = root;
    this.#run = run;
    this.#events = clusterEvents(run);
    this.#rows = this.#listed(noFilter);
    const clients = concurrency <= maxClients ? new Clients(operations, concurrency) : null;
    root.style.setProperty('--clients', String(clients === null ? 0 : concurrency));
    const marks = [...root.querySelectorAll('[data-mark]')].map((mark) => [mark.dataset['mark'] ?? '', mark] as const);
    const view = new RowView(document, run, clients, new Map(marks));
    this.#list = new ListView(this.#part('list'), this.#rows, view, (row) => this.#describe(row));
    this.#filters = new FilterView(document, root, operations, (filter) => this.#apply(filter));
  }

  /** Selects the operation in the URL fragment, or else the first impossible operation. */
  start(): void {
    this.#page.addEventListener('resize', () => this.#list.draw());
    this.#page.addEventListener('hashchange', () => this.#follow());
    this.#count();
    const firstImpossible = this.#run.operations.marked.findIndex((marked) => (marked & flags.impossible) !== 0);
    if (firstImpossible !== -1) this.#list.select(this.#rows.rowOf(firstImpossible), true);
    this.#follow();
  }
  #listed(filter: Filter): Rows {
    const { operations } = this.#run;
    return new Rows(applyFilter(operations, filter), operations.invoked, this.#events);
  }

  #apply(filter: Filter): void {
    this.#filter = filter;
    this.#rows = this.#listed(filter);
    this.#list.show(this.#rows);
    this.#count();
  }

  #count(): void {
    const all = this.#run.operations.length;
    const listed = this.#rows.operations.length;
    this.#part('count').textContent =
      listed === all ? pluralize(all, 'operation') : `${formatCount(listed)} of ${pluralize(all, 'operation')}`;
    this.#part('empty').hidden = listed > 0;
  }

  /** Navigates to the operation in the URL fragment. */
  #follow(): void {
    const id = parseOperationId(this.#page.location.hash);
    if (id === null) return;
    const { operations } = this.#run;
    const index = operations.id.indexOf(id);
    if (index === -1) {
      this.#part('details').textContent = `Operation ${id} is not included in this page. Look for it in history.jsonl.`;
      this.#part('details').scrollIntoView({ block: 'nearest' });
      return;
    }
    if (this.#rows.rowOf(index) === null) {
      const filter = relaxFilter(operations, this.#filter, index);
      this.#filters.show(filter);
      this.#apply(filter);
    }
    this.#list.select(this.#rows.rowOf(index), true);
    const list = this.#part('list');
    this.#root.scrollIntoView({ block: 'nearest' });
    list.scrollIntoView({ block: 'nearest' });
    list.focus({ preventScroll: true });
  }

  #describe(row: Row | null): void {
    const details = this.#part('details');
    if (row === null) details.textContent = 'Select an operation to see its details.';
    else if (row.kind === 'event') details.textContent = row.event.text;
    else {
      const link = this.#page.document.createElement('a');
      const id = this.#run.operations.id[row.operation];
      link.setAttribute('href', `#operation-${id}`);
      link.textContent = `Operation ${id}`;
      details.replaceChildren(link);
      details.append(` · ${describeOperation(this.#run, row.operation)}`);
    }
  }

  #part(name: 'list' | 'count' | 'empty' | 'details'): PageElement {
    return this.#root.querySelector(`[data-${name}]`) as PageElement;
  }
}
