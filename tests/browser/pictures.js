/**
 * Takes screenshots of reports: node tests/browser/pictures.js FOLDER [RUN...]. All runs are simulated and
 * deterministic, so the screenshots change only when the reports do. Without run names, it captures the full page of
 * every run in both themes, which CI archives. With names, it captures the parts that the docs show (npm run pictures).
 * The name message-diagram stands for the diagram of the run `violated` after shrinking.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

const harness = fileURLToPath(new URL('../../bin/harness', import.meta.url));

/** The arguments of each run, and its exit code. */
const runs = {
  valid: { args: '--system raft --nemesis partition,kill,pause --seed 1', code: 0 },
  violated: { args: '--system raft --bug stale-read --nemesis partition --seed 3', code: 1 },
  lost: { args: '--system raft --bug no-fsync --nemesis kill --seed 1', code: 1 },
  transactions: {
    args: '--system two-phase-commit --bug read-ignores-lock --workload txn-bank --nemesis partition,packets --seed 1',
    code: 1,
  },
  crashed: { args: '--system raft --bug truncate-committed --nemesis packets,kill --seed 1', code: 1 },
  inconclusive: { args: '--system raft --nemesis partition --time-limit 5 --rate 0.2 --seed 1', code: 2 },
  long: { args: '--system craq --nemesis partition,kill --time-limit 600 --seed 1', code: 0 },
};

const [folder, ...names] = process.argv.slice(2);
if (folder === undefined) throw new Error('Usage: node tests/browser/pictures.js FOLDER [RUN...]');
mkdirSync(folder, { recursive: true });
const work = mkdtempSync(join(tmpdir(), 'harness-pictures-'));
const browser = await chromium.launchPersistentContext(join(work, 'profile'), {
  executablePath: findBrowser(),
  headless: true,
  args: ['--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking'],
});
try {
  for (const [name, run] of Object.entries(runs)) {
    if (names.length === 0) {
      const report = runHarness(name, run);
      for (const theme of ['light', 'dark']) await takePage(report, join(folder, `${name}-${theme}.png`), theme);
    } else if (names.includes(name)) await takeParts(runHarness(name, run), join(folder, name));
  }
  if (names.includes('message-diagram')) await takeDiagram(join(folder, 'message-diagram.png'));
} finally {
  await browser.close();
  rmSync(work, { recursive: true, force: true });
}

function findBrowser() {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const found = folders.map((path) => join(path, 'chromium')).find((path) => existsSync(path));
  if (found === undefined) throw new Error('Chromium is not on the PATH. Install it first.');
  return found;
}

/**
 * Runs the harness, and returns the folder of the run.
 * @param {string} name
 * @param {{ args: string, code: number }} run
 */
function runHarness(name, { args, code }) {
  const store = join(work, name);
  let exitCode = 0;
  try {
    const line = [harness, 'test', '--env', 'sim', ...args.split(' '), '--store', store];
    execFileSync(process.execPath, line, { stdio: 'ignore' });
  } catch (error) {
    exitCode = error instanceof Error && 'status' in error ? Number(error.status) : -1;
  }
  if (exitCode !== code) throw new Error(`The run "${name}" exited with ${exitCode} instead of ${code}: ${args}`);
  return realpathSync(join(store, 'latest'));
}

/** @param {string} report @param {string} theme */
async function open(report, theme) {
  const page = await browser.newPage();
  await page.setViewportSize({ width: 1100, height: 900 });
  await page.goto(`${pathToFileURL(join(report, 'index.html')).href}?theme=${theme}`);
  return page;
}

/** @param {string} report @param {string} path @param {string} theme */
async function takePage(report, path, theme) {
  const page = await open(report, theme);
  await page.screenshot({ path, fullPage: true });
  await page.close();
}

/** @param {string} report @param {string} path */
async function takeParts(report, path) {
  await takeSummary(report, `${path}-summary.png`);
  copyFileSync(join(report, 'latency-raw.png'), `${path}-latency.png`);
}

/**
 * Captures only the verdict and the timeline of the first incident. The picture is wide and short, so that the commands
 * below it stay on the README's first screen.
 * @param {string} report
 * @param {string} path
 */
async function takeSummary(report, path) {
  const page = await open(report, 'light');
  await setStyle(page, 'header, main > :not(.verdict), .fold, .key-choice', 'display: none');
  await setStyle(page, 'main', 'max-width: none; padding: 20px 24px 24px');
  await setStyle(page, '.verdict', 'min-height: 0; padding: 0');
  // The timeline is redrawn for the new width.
  await page.setViewportSize({ width: 1400, height: 900 });
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
  await page.locator('main').screenshot({ path });
  await page.close();
}

/**
 * Shrinks a stale read, and captures its message diagram from the partition to the failure.
 * @param {string} path
 */
async function takeDiagram(path) {
  const report = runHarness('message-diagram', runs.violated);
  const store = join(work, 'message-diagram');
  spawnSync(process.execPath, [harness, 'shrink', report, '--for', '600', '--store', store], {
    stdio: 'ignore',
  });
  const shrunk = realpathSync(join(store, 'latest'));
  if (shrunk === report) throw new Error(`The run was not shrunk: ${runs.violated.args}`);
  const page = await open(shrunk, 'light');
  await setStyle(page, 'header, main > :not(#messages), .inspector, .listing', 'display: none');
  await page.setViewportSize({ width: 1520, height: 1400 });
  // Make the diagram exactly as tall as the part from the fault on.
  await page.evaluate(`(async () => {
    const box = (selector) => document.querySelector(selector).getBoundingClientRect();
    const [diagram, viewport] = ['[data-diagram]', '[data-viewport]'].map((one) => document.querySelector(one));
    diagram.style.height = '1300px';
    viewport.scrollTop = 0;
    await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
    const needed = box('[data-canvas]').bottom - box('.entry.is-fault').top + box('[data-heads]').height + 6;
    diagram.style.height = 1300 + needed - viewport.clientHeight + 'px';
    viewport.scrollTop = viewport.scrollHeight;
    await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  })()`);
  await page.mouse.move(0, 0);
  await page.locator('[data-messages]').screenshot({ path });
  await page.close();
}

/**
 * Sets the inline style of all matching elements. The report's content security policy does not allow style tags.
 * @param {import('playwright-core').Page} page
 * @param {string} selector
 * @param {string} style
 */
async function setStyle(page, selector, style) {
  await page.locator(selector).evaluateAll((elements, text) => {
    for (const element of elements) Object.assign(element.style, { cssText: text });
  }, style);
}
