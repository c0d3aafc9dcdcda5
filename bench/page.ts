/**
 * `npm run bench:page`: measures the size of the HTML report for a run of 300,000 operations, and how long Chromium
 * (`/usr/bin/chromium`, or `$CHROMIUM`) takes to open it. The report must stay below 3 MB and open within 2 seconds.
 * Results are in bench/README.md.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { simulation } from '../src/environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../src/run/judge/models/model-reports.ts';
import { expand } from '../src/run/plan/expand.ts';
import type { FinishedRun } from '../src/run/finish.ts';
import { nemeses } from '../nemeses/index.ts';
import { page } from '../reports/html/page.ts';
import { systems } from '../systems/index.ts';
import { workloads } from '../workloads/index.ts';
import { measure } from './figure.ts';
import { runTrial } from '../src/campaigns/trial.ts';

const visits = 5;
const frames = 160;

/**
 * Runs Raft on 5 nodes with the register workload: 10 clients, 5 keys at a time, unique values, partitions and kills.
 */
async function longRun(): Promise<FinishedRun> {
  const environment = simulation();
  const load = { nodeCount: 5, concurrency: '10', rate: 1000, timeLimit: 580 };
  const request = { system: 'raft', nemesis: ['partition', 'kill'], seed: 1, ...load };
  const test = expand(request, { ...environment, reason: '' }, { systems, workloads, nemeses });
  const signal = new AbortController().signal;
  return runTrial({ test, environment, limits: defaultCheckLimits, signal });
}

interface Opening {
  /** Wall-clock seconds until the page lists all operations. */
  readonly real: number;
  /** CPU seconds of the page's main thread, which does nearly all the work. */
  readonly processor: number;
}

async function open(browser: Browser, url: string): Promise<Opening> {
  const tab = await browser.newPage();
  const session = await tab.context().newCDPSession(tab);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const start = performance.now();
  await tab.goto(url);
  await tab.locator('[data-count]', { hasText: 'operations' }).waitFor();
  const real = (performance.now() - start) / 1e3;
  const { metrics } = await session.send('Performance.getMetrics');
  await tab.close();
  return { real, processor: metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN };
}

/** Zooms the history view in and out again, one step per frame, and returns the milliseconds of CPU time per frame. */
async function frameTime(browser: Browser, url: string): Promise<number> {
  const tab = await browser.newPage();
  await tab.goto(url);
  await tab.locator('[data-count]', { hasText: 'operations' }).waitFor();
  await tab.locator('[data-lanes]').scrollIntoViewIfNeeded();
  const session = await tab.context().newCDPSession(tab);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  await tab.evaluate(`(async () => {
    for (let frame = 0; frame < ${frames}; frame++) {
      const wheel = new WheelEvent('wheel', { ctrlKey: true, deltaY: frame < ${frames / 2} ? -25 : 25, clientX: 640 });
      document.querySelector('[data-lanes]').dispatchEvent(wheel);
      await new Promise(requestAnimationFrame);
    }
  })()`);
  const { metrics } = await session.send('Performance.getMetrics');
  await tab.close();
  return ((metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN) * 1e3) / frames;
}

const median = (values: readonly number[]): string =>
  (values.toSorted((one, other) => one - other)[values.length >> 1] ?? Number.NaN).toFixed(2);

const print = (line: string): boolean => process.stdout.write(`${line}\n`);

const { report, history } = await longRun();
let text = '';
const writing = await measure('page', 'operations', async () => {
  text = page(report, history);
  return report.counts.operations;
});
const packed = /data-run>([^<]*)/.exec(text)?.[1] ?? '';
const megabytes = (length: number): string => (length / 1e6).toFixed(2);
print(`operations ${writing.count}`);
print(
  `size       ${megabytes(Buffer.byteLength(text))} MB, of which ${megabytes(packed.length)} MB are the operations`,
);
print(`writing    ${writing.cpuSeconds.toFixed(2)} s of CPU time`);

const folder = await mkdtemp(join(tmpdir(), 'harness-bench-'));
const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
  args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking'],
});
try {
  const file = join(folder, 'index.html');
  await writeFile(file, text);
  const openings: Opening[] = [];
  for (let visit = 0; visit < visits; visit++) openings.push(await open(browser, pathToFileURL(file).href));
  const real = median(openings.map((one) => one.real));
  const processor = median(openings.map((one) => one.processor));
  print(`opening    ${processor} s of CPU time, ${real} s of wall-clock time (medians of ${visits})`);
  print(`zooming    ${(await frameTime(browser, pathToFileURL(file).href)).toFixed(1)} ms of CPU time per frame`);
} finally {
  await browser.close();
  await rm(folder, { recursive: true, force: true });
}
