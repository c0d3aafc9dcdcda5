/**
 * Detects a protocol that loops or allocates without end, before it hangs or kills the process. The limits apply to the
 * thread's CPU time and to the memory that survives a garbage collection, never to real time. They grow as the run goes
 * on, because a step of a large run may legitimately take long, for example to recover from a long log. Running out of
 * memory counts against the protocol only if a step is clearly endless, because the protocol may just have a large
 * state.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { formatCount } from '../../core/format.ts';
import type { NodeId } from '../../core/ids.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { currentStep, setStepOwner } from '../../protocol/current-step.ts';
import { readProcStat } from '../os/proc-stat.ts';
import type { Timeline } from './runtime/timeline.ts';
import { findSystemPosition, mapStackToSources } from '../source-positions.ts';
import type { Finding } from '../environment.ts';
import { ownWatchdog, tickMs } from './watchdog.ts';

/**
 * The base CPU time limit of one step. The CPU time that the run used before the step is added to the limit. A typical
 * step takes microseconds.
 */
export const defaultStepLimitMs = 3_000;

/**
 * Limits the CPU time for simulating `length` of virtual time to `factor` times the step limit. This catches message
 * storms whose steps get ever slower.
 */
const window = { length: milliseconds(100), factor: 5, minTicks: 20 };

/**
 * The allowed memory growth per step. Steps in the current virtual second get a lower allowance than earlier steps,
 * because a message storm could otherwise fill the heap before it reaches the storm limit.
 */
const maxBytesPerStep = { earlier: 4096, current: 1024 };

const megabyte = 2 ** 20;

/**
 * Each time this many bytes are allocated, the CPU time limit grows by one step limit, because building a large table
 * takes time.
 */
const bytesPerStepLimit = 128 * megabyte;

/**
 * A step counts as endless once it has allocated `bytes`, or has grown a single array to `arrayBytes`. If such an array
 * grew again, V8 would abort the process, whatever the heap limit. Smaller allocations are allowed, because they may be
 * a legitimate large table.
 */
const endless = { bytes: 2000 * megabyte, arrayBytes: 680 * megabyte };

const memoryAdvice =
  'If the protocol needs that much, raise the heap limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES, or use fewer nodes.';

/** A step that has lasted for more than one tick of the watchdog. */
interface LongStep {
  readonly count: number;
  readonly startMs: number;
  ticks: number;
  /**
   * `bytes` is the live memory that the step has added to V8's large object space. `jumps` counts how many times in a
   * row that memory grew by about half, as a growing array does.
   */
  large: { readonly bytes: number; readonly jumps: number };
}

export class RunawayDetector {
  readonly #watchdog = ownWatchdog();
  readonly #timeline: Pick<Timeline, 'now' | 'events'>;
  readonly #nodes: readonly NodeId[];
  readonly #stepLimitMs: number;
  readonly #startMs = threadCpuMs();
  readonly #heapLimit = getHeapStatistics().heap_size_limit;
  /** The memory in use after the first task, which starts the nodes. */
  #startBytes: number | null = null;
  /** The sizes of the heap and of its large object space at the start of the current task. */
  #before = { heap: 0, large: 0 };
  /** The next forced garbage collection waits until this much memory is in use. */
  #collectAt = 0;
  #step: LongStep | null = null;
  /** The current second of virtual time, and the total number of steps at the time that second was first observed. */
  #second = { at: 0, events: 0 };
  #window = { at: 0, startMs: this.#startMs, bytes: usedBytes(), ticks: 0 };

  constructor(timeline: Pick<Timeline, 'now' | 'events'>, nodes: readonly NodeId[], stepLimitMs: number) {
    this.#timeline = timeline;
    this.#nodes = nodes;
    this.#stepLimitMs = stepLimitMs;
  }

  /** Whether the task should return after its current event. */
  get shouldReturn(): boolean {
    return this.#watchdog.hasTicked;
  }

  /**
   * Runs `task`, which processes some events, and returns a finding if a limit is exceeded. After a finding, the state
   * of the nodes is undefined, so no more events may run.
   */
  run(task: () => void): Finding | null {
    this.#before = { heap: heapBytes(), large: largeBytes() };
    const finding = this.#watchdog.run(task, () => this.#checkStep());
    setStepOwner(null);
    // Free the memory that the terminated step has allocated. Otherwise a repeat of the run would start from a higher
    // baseline, and the same memory growth would go undetected.
    if (finding !== null) collectGarbage();
    this.#startBytes ??= usedBytes();
    return finding ?? (this.shouldReturn ? (this.#checkGrowth(this.#startBytes) ?? this.#checkWindow()) : null);
  }

  #checkStep(): Finding | null {
    const { owner, count } = currentStep;
    if (owner === null) return null;
    const now = threadCpuMs();
    if (this.#step?.count !== count) this.#step = { count, startMs: now, ticks: 0, large: { bytes: 0, jumps: 0 } };
    const { startMs } = this.#step;
    const limitMs = this.#limitMs(1, startMs, heapBytes() - this.#before.heap);
    if (++this.#step.ticks * tickMs >= limitMs / 4 && now - startMs >= limitMs)
      return this.#stepFinding(owner, `It was stopped after ${((now - startMs) / 1000).toPrecision(2)} s of CPU time.`);
    const array = this.#findHugeArray(this.#step);
    if (array !== null) return this.#stopAllocation(owner, array, endless.arrayBytes);
    const { heap } = this.#before;
    const bytes = this.#liveBytesAbove(Math.min(heap + this.#heapLimit / 2, 0.7 * this.#heapLimit), heapBytes);
    return bytes === null ? null : this.#stopAllocation(owner, bytes - heap, endless.bytes);
  }

  /**
   * Detects an array that cannot safely grow again, and returns its size, or null if there is none. V8 enlarges an
   * array by half each time. That growth pattern distinguishes it from many separate large objects, and from a single
   * large allocation.
   */
  #findHugeArray(step: LongStep): number | null {
    const maxBytes = Math.min(endless.arrayBytes, this.#heapLimit / 3);
    const measure = (): number => largeBytes() - this.#before.large;
    if (measure() < Math.max(maxBytes / 4, 1.2 * step.large.bytes)) return null;
    collectGarbage();
    const bytes = measure();
    if (bytes < 1.2 * step.large.bytes) return null;
    step.large = { bytes, jumps: bytes >= 1.4 * step.large.bytes ? step.large.jumps + 1 : 0 };
    return bytes >= maxBytes && step.large.jumps >= 2 ? bytes : null;
  }

  #stopAllocation(owner: string, bytes: number, endlessBytes: number): Finding {
    if (bytes >= endlessBytes)
      return this.#stepFinding(owner, `It was stopped after allocating ${formatBytes(bytes)}.`);
    const position = findSystemPosition(new Error());
    const text = `The heap was nearly full when a step of ${owner} had allocated ${formatBytes(bytes)}, so the run was stopped. The step may be in an endless loop${position === null ? '' : ` (${position})`}. ${memoryAdvice}`;
    return this.#runFinding('memory', mapStackToSources(text));
  }

  /** Must be called while the stuck step is still on the stack, because it captures the stack trace. */
  #stepFinding(owner: string, evidence: string): Finding {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 30;
    const error = new Error();
    Error.stackTraceLimit = stackTraceLimit;
    const lines = (error.stack ?? '').split('\n');
    const frames = lines.slice(lines.findIndex((line) => /at <anonymous>:1:\d+$/.test(line)) + 1).slice(0, 10);
    const position = findSystemPosition(error);
    const node = this.#nodes.find((name) => name === owner) ?? '';
    const summary = `a step${node === '' ? ` of ${owner}` : ''} did not end, probably because of an endless loop`;
    const text = [`${summary}${position === null ? '' : ` (${position})`}`, evidence, ...frames].join('\n');
    return { kind: 'runaway', node, at: this.#timeline.now(), text: mapStackToSources(text) };
  }

  #checkGrowth(startBytes: number): Finding | null {
    const { events } = this.#timeline;
    if (this.#timeline.now() - this.#second.at >= seconds(1)) this.#second = { at: this.#timeline.now(), events };
    const earlier = this.#second.events;
    const allowed = maxBytesPerStep.earlier * earlier + maxBytesPerStep.current * (events - earlier);
    const bytes = this.#liveBytesAbove(startBytes + Math.max(this.#heapLimit / 2, allowed), usedBytes);
    if (bytes === null) return null;
    return this.#runFinding(
      'memory',
      `The memory of the nodes grew by ${formatBytes(bytes - startBytes)} in ${formatCount(events)} steps, so the run was stopped. Their state or their messages may grow without bound. ${memoryAdvice}`,
    );
  }

  #checkWindow(): Finding | null {
    const at = this.#timeline.now();
    const now = threadCpuMs();
    if (at - this.#window.at >= window.length) this.#window = { at, startMs: now, bytes: usedBytes(), ticks: 0 };
    const { startMs, bytes } = this.#window;
    const limitMs = this.#limitMs(window.factor, startMs, usedBytes() - bytes);
    // Require the window to span several ticks, so that one long check by the harness is not mistaken for many slow
    // steps.
    if (++this.#window.ticks < window.minTicks || now - startMs < limitMs) return null;
    return this.#runFinding(
      'runaway',
      `the nodes used ${Math.round((now - startMs) / 1000)} s of CPU time within ${window.length / 1e6} ms of virtual time, so the run was aborted; they are probably stuck in an endless loop of messages or timers`,
    );
  }

  #limitMs(factor: number, startMs: number, newBytes: number): number {
    return this.#stepLimitMs * (factor + Math.max(0, newBytes) / bytesPerStepLimit) + (startMs - this.#startMs);
  }

  #runFinding(kind: 'runaway' | 'memory', text: string): Finding {
    return { kind, node: '', at: this.#timeline.now(), text };
  }

  /** Returns the memory in use if it exceeds `maxBytes` even after a garbage collection, and otherwise null. */
  #liveBytesAbove(maxBytes: number, measure: () => number): number | null {
    if (measure() <= Math.max(maxBytes, this.#collectAt)) return null;
    collectGarbage();
    const bytes = measure();
    this.#collectAt = 1.25 * bytes;
    return bytes > maxBytes ? bytes : null;
  }
}

const formatBytes = (bytes: number): string => `${formatCount(Math.round(bytes / megabyte))} MB`;

const heapBytes = (): number => getHeapStatistics().used_heap_size;

const largeBytes = (): number =>
  getHeapSpaceStatistics().reduce(
    (sum, space) => sum + (space.space_name.includes('large') ? space.space_used_size : 0),
    0,
  );

function usedBytes(): number {
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  return heap + buffers;
}

let gc: (() => void) | undefined;

function collectGarbage(): void {
  if (gc === undefined) setFlagsFromString('--expose-gc');
  (gc ??= runInNewContext('gc') as () => void)();
}

/**
 * Returns this thread's CPU time or, if that is unavailable, the CPU time of the whole process. The fallback
 * overestimates, but the error is bounded, because a step must also last for many ticks before it counts as endless.
 */
function threadCpuMs(): number {
  const { threadCpuUsage } = process as { readonly threadCpuUsage?: () => NodeJS.CpuUsage };
  const linux = threadCpuUsage === undefined ? readLinuxCpuMs() : null;
  if (linux !== null) return linux;
  const { user, system } = threadCpuUsage?.() ?? process.cpuUsage();
  return (user + system) / 1000;
}

function readLinuxCpuMs(): number | null {
  const stat = readProcStat('thread-self');
  // Fields 14 and 15 are the user and system time, in hundredths of a second.
  return stat && 10 * (Number(stat[11]) + Number(stat[12]));
}
