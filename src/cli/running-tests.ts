/**
 * Tells `harness serve` which tests are running: each keeps a small file in `store/running/`, which it renews once a second.
 * One that was killed leaves its file behind, so readers check whether its process is still there.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync, readdirSync, rmSync, rmdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import type { RunningTest } from '../../reports/site/running-test.ts';
import {
  type Liveness,
  type PidScope,
  type ProcessIdentity,
  compareScopes,
  checkLiveness,
  ownIdentity,
  pidScope,
} from '../environments/real/process-table.ts';
import type { Progress } from '../harness/drive/progress.ts';
import { writeAtomically } from '../harness/results/whole-file.ts';
import { phaseText } from './progress.ts';

const number = v.pipe(v.number(), v.finite());
const runningTest: v.GenericSchema<unknown, RunningTest> = v.object({
  title: v.string(),
  about: v.string(),
  startedAt: v.string(),
  status: v.string(),
  done: number,
  counts: v.object({ ok: number, fail: number, info: number }),
  rate: v.nullable(number),
  faults: v.array(v.string()),
});
const file = v.object({
  process: v.object({ pid: v.pipe(v.number(), v.safeInteger(), v.minValue(1)), startedAt: v.string() }),
  scope: v.object({ machine: v.string(), boot: v.string(), namespace: v.string() }),
  test: runningTest,
});

const folderOf = (store: string): string => join(store, 'running');

const every = 1_000;

/** Shows one test until it is closed. Costs a small file a second, and nothing for a test that takes less. */
export class ShownTest implements Disposable {
  readonly #path: string;
  readonly #fixed: Pick<RunningTest, 'title' | 'about' | 'startedAt'>;
  readonly #seconds: number;
  #last: { readonly at: number; readonly operations: number; readonly left: number };
  #owner: { readonly process: ProcessIdentity; readonly scope: PidScope } | null = null;

  /** `seconds`: how long the main phase takes. */
  constructor(store: string, about: Pick<RunningTest, 'title' | 'about'>, seconds: number) {
    this.#path = join(folderOf(store), `${randomUUID()}.json`);
    this.#seconds = seconds;
    this.#last = { at: performance.now(), operations: 0, left: seconds };
    this.#fixed = { ...about, startedAt: new Date().toISOString() };
  }

  show({ phase, counts, active, left }: Progress): void {
    const at = performance.now();
    const isEnd = phase === 'end' && this.#owner !== null;
    if (at - this.#last.at < every && !isEnd) return;
    const operations = counts.ok + counts.fail + counts.info;
    const passed = this.#last.left - left;
    const rate = phase === 'main' && passed > 0 ? (operations - this.#last.operations) / passed : null;
    this.#last = { at, operations, left: phase === 'setup' ? this.#seconds : left };
    const done = phase === 'setup' ? 0 : phase === 'main' ? 1 - Math.min(1, left / this.#seconds) : 1;
    const status = phase === 'end' ? 'checking the history' : phaseText({ phase, left });
    this.#write({ ...this.#fixed, status, done, counts, rate, faults: [...active] });
  }

  /** A disk that is full must not end a test, which has its own ways to say so. */
  #write(test: RunningTest): void {
    if (this.#owner === null) deleteLeft(dirname(this.#path));
    this.#owner ??= { process: ownIdentity(), scope: pidScope() };
    try {
      writeAtomically(this.#path, JSON.stringify({ ...this.#owner, test }));
    } catch {
      // Nobody is told that this test is running.
    }
  }

  [Symbol.dispose](): void {
    if (this.#owner === null) return;
    try {
      rmSync(this.#path, { force: true });
      // Fails while another test has a file in it.
      rmdirSync(dirname(this.#path));
    } catch {
      // Readers ignore what is left, since its process has ended.
    }
  }
}

/** A process of another machine or container cannot be looked up, but it would have written lately. */
const silence = 10_000;

/** The tests that are running now, the oldest first. */
export function runningTests(store: string): readonly RunningTest[] {
  const folder = folderOf(store);
  return namesIn(folder)
    .flatMap((name) => testsIn(join(folder, name)))
    .toSorted((one, other) => (one.startedAt < other.startedAt ? -1 : 1));
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => /^[\da-f-]+\.json$/.test(name));
  } catch {
    return [];
  }
}

function testsIn(path: string): readonly RunningTest[] {
  try {
    const content = contentOf(path);
    const liveness = livenessIn(content);
    const isRunning = liveness === 'unknown' ? Date.now() - statSync(path).mtimeMs < silence : liveness === 'alive';
    return isRunning ? [content.test] : [];
  } catch {
    // It is no such file, or its test has just ended.
    return [];
  }
}

const contentOf = (path: string): v.InferOutput<typeof file> => v.parse(file, JSON.parse(readFileSync(path, 'utf8')));

const livenessIn = (content: v.InferOutput<typeof file>): Liveness =>
  compareScopes(content.scope, pidScope()) === 'same' ? checkLiveness(content.process) : 'unknown';

/** Deletes the files of tests that were killed on this machine. */
function deleteLeft(folder: string): void {
  for (const path of namesIn(folder).map((name) => join(folder, name))) {
    try {
      if (livenessIn(contentOf(path)) === 'dead') rmSync(path, { force: true });
    } catch {
      // What cannot be read may belong to somebody else.
    }
  }
}
