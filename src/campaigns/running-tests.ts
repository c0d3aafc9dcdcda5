/**
 * Tracks running tests for `harness serve`. Each test rewrites a small status file in `store/running/` once per second.
 * A killed test leaves its file behind, so readers check whether its process still exists.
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
import { type Progress, describeTimeLeft } from '../run/drive/progress.ts';
import { writeAtomically } from '../run/results/atomic-write.ts';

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

const phases = {
  setup: 'waiting for the cluster to start',
  main: 'main phase',
  liveness: 'waiting for the healthy nodes to make progress',
  heal: 'healing faults',
  quiesce: 'waiting for the cluster to recover',
  final: 'final reads',
  converge: 'waiting for the replicas to converge',
  resume: 'second recovery',
  end: 'finished',
} as const;

/** Returns the remaining time during the main phase (`38 s left`), otherwise the name of the phase (`final reads`). */
export function phaseText({ phase, left, outage, convergenceLeft }: Omit<Progress, 'counts' | 'active'>): string {
  if (convergenceLeft !== undefined)
    return `waiting up to ${Math.ceil(convergenceLeft)} s for the replicas to converge`;
  const wait = left === 0 && (phase === 'main' || phase === 'quiesce') ? (outage?.maxWait ?? Infinity) : Infinity;
  if (wait < Infinity) return `waiting up to ${Math.ceil(wait)} s for the cluster to recover`;
  return phase === 'main' ? describeTimeLeft(left) : phases[phase];
}

const statusFolder = (store: string): string => join(store, 'running');

const updateIntervalMs = 1_000;

/** Publishes the status of one test until it is disposed. A test that ends within a second writes nothing. */
export class StatusFile implements Disposable {
  readonly #path: string;
  readonly #fixed: Pick<RunningTest, 'title' | 'about' | 'startedAt'>;
  readonly #seconds: number;
  #last: { readonly at: number; readonly operations: number; readonly left: number };
  #owner: { readonly process: ProcessIdentity; readonly scope: PidScope } | null = null;

  /** `seconds` is the length of the main phase. */
  constructor(store: string, about: Pick<RunningTest, 'title' | 'about'>, seconds: number) {
    this.#path = join(statusFolder(store), `${randomUUID()}.json`);
    this.#seconds = seconds;
    this.#last = { at: performance.now(), operations: 0, left: seconds };
    this.#fixed = { ...about, startedAt: new Date().toISOString() };
  }

  show({ phase, counts, active, left, outage }: Progress): void {
    const at = performance.now();
    const isEnd = phase === 'end' && this.#owner !== null;
    if (at - this.#last.at < updateIntervalMs && !isEnd) return;
    const operations = counts.ok + counts.fail + counts.info;
    const passed = this.#last.left - left;
    const rate = phase === 'main' && passed > 0 ? (operations - this.#last.operations) / passed : null;
    this.#last = { at, operations, left: phase === 'setup' ? this.#seconds : left };
    const done = phase === 'setup' ? 0 : phase === 'main' ? 1 - Math.min(1, left / this.#seconds) : 1;
    const status = phase === 'end' ? 'checking the history' : phaseText({ phase, left, outage });
    this.#write({ ...this.#fixed, status, done, counts, rate, faults: [...active] });
  }

  /** Ignores write errors, because the test itself reports a full disk. */
  #write(test: RunningTest): void {
    if (this.#owner === null) deleteStaleFiles(dirname(this.#path));
    this.#owner ??= { process: ownIdentity(), scope: pidScope() };
    try {
      writeAtomically(this.#path, JSON.stringify({ ...this.#owner, test }));
    } catch {
      // Ignore the error. The test is then merely missing from the list of running tests.
    }
  }

  [Symbol.dispose](): void {
    if (this.#owner === null) return;
    try {
      rmSync(this.#path, { force: true });
      // Remove the folder too. This fails harmlessly if another test still has a file in it.
      rmdirSync(dirname(this.#path));
    } catch {
      // Readers ignore a leftover file once its process has exited.
    }
  }
}

/**
 * A test on another machine or in a container has a process that cannot be looked up. Such a test counts as running
 * until its status file is this old.
 */
const staleAfterMs = 10_000;

/** Returns the running tests, oldest first. */
export function listRunningTests(store: string): readonly RunningTest[] {
  const folder = statusFolder(store);
  return listStatusFiles(folder)
    .flatMap((name) => readIfRunning(join(folder, name)))
    .toSorted((one, other) => (one.startedAt < other.startedAt ? -1 : 1));
}

function listStatusFiles(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => /^[\da-f-]+\.json$/.test(name));
  } catch {
    return [];
  }
}

function readIfRunning(path: string): readonly RunningTest[] {
  try {
    const content = readStatusFile(path);
    const liveness = ownerLiveness(content);
    const isRunning =
      liveness === 'unknown' ? Date.now() - statSync(path).mtimeMs < staleAfterMs : liveness === 'alive';
    return isRunning ? [content.test] : [];
  } catch {
    // The file is invalid, or its test has just ended.
    return [];
  }
}

const readStatusFile = (path: string): v.InferOutput<typeof file> =>
  v.parse(file, JSON.parse(readFileSync(path, 'utf8')));

const ownerLiveness = (content: v.InferOutput<typeof file>): Liveness =>
  compareScopes(content.scope, pidScope()) === 'same' ? checkLiveness(content.process) : 'unknown';

/** Deletes the files of tests that were killed on this machine. */
function deleteStaleFiles(folder: string): void {
  for (const path of listStatusFiles(folder).map((name) => join(folder, name))) {
    try {
      if (ownerLiveness(readStatusFile(path)) === 'dead') rmSync(path, { force: true });
    } catch {
      // Keep an unreadable file, because it may belong to another user.
    }
  }
}
