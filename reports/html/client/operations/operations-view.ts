/** Controls the list of operations: its filters, its rows, and navigation to an operation. */
import { formatCount, pluralize } from '../../../../src/core/format.ts';
import { nameFunction, runCommand } from '../../../../src/core/store-commands.ts';
import { flags } from '../../../operations/columns.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';
import type { PageWindow, PageElement } from '../dom.ts';
import { parseOperationId } from '../go-to.ts';
import { type Change, type ViewState, debounce } from '../view-state.ts';
import { Clients, maxClients } from './clients.ts';
import { describeOperation } from './details.ts';
import { FilterView } from './filter-view.ts';
import { inRange, relaxFilter } from '../operation-filter.ts';
import { ListView } from './list-view.ts';
import { RowView } from './row-view.ts';
import { type ClusterEvent, clusterEvents, type Row, Rows } from './rows.ts';

export class OperationsView {
  readonly #page: PageWindow;
  readonly #root: PageElement;
  readonly #state: ViewState;
  readonly #run: RunOperations;
  readonly #file: string;
  readonly #events: readonly ClusterEvent[];
  readonly #filters: FilterView;
  readonly #list: ListView;
  /**
   * The time range that the list currently shows. During a pan or zoom gesture, it lags behind the range in
   * `ViewState`.
   */
  #range: ViewState['range'];
  #rows: Rows;

  /** `file` is the name of the full history file, to which readers are referred if the page omits operations. */
  constructor(page: PageWindow, root: PageElement, state: ViewState, file: string) {
    const { document } = page;
    const { run } = state;
    const { operations, concurrency } = run;
    this.#page = page;
    this.#root = root;
    this.#state = state;
    this.#run = run;
    this.#file = file;
    this.#events = clusterEvents(run);
    this.#range = state.range;
    this.#rows = this.#listed();
    const clients = concurrency <= maxClients ? new Clients(operations, concurrency) : null;
    root.style.setProperty('--clients', String(clients === null ? 0 : concurrency));
    root.style.setProperty('--row-count', String(operations.length + this.#events.length));
    const marks = [...root.querySelectorAll('[data-mark]')].map((mark) => [mark.dataset['mark'] ?? '', mark] as const);
    const view = new RowView(document, run, clients, new Map(marks));
    this.#list = new ListView(this.#part('list'), this.#rows, view, (row) => this.#onCurrent(row));
    this.#filters = new FilterView(document, root, operations, (filter) => state.setFilter(filter));
    this.#filters.show(state.filter);
  }

  /** Selects the operation in the URL fragment, or else the first impossible operation that is listed. */
  start(): void {
    const { marked, id } = this.#run.operations;
    this.#page.addEventListener('resize', () => this.#list.draw());
    this.#page.addEventListener('hashchange', () => this.#follow());
    const followRange = debounce(this.#page, () => this.#followRange());
    this.#state.subscribe((change) => (change === 'range' ? followRange() : this.#onChange(change)));
    this.#count();
    const impossible = this.#rows.operations.find((index) => ((marked[index] as number) & flags.impossible) !== 0);
    if (impossible !== undefined) this.#state.select(impossible);
    // Go to the operation in the URL fragment, unless the URL's range or filter hides that operation. The range or
    // filter was chosen later than the fragment, so it takes precedence.
    const linked = id.indexOf(parseOperationId(this.#page.location.hash) ?? NaN);
    if (linked === -1 || this.#rows.rowOf(linked) !== null) this.#follow();
  }

  #listed(): Rows {
    const { operations } = this.#run;
    const { matching, range, whole } = this.#state;
    const events = this.#events.filter(({ at }) => range === whole || (at >= range.from && at <= range.to));
    return new Rows(range === whole ? matching : inRange(operations, matching, range), operations.invoked, events);
  }

  #onChange(change: Exclude<Change, 'range'>): void {
    if (change === 'filter') {
      this.#filters.show(this.#state.filter);
      this.#update();
    } else this.#selectRow();
  }

  #followRange(): void {
    if (this.#range !== this.#state.range) this.#update();
  }

  #update(): void {
    this.#range = this.#state.range;
    this.#rows = this.#listed();
    this.#list.show(this.#rows);
    this.#selectRow();
    this.#count();
  }

  #selectRow(): void {
    const { selected } = this.#state;
    this.#list.select(selected === null ? null : this.#rows.rowOf(selected), true);
  }

  #onCurrent(row: Row | null): void {
    this.#describe(row);
    if (row?.kind === 'operation') this.#state.select(row.operation);
  }

  #count(): void {
    const all = this.#run.operations.length;
    const listed = this.#rows.operations.length;
    // The `commands` workload also has a row for each snapshot of the data. Label the total "rows", because it is
    // higher than the number of commands that the rest of the report gives.
    const total = pluralize(all, this.#run.operations.f.names.includes(nameFunction(runCommand)) ? 'row' : 'operation');
    this.#part('count').textContent = listed === all ? total : `${formatCount(listed)} of ${total}`;
    this.#part('empty').hidden = listed > 0;
  }

  /** Navigates to the operation in the URL fragment. */
  #follow(): void {
    const id = parseOperationId(this.#page.location.hash);
    if (id === null) return;
    const { operations } = this.#run;
    const index = operations.id.indexOf(id);
    if (index === -1) {
      this.#part('details').textContent = `Operation ${id} is not included in this page. Look for it in ${this.#file}.`;
      this.#part('details').scrollIntoView({ block: 'nearest' });
      return;
    }
    const state = this.#state;
    state.reveal(index);
    this.#followRange();
    if (this.#rows.rowOf(index) === null) state.setFilter(relaxFilter(operations, state.filter, index));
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
