/** Keeps a list of objects up to date, with a watch that is started again whenever it ends. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreErrors } from '../../core/errors.ts';
import type { Kubectl, KubectlStream } from './kubectl.ts';
import type { List, Resource } from './objects.ts';

/** How often a watch is restarted. A broken connection may give no error, and then looks like a lack of changes. */
const watchSeconds = 60;
const retryMs = 1_000;

export class Watch<Item extends Resource> {
  readonly #kubectl: Kubectl;
  readonly #path: string;
  readonly #onChange: () => void;
  #items = new Map<string, Item>();
  #stream: KubectlStream | null = null;
  #isClosed = false;

  constructor(kubectl: Kubectl, path: string, onChange: () => void = () => {}) {
    this.#kubectl = kubectl;
    this.#path = path;
    this.#onChange = onChange;
  }

  get items(): readonly Item[] {
    return [...this.#items.values()];
  }

  /** Resolves once the list is known. */
  async start(): Promise<void> {
    void this.#follow(await this.#list());
  }

  close(): void {
    this.#isClosed = true;
    this.#stream?.stop();
  }

  /** Returns the version of the list. */
  async #list(): Promise<string> {
    const { items, metadata } = await this.#kubectl.get<List<Item>>(this.#path);
    this.#items = new Map(items.map((item) => [item.metadata.uid, item]));
    if (!this.#isClosed) this.#onChange();
    return metadata.resourceVersion ?? '';
  }

  async #follow(first: string): Promise<void> {
    let version: string | null = first;
    while (!this.#isClosed) {
      const pause = sleep(retryMs, null, { ref: false });
      if (version !== null) await this.#watch(version);
      await pause;
      if (!this.#isClosed) version = await this.#list().catch(() => null);
    }
  }

  async #watch(version: string): Promise<void> {
    const url = `${this.#path}?watch=1&resourceVersion=${version}&timeoutSeconds=${watchSeconds}`;
    this.#stream = this.#kubectl.follow(url, watchSeconds + 5);
    createInterface(this.#stream.output).on('line', (line) => {
      // The last line of a broken stream may be incomplete.
      const event = ignoreErrors(() => JSON.parse(line) as { readonly type: string; readonly object: Item });
      if (event === null || event.type === 'ERROR' || this.#isClosed) return;
      if (event.type === 'DELETED') this.#items.delete(event.object.metadata.uid);
      else this.#items.set(event.object.metadata.uid, event.object);
      this.#onChange();
    });
    await this.#stream.ended;
  }
}
