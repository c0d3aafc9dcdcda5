/** Runs the timeline of a simulated cluster, and aborts the run on an event storm or an endless step. */
import { HarnessError, Interruption } from '../../core/errors.ts';
import type { ScratchFolder } from './disk/scratch-folder.ts';
import { RealTime } from './runtime/real-time.ts';
import { type StepObserver, Timeline } from './runtime/timeline.ts';
import type { Deployment, Finding, VirtualTime } from '../environment.ts';
import type { ProgramLauncher } from './program/programs.ts';
import { RunawayDetector } from './runaway.ts';
import { StormDetector } from './storm.ts';

/** Settings of the event loop. On virtual time, they do not affect the simulated events. */
export type LoopOptions = { readonly launcher: ProgramLauncher } & (VirtualLoop | { readonly kind: 'real' });

interface VirtualLoop {
  readonly kind: 'virtual';
  readonly yieldEvery: number;
  readonly stormLimit: number;
  readonly stepLimitMs: number;
  readonly isHashed: boolean;
  readonly observe?: StepObserver | undefined;
  readonly abandon?: AbortSignal | undefined;
  readonly cutOff?: AbortSignal | undefined;
}

/** How often a simulation of programs or stores lets Node handle signals, timers and I/O. */
const pollIntervalMs = 5;

/**
 * Creates the detector of endless steps. Creates none if the loop yields after every event, as in async tests, because
 * watching each event would be too slow.
 */
const createRunawayDetector = (
  { system, nodes }: Deployment,
  loop: LoopOptions,
  timeline: Timeline,
): RunawayDetector | undefined =>
  system.kind === 'protocol' && loop.kind === 'virtual' && loop.yieldEvery > 1
    ? new RunawayDetector(timeline, nodes, loop.stepLimitMs)
    : undefined;

export class EventLoop {
  readonly timeline: Timeline;
  readonly virtualTime: VirtualTime | undefined;
  /** Whether a finding has ended the run. */
  isAborted = false;
  readonly #loop: RealTime | (VirtualLoop & { readonly storm: StormDetector });
  /**
   * Detects endless steps. Undefined unless the system is a protocol, because the supervisor enforces the limits for
   * programs and servers.
   */
  readonly #runaways: RunawayDetector | undefined;
  readonly #onFinding: (finding: Finding) => void;

  constructor(deployment: Deployment, options: LoopOptions, onFinding: (finding: Finding) => void) {
    this.#onFinding = onFinding;
    const timeline =
      options.kind === 'virtual' ? new Timeline(options.observe, options.isHashed) : new Timeline(null, false);
    this.timeline = timeline;
    this.#loop =
      options.kind === 'real' ? new RealTime(timeline) : { ...options, storm: new StormDetector(options.stormLimit) };
    const trace: VirtualTime['trace'] = () => ({ events: timeline.events, hash: timeline.hash() });
    this.virtualTime = options.kind === 'virtual' ? { sequencer: timeline, trace } : undefined;
    this.#runaways = createRunawayDetector(deployment, options, timeline);
  }

  /** Undefined on virtual time. */
  get realTime(): RealTime | undefined {
    return this.#loop instanceof RealTime ? this.#loop : undefined;
  }

  /** Runs events until `isDone` or an abort. `scratch` is the folder of the programs or servers, if there are any. */
  async runUntil(isDone: () => boolean, scratch: ScratchFolder | undefined): Promise<void> {
    const loop = this.#loop;
    if (loop instanceof RealTime) return await loop.runUntil(isDone);
    // With programs and stores, the loop yields after every event, for two reasons. A step of a spinning program can
    // take seconds, and signals are handled only between steps. Also, the control requests of a store are promises,
    // which must settle before the next event.
    const yieldEvery = scratch === undefined ? loop.yieldEvery : 1;
    const runEvents = (): void => {
      for (let events = 0; events < yieldEvery && !isDone(); events++) {
        if (!this.timeline.advance())
          throw new HarnessError('The simulation ran out of events before the run was finished.');
        this.#abort(loop.storm.check(this.timeline.now(), this.timeline.events));
        if (this.isAborted || this.#runaways?.shouldReturn === true) return;
      }
    };
    let pollAtMs = 0;
    while (!this.isAborted && !isDone() && loop.cutOff?.aborted !== true) {
      this.watch(runEvents);
      scratch?.requireSpace();
      // Let Node poll for I/O only when that is due. Otherwise yield with `process.nextTick`, which also lets promises
      // settle and costs far less than `setImmediate`.
      const polls = yieldEvery > 1 || performance.now() >= pollAtMs;
      await new Promise((resume) => (polls ? setImmediate(resume) : process.nextTick(resume)));
      if (polls) pollAtMs = performance.now() + pollIntervalMs;
      if (loop.abandon?.aborted === true) throw new Interruption('The run was interrupted.');
    }
  }

  /** Runs the task, and aborts the run if a step in it does not end. */
  watch(task: () => void): void {
    if (this.#runaways === undefined) task();
    else this.#abort(this.#runaways.run(task));
  }

  #abort(finding: Finding | null): void {
    if (finding === null || this.isAborted) return;
    this.#onFinding(finding);
    this.isAborted = true;
  }
}
