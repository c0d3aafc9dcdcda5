/**
 * The subset of the DOM API that the page script uses. Declaring it here lets the compiler check the script without
 * exposing browser globals to the rest of the harness. It also rules out accidental use of anything else, such as
 * innerHTML or the network.
 */
export interface PageElement {
  textContent: string | null;
  hidden: boolean;
  /** Present on `details` elements only. */
  readonly open?: boolean;
  value: string;
  scrollTop: number;
  readonly clientWidth: number;
  readonly clientHeight: number;
  readonly dataset: { [name: string]: string | undefined };
  readonly classList: { toggle(name: string, on?: boolean): boolean };
  readonly style: { setProperty(name: string, value: string): void };
  readonly previousElementSibling: PageElement | null;
  setAttribute(name: string, value: string): void;
  removeAttribute(name: string): void;
  append(...children: (PageElement | string)[]): void;
  replaceChildren(...children: PageElement[]): void;
  querySelector(selector: string): PageElement | null;
  querySelectorAll(selector: string): Iterable<PageElement>;
  closest(selector: string): PageElement | null;
  cloneNode(deep: true): PageElement;
  remove(): void;
  setPointerCapture(pointer: number): void;
  focus(options?: { readonly preventScroll: boolean }): void;
  scrollIntoView(options: { readonly block: 'nearest' | 'start' }): void;
  addEventListener(type: string, listener: (event: PageEvent) => void): void;
  /** Present on canvas elements only. */
  getContext?(kind: '2d'): CanvasContext;
  /** Present on SVG text elements only. Returns the width in user units. */
  getComputedTextLength?(): number;
  getBoundingClientRect(): {
    readonly left: number;
    readonly top: number;
    readonly bottom: number;
    readonly width: number;
    readonly height: number;
  };
}

export interface CanvasContext {
  fillStyle: string;
  strokeStyle: string;
  font: string;
  textBaseline: 'middle';
  scale(x: number, y: number): void;
  setLineDash(dashes: readonly number[]): void;
  fillRect(x: number, y: number, width: number, height: number): void;
  strokeRect(x: number, y: number, width: number, height: number): void;
  fillText(text: string, x: number, y: number): void;
  measureText(text: string): { readonly width: number };
  beginPath(): void;
  lineTo(x: number, y: number): void;
  rect(x: number, y: number, width: number, height: number): void;
  closePath(): void;
  fill(): void;
  stroke(): void;
  clip(): void;
}

/** The fields that the script reads from events of any type. */
export interface PageEvent {
  readonly key?: string;
  readonly target: PageElement | null;
  readonly clientX: number;
  readonly clientY: number;
  readonly deltaX: number;
  readonly deltaY: number;
  readonly button: number;
  readonly pointerId: number;
  readonly pointerType: string;
  readonly ctrlKey: boolean;
  readonly metaKey: boolean;
  readonly shiftKey: boolean;
  preventDefault(): void;
}

export interface PageDocument {
  readonly documentElement: PageElement;
  createElement(name: string): PageElement;
  createElementNS(namespace: string, name: string): PageElement;
  querySelector(selector: string): PageElement | null;
  querySelectorAll(selector: string): Iterable<PageElement>;
  addEventListener(type: string, listener: (event: PageEvent) => void): void;
}

export interface PageWindow {
  readonly document: PageDocument;
  readonly location: {
    readonly protocol: string;
    readonly pathname: string;
    readonly search: string;
    hash: string;
    replace(address: string): void;
  };
  readonly history: { replaceState(state: null, unused: '', address: string): void };
  readonly devicePixelRatio: number;
  readonly navigator: { readonly clipboard?: { writeText(text: string): Promise<void> } };
  readonly innerWidth: number;
  readonly innerHeight: number;
  addEventListener(type: string, listener: () => void): void;
  dispatchEvent(event: Event): boolean;
  setTimeout(then: () => void, milliseconds: number): unknown;
  requestAnimationFrame(then: () => void): unknown;
  readonly ResizeObserver: new (then: () => void) => { observe(element: PageElement): void; disconnect(): void };
  matchMedia(query: string): {
    readonly matches: boolean;
    addEventListener(type: 'change', listener: () => void): void;
  };
  getSelection(): { selectAllChildren(of: PageElement): void } | null;
}
