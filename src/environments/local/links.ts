/** The control node's side of the link proxies. It sends commands to their worker thread, in order. */
import { Worker } from 'node:worker_threads';
import { HarnessError, messageOf } from '../../core/errors.ts';
import type { Link } from '../faults.ts';
import { type Body, encodeFrame } from '../../protocol/wire.ts';
import { linkName } from '../link-evidence.ts';
import { compiledPath } from '../os/compiled-path.ts';
import type { ProbeFate, LinkObserver } from '../real/link-checker.ts';
import type { ShapingRule } from '../real/shaping.ts';
import { poll } from '../os/timeouts.ts';
import type { LinkAddress } from './link-proxy.ts';

export type LinkCommand = { readonly id: number } & LinkRequest;

export type LinkRequest =
  | { readonly kind: 'open'; readonly links: readonly LinkAddress[] }
  /** Replaces the set of cut links. */
  | { readonly kind: 'cut'; readonly links: readonly string[] }
  | { readonly kind: 'delay'; readonly link: string; readonly delay: ShapingRule['delay'] }
  | { readonly kind: 'inject'; readonly link: string; readonly frame: string };

export type LinkReport =
  | { readonly kind: 'done'; readonly id: number; readonly error: string | null }
  | { readonly kind: 'probe'; readonly nonce: number; readonly fate: ProbeFate };

/** The number of probe results to remember. */
const fateLimit = 10_000;

export class Links implements LinkObserver {
  readonly #worker = new Worker(compiledPath(new URL('./link-worker.js', import.meta.url)));
  readonly #waiting = new Map<number, { resolve: () => void; reject: (error: Error) => void }>();
  readonly #fates = new Map<number, ProbeFate>();
  #commands = 0;
  #failed: HarnessError | null = null;

  constructor() {
    const fail = (why: string): void => {
      const failed = (this.#failed ??= new HarnessError(`The link proxies have failed: ${why}`));
      for (const { reject } of this.#waiting.values()) reject(failed);
      this.#waiting.clear();
    };
    this.#worker.on('message', (report: LinkReport) => this.#handleReport(report));
    this.#worker.on('error', (error) => fail(messageOf(error)));
    this.#worker.on('exit', () => fail('their worker thread has exited'));
  }

  async open(links: readonly LinkAddress[]): Promise<void> {
    await this.#request({ kind: 'open', links });
  }

  async cut(links: readonly Link[]): Promise<void> {
    await this.#request({ kind: 'cut', links: links.map(linkName) });
  }

  async delay(link: Link, delay: ShapingRule['delay']): Promise<void> {
    await this.#request({ kind: 'delay', link: linkName(link), delay });
  }

  async watch(
    link: Link,
    nonce: number,
    send: (() => Promise<unknown>) | null,
    within: number,
  ): Promise<ProbeFate | null> {
    const [from, to] = link;
    // `send` is null if either node is unavailable. The proxy then injects the probe itself.
    if (send === null)
      await this.#request({ kind: 'inject', link: linkName(link), frame: encodeFrame(from, to, probeBody(nonce)) });
    else await send();
    return await poll(within, () => this.#fates.get(nonce) ?? null);
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  async #request(request: LinkRequest): Promise<void> {
    if (this.#failed !== null) throw this.#failed;
    const id = ++this.#commands;
    await new Promise<void>((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
      this.#worker.postMessage({ ...request, id } satisfies LinkCommand);
    });
  }

  #handleReport(report: LinkReport): void {
    if (report.kind === 'probe') {
      this.#fates.set(report.nonce, report.fate);
      if (this.#fates.size > fateLimit) this.#fates.delete(this.#fates.keys().next().value as number);
      return;
    }
    const waiting = this.#waiting.get(report.id);
    this.#waiting.delete(report.id);
    if (report.error === null) waiting?.resolve();
    else waiting?.reject(new HarnessError(`The link proxies have failed: ${report.error}`));
  }
}

const probeBody = (nonce: number): Body => ({ type: 'harness/probe', nonce }) as Body;
