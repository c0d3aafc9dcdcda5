/** Creates the row elements. Text from the run is only ever inserted as text nodes. */
import { nameFunction, runCommand } from '../../../../src/core/store-commands.ts';
import { formatDuration } from '../../../../src/core/time-format.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';
import { faultClass, functionClass } from '../../marks.ts';
import type { PageDocument, PageElement } from '../dom.ts';
import { Clients } from './clients.ts';
import { leadersAt, displayOutcome } from './details.ts';
import { FaultRail } from './fault-rail.ts';
import type { ClusterEvent, Row } from './rows.ts';

export class RowView {
  readonly #document: PageDocument;
  readonly #run: RunOperations;
  readonly #clients: Clients | null;
  readonly #rail: FaultRail;
  /** The icon of each outcome. */
  readonly #marks: ReadonlyMap<string, PageElement>;

  /** `clients` is null if there are too many clients to show side by side. */
  constructor(
    document: PageDocument,
    run: RunOperations,
    clients: Clients | null,
    marks: ReadonlyMap<string, PageElement>,
  ) {
    this.#document = document;
    this.#run = run;
    this.#clients = clients;
    this.#rail = new FaultRail(run.faults);
    this.#marks = marks;
  }

  /** Creates the element of a row. `next` is the time of the following row. */
  render(row: Row, next: number): PageElement {
    return row.kind === 'event' ? this.#event(row.event, next) : this.#operation(row.operation, next);
  }

  #operation(index: number, next: number): PageElement {
    const { operations } = this.#run;
    const isUntimed = this.#run.isUntimed === true;
    const { f, key, node, process, text, error } = operations;
    const time = operations.invoked[index] as number;
    const latency = operations.latency[index] as number;
    const name = f.names[f.index[index] as number] as string;
    const nodeName = node.names[node.index[index] as number] as string;
    const role = leadersAt(this.#run.leaders, time).find((leader) => leader.node === nodeName)?.role ?? '';
    const { mark, label } = displayOutcome(operations, index);
    // Show a store's command, such as `SET a 1`, without the name of the function that sent it.
    const call =
      name === nameFunction(runCommand) ? [text(index)] : [this.#part('f', name), text(index).slice(name.length)];
    const row = this.#row(time, this.#waiting('operation', index, time, next), [
      this.#cell('process', `process ${process[index]}`),
      this.#cell('node', nodeName, this.#part('more', role)),
      this.#cell('key', key.names[key.index[index] as number] as string),
      this.#cell(`call ${functionClass(name)}`, ...call),
      this.#cell(
        `latency ${functionClass(name)}`,
        isUntimed ? this.#part('') : this.#bar(latency),
        latency === Infinity ? '–' : isUntimed ? String(Math.round(latency)) : formatDuration(latency * 1e9),
      ),
      this.#cell('outcome', this.#icon(mark), this.#part('word', label), this.#part('more', error(index))),
    ]);
    row.setAttribute('data-outcome', mark);
    row.setAttribute('data-go', String(operations.id[index]));
    return row;
  }

  #event({ at, fault, text }: ClusterEvent, next: number): PageElement {
    const last = lowerBound(this.#run.operations.invoked, at) - 1;
    const sign = fault === null ? [] : [this.#part(`swatch ${faultClass(fault)}`)];
    return this.#row(at, this.#waiting('event', last, at, next), [this.#cell('event', ...sign, text)]);
  }

  #row(time: number, waiting: PageElement, cells: readonly PageElement[]): PageElement {
    const row = this.#document.createElement('div');
    row.setAttribute('role', 'row');
    const rail = this.#rail.at(time).map((kind) => this.#part(kind === null ? '' : faultClass(kind)));
    row.append(
      this.#part('rail', ...rail),
      this.#cell('time', time.toFixed(this.#run.isUntimed === true ? 0 : 4)),
      waiting,
      ...cells,
    );
    return row;
  }

  /** Creates a column per client, with a line while its operation is in flight. */
  #waiting(kind: Row['kind'], index: number, from: number, to: number): PageElement {
    const { f } = this.#run.operations;
    const columns = (this.#clients?.during(kind, index, from, to) ?? []).map((waiting) => {
      if (waiting === null) return this.#part('');
      const { operation, starts, continues } = waiting;
      const colour = functionClass(f.names[f.index[operation] as number] as string);
      return this.#part('', this.#part(`${colour} ${starts ? 'starts' : ''} ${continues ? 'continues' : ''}`));
    });
    return this.#part('clients', ...columns);
  }

  /** Creates a latency bar on a logarithmic scale from 0.1 ms to 10 s. */
  #bar(latency: number): PageElement {
    const bar = this.#part('bar');
    bar.style.setProperty('width', `${Math.max(2, Math.min(100, 20 * (Math.log10(latency) + 4)))}%`);
    return this.#part('track', bar);
  }

  #icon(outcome: string): PageElement {
    return this.#marks.get(outcome)?.cloneNode(true) ?? this.#part('');
  }

  #cell(name: string, ...contents: readonly (PageElement | string)[]): PageElement {
    const cell = this.#part(name, ...contents);
    cell.setAttribute('role', 'gridcell');
    return cell;
  }

  #part(name: string, ...contents: readonly (PageElement | string)[]): PageElement {
    const part = this.#document.createElement('span');
    part.setAttribute('class', name);
    part.append(...contents);
    return part;
  }
}
