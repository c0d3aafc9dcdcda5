import type { OperationColumns } from '../../../operations/columns.ts';
import type { PageDocument, PageElement } from '../dom.ts';
import { type Filter, type Outcome, noFilter } from '../operation-filter.ts';

/**
 * The maximum number of entries in a menu, because longer menus slow browsers down. Omitted entries can still be found
 * with the search field.
 */
const maxOptions = 5000;
const maxFunctions = 12;

/** The filter controls above the list. */
export class FilterView {
  readonly #document: PageDocument;
  readonly #root: PageElement;
  readonly #onChange: (filter: Filter) => void;
  #filter: Filter = noFilter;

  constructor(
    document: PageDocument,
    root: PageElement,
    { process, key, f }: OperationColumns,
    onChange: (filter: Filter) => void,
  ) {
    this.#document = document;
    this.#root = root;
    this.#onChange = onChange;
    const processes = [...new Set(process)].toSorted((one, other) => one - other);
    const keys = [...key.names.entries()].toSorted(([, one], [, other]) => compareKeys(one, other));
    this.#addOptions(
      'process',
      processes.map((number) => [number, `process ${number}`]),
    );
    this.#addOptions(
      'key',
      keys.map(([index, name]) => [index, name === '' ? 'no key' : `key ${name}`]),
    );
    this.#group('f').append(
      ...f.names.slice(0, maxFunctions).map((name, index) => {
        const button = this.#element('button', String(index), name);
        button.setAttribute('type', 'button');
        return button;
      }),
    );
    this.#listen();
    this.show(noFilter);
  }

  /** Sets the controls to match a filter. */
  show(filter: Filter): void {
    this.#filter = filter;
    for (const name of ['process', 'key', 'text'] as const) this.#field(name).value = String(filter[name] ?? '');
    for (const name of ['f', 'outcome'] as const) {
      for (const button of this.#group(name).querySelectorAll('button')) {
        button.setAttribute('aria-pressed', String(button.value === String(filter[name] ?? '')));
      }
    }
  }

  #listen(): void {
    const change = (part: Partial<Filter>): void => {
      this.show({ ...this.#filter, ...part });
      this.#onChange(this.#filter);
    };
    for (const name of ['process', 'key'] as const) {
      const field = this.#field(name);
      field.addEventListener('change', () => change({ [name]: numericValue(field) }));
    }
    const text = this.#field('text');
    text.addEventListener('input', () => change({ text: text.value }));
    for (const button of this.#group('f').querySelectorAll('button')) {
      button.addEventListener('click', () => change({ f: numericValue(button) }));
    }
    for (const button of this.#group('outcome').querySelectorAll('button')) {
      button.addEventListener('click', () =>
        change({ outcome: button.value === '' ? null : (button.value as Outcome) }),
      );
    }
  }

  #addOptions(name: 'process' | 'key', options: readonly (readonly [value: number, text: string])[]): void {
    this.#field(name).append(
      ...options.slice(0, maxOptions).map(([value, text]) => this.#element('option', String(value), text)),
    );
  }

  #element(name: string, value: string, text: string): PageElement {
    const element = this.#document.createElement(name);
    element.value = value;
    element.textContent = text;
    return element;
  }

  #field(name: 'process' | 'key' | 'text'): PageElement {
    return this.#root.querySelector(`[data-field="${name}"]`) as PageElement;
  }

  #group(name: 'f' | 'outcome'): PageElement {
    return this.#root.querySelector(`[data-group="${name}"]`) as PageElement;
  }
}

const numericValue = ({ value }: PageElement): number | null => (value === '' ? null : Number(value));

/** Compares by length first, so that k2 sorts before k10. */
const compareKeys = (one: string, other: string): number =>
  one.length - other.length || (one < other ? -1 : Number(one > other));
