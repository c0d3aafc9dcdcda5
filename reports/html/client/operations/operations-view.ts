/** Controls the list of operations: its filters, its rows, and navigation to an operation. */
import { formatCount, pluralize } from '../../../../src/core/format.ts';
import { flags } from '../../../operations/columns.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';
import type { PageElement, PageWindow } from '../dom.ts';
import { operationIn } from '../go-to.ts';
import { Clients, mostClients } from './clients.ts';
import { detailsOf } from './details.ts';
import { type ClusterEvent, eventsOf } from './events.ts';
import { FilterView } from './filter-view.ts';
import { type Filter, everything, matching, showing } from './filter.ts';
import { ListView } from './list-view.ts';
import { RowView } from './row-view.ts';
import { type Row, Rows } from './rows.ts';

export class OperationsView {
  readonly #page: PageWindow;
  readonly #root: PageElement;
  readonly #run: RunOperations;
  readonly #events: readonly ClusterEvent[];
  readonly #filters: FilterView;
  readonly #list: ListView;
  #filter: Filter = everything;
  #rows: Rows;

  constructor(page: PageWindow, root: PageElement, run: RunOperations) {
    const { document } = page;
    const { operations, concurrency } = run;
    this.#page = page;
    this.#root = root;
    this.#run = run;
    this.#events = eventsOf(run);
    this.#rows = this.#listed(everything);
    const clients = concurrency <= mostClients ? new Clients(operations, concurrency) : null;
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
    if (firstImpossible !== -1) this.#list.select(this.#rows.of(firstImpossible), true);
    this.#follow();
  }
  #listed(filter: Filter): Rows {
    const { operations } = this.#run;
    return new Rows(matching(operations, filter), operations.invoked, this.#events);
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
    const id = operationIn(this.#page.location.hash);
    if (id === null) return;
    const { operations } = this.#run;
    const index = operations.id.indexOf(id);
    if (index === -1) {
      this.#part('details').textContent = `Operation ${id} is not included in this page. Look for it in history.jsonl.`;
      `Operation ${id} is not in this page, but it may be in the history.`;
      this.#part('details').scrollIntoView({ block: 'nearest' });
      return;
    }
    if (this.#rows.of(index) === null) {
      const filter = showing(operations, this.#filter, index);
      this.#filters.show(filter);
      this.#apply(filter);
    }
    this.#list.select(this.#rows.of(index), true);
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
      details.append(` · ${detailsOf(this.#run, row.operation)}`);
    }
  }

  #part(name: 'list' | 'count' | 'empty' | 'details'): PageElement {
    return this.#root.querySelector(`[data-${name}]`) as PageElement;
  }
}
