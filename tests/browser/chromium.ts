/** Opens files in the system's Chromium, and records the requests and errors of the page. */
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { type BrowserContext, type Page, chromium } from 'playwright-core';

/** The headless shell comes first, because it opens a page with a fraction of the full browser's work. */
const names = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];

/** The first of these browsers that is on the PATH; null if there is none. */
export const executable: string | null =
  names
    .flatMap((name) => (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, name)))
    .find((path) => existsSync(path)) ?? null;

export const whyNoBrowser: string | null = executable === null ? 'Chromium is not on the PATH.' : null;

const flags = [
  '--no-sandbox',
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

export interface Visit {
  readonly page: Page;
  /** Console errors, console warnings and uncaught exceptions. */
  readonly errors: readonly string[];
  /** The URLs of all requests, except `file:` and `data:` URLs. */
  readonly requests: readonly string[];
}

export class Browser implements AsyncDisposable {
  readonly #context: BrowserContext;
  readonly #folder: string;

  private constructor(context: BrowserContext, folder: string) {
    this.#context = context;
    this.#folder = folder;
  }

  static async launch(executablePath: string): Promise<Browser> {
    const folder = await mkdtemp(join(tmpdir(), 'harness-browser-'));
    const options = { executablePath, headless: true, args: flags, acceptDownloads: false };
    return new Browser(await chromium.launchPersistentContext(folder, options), folder);
  }

  async visit(url: string): Promise<Visit> {
    const page = await this.#context.newPage();
    page.setDefaultTimeout(120_000);
    const errors: string[] = [];
    const requests: string[] = [];
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') errors.push(message.text());
    });
    page.on('pageerror', (error) => errors.push(error.message));
    page.on('request', (request) => {
      if (!/^(?:file|data):/.test(request.url())) requests.push(request.url());
    });
    await page.setViewportSize({ width: 1280, height: 900 });
    // Bring the page to the front, because a background page is never laid out. Closing the previous page may just have
    // activated a different one.
    await page.bringToFront();
    await page.goto(url);
    return { page, errors, requests };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#context.close();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
