/** Writes the pages of test runs to a temporary folder and opens them in one browser. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { page } from '../../reports/html/page.ts';
import type { Fixture } from '../../reports/testing/runs.ts';
import { Browser, type Visit, executable } from './chromium.ts';

export class Pages implements AsyncDisposable {
  readonly browser: Browser;
  readonly #folder: string;

  private constructor(browser: Browser, folder: string) {
    this.browser = browser;
    this.#folder = folder;
  }

  static async open(runs: { readonly [name: string]: () => Fixture }): Promise<Pages> {
    const folder = await mkdtemp(join(tmpdir(), 'harness-pages-'));
    const pages = new Pages(await Browser.launch(executable ?? ''), folder);
    for (const [name, make] of Object.entries(runs)) {
      const { run, history } = make();
      await writeFile(pages.path(name), page(run, history));
    }
    return pages;
  }

  path(name: string): string {
    return join(this.#folder, `${name}.html`);
  }

  url(name: string): string {
    return pathToFileURL(this.path(name)).href;
  }

  /** Opens a page. `query` is appended to the URL, for example `?theme=dark`. */
  visit(name: string, query = ''): Promise<Visit> {
    return this.browser.visit(`${this.url(name)}${query}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.browser[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
