import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { page as pageOfRun } from '../../reports/html/page.ts';
import { buildListing } from '../../reports/site/listing.ts';
import { indexPage } from '../../reports/site/page.ts';
import type { Running, RunningTest } from '../../reports/site/running-test.ts';
import { violated } from '../../reports/testing/runs.ts';
import { createResultsServer } from '../../src/cli/commands/serve-http.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { recordOf } from '../../src/report/testing/rows.ts';
import { Browser, executable, whyNoBrowser } from './chromium.ts';
import { lowContrast } from './contrast.ts';

// oxlint-disable-next-line no-console
if (executable === null) console.log('Skipped the browser tests of the index page: chromium is not on the PATH.');

const folder = 'raft-register-partition/20270102T020000.000Z';
const cell = (system: string, nemesis: string) => ({
  title: `${system} × ${nemesis}`,
  plan: `--system ${system} --nemesis ${nemesis}`,
  system,
  nemesis,
});
const cells = [cell('raft', 'partition'), cell('raft', 'kill'), cell('craq', 'partition'), cell('craq', 'kill')];
const sentence = 'While n5 (primary) was cut off, process 4 read null from key k5, although 1 had been written.';
const failed = { ...cells[0], exitCode: 1, folder, sentence, during: 'partition n5 | n1 n2 n3 n4' } as const;
const listing = buildListing(
  [
    recordOf(1, cells, 'matrix'),
    recordOf(2, [failed, ...cells.slice(1)], 'matrix'),
    recordOf(3, cells, 'matrix'),
    recordOf(4, [cell('quorum', 'pause')]),
    { ...recordOf(5, [], 'matrix'), skipped: [{ title: 'raft × disk', reason: 'The disk cannot fail here.' }] },
  ],
  (run) => run === folder,
);
const content = (isServed: boolean): string => indexPage({ listing, store: 'store', version: '0.1.0', isServed });

const command = `harness replay /ci/store/${folder} --store /ci/store`;

const raft: RunningTest = {
  title: 'raft × kill',
  about: 'local, seed 7',
  startedAt: '2027-01-05T02:00:00.000Z',
  status: '15 s left',
  done: 0.75,
  counts: { ok: 1200, fail: 30, info: 4 },
  rate: 98.7,
  faults: ['kill n2', 'partition n1 (primary) | n2 n3'],
};

let browser: Browser;
let store: string;

describe('the index page of a results folder', needs(whyNoBrowser), () => {
  beforeAll(async () => {
    store = mkdtempSync(join(tmpdir(), 'harness site-'));
    mkdirSync(join(store, folder), { recursive: true });
    const { run, history } = violated();
    writeFileSync(join(store, folder, 'index.html'), pageOfRun({ ...run, name: folder, command }, history));
    for (const parent of ['', dirname(folder)]) symlinkSync(join(store, folder), join(store, parent, 'latest'));
    writeFileSync(join(store, 'index.html'), content(false));
    browser = await Browser.launch(executable ?? '');
  });
  afterAll(async () => {
    await browser?.[Symbol.asyncDispose]();
    rmSync(store, { recursive: true, force: true });
  });

  test('links from a recovered plan to its last failure, without a server', async () => {
    const { page, errors, requests } = await browser.visit(pathToFileURL(join(store, 'index.html')).href);
    await page.getByRole('list', { name: 'Needs attention' }).getByRole('link', { name: 'Last failure' }).click();
    await expect.poll(() => page.title()).toMatch(/^Invalid · raft/);
    expect({ errors, requests }).toEqual({ errors: [], requests: [] });
    await page.close();
  });

  test('shows only the results that match the filters', async () => {
    const { page } = await browser.visit(pathToFileURL(join(store, 'index.html')).href);
    const shown = page.locator('[data-result]:visible');
    // The failure and the recovery each have a cell in a grid, and an explanation.
    expect(await shown.count()).toBe(15);
    const nothing = page.getByText('1 cell skipped');
    expect(await nothing.isVisible()).toBe(true);
    await page.getByLabel('Verdict').selectOption('Failed');
    expect(await shown.count()).toBe(2);
    expect(await nothing.isVisible()).toBe(false);
    expect(await page.locator('[data-shown]').innerText()).toBe('2 of 15');
    await page.getByLabel('Verdict').selectOption('');
    await page.getByLabel('Search').fill('pause');
    expect(await shown.allInnerTexts()).toEqual([expect.stringContaining('quorum × pause')]);
    await page.close();
  });

  test('applies the filter that the browser restores after Back', async () => {
    const { page } = await browser.visit(pathToFileURL(join(store, 'index.html')).href);
    await page.getByLabel('Verdict').selectOption('Failed');
    await page.locator('[data-result]:visible a').first().click();
    await expect.poll(() => page.title()).toMatch(/^Invalid/);
    await page.goBack();
    await expect.poll(() => page.locator('[data-shown]').innerText()).toBe('2 of 15');
    await page.close();
  });

  test.each([folder, 'latest', `${dirname(folder)}/latest`])('is linked from the page in %s', async (path) => {
    const { page } = await browser.visit(pathToFileURL(join(store, path, 'index.html')).href);
    await page.getByTitle('All runs').click();
    await expect.poll(() => page.url()).toBe(pathToFileURL(join(store, 'index.html')).href);
    await page.close();
  });

  test('has pages whose commands name the folder where they are now', async () => {
    const { page } = await browser.visit(pathToFileURL(join(store, folder, 'index.html')).href);
    expect(await page.locator('.command code').innerText()).toBe(`harness replay '${join(store, folder)}'`);
    await page.setViewportSize({ width: 390, height: 844 });
    expect(await page.getByTitle('All runs').innerText()).toBe('‹ All runs');
    expect((await page.getByTitle('All runs').boundingBox())?.height).toBeGreaterThanOrEqual(44);
    await page.close();
  });

  test('has a result on the first screen of a phone', async () => {
    const { page } = await browser.visit(pathToFileURL(join(store, 'index.html')).href);
    await page.setViewportSize({ width: 390, height: 844 });
    const { y, height } = (await page.locator('[data-result]').first().boundingBox())!;
    expect(y + height).toBeLessThan(600);
    await page.close();
  });

  test.each(['light', 'dark'])('is readable in the %s theme on a phone and on a desktop', async (theme) => {
    const { page } = await browser.visit(`${pathToFileURL(join(store, 'index.html')).href}?theme=${theme}`);
    await page.locator('#trends summary').click();
    for (const width of [390, 1280]) {
      await page.setViewportSize({ width, height: 900 });
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
      expect(await page.evaluate(lowContrast)).toEqual([]);
    }
    await page.close();
  });

  test('shows the running tests under harness serve', async () => {
    let running: Running = { tests: [raft], resultsAt: 1 };
    const server = createResultsServer({ store, page: () => content(true), running: () => running }).listen(
      0,
      '127.0.0.1',
    );
    await once(server, 'listening');
    const { page, errors } = await browser.visit(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    const tests = page.getByRole('region', { name: 'Running now' }).getByRole('article');
    await expect
      .poll(() => tests.allInnerTexts())
      .toEqual([expect.stringMatching(/^raft × kill\s+local, seed 7 · 15 s left\s/)]);
    expect(await tests.getByRole('definition').allInnerTexts()).toEqual([
      '1,234',
      '99/s',
      '1,200 · 30 · 4',
      'kill n2; partition n1 (primary) | n2 n3',
    ]);
    running = { tests: [], resultsAt: 2 };
    await page.getByRole('link', { name: 'Reload' }).click();
    await expect.poll(() => page.getByRole('status').innerText()).toBe('');
    expect(await tests.count()).toBe(0);
    await page.getByRole('link', { name: 'Last failure' }).click();
    await expect.poll(() => page.title()).toMatch(/^Invalid · raft/);
    expect(errors).toEqual([]);
    await page.close();
    server.closeAllConnections();
    server.close();
  });
});
