/**
 * Finds the final reads of a history. Only a final read can prove that an eventually consistent object lost an update,
 * because any earlier read may be stale. Only a marker makes a read final for certain: a flag, or the final phase of a
 * run. In a history without markers, the reads after a quiet period are inferred to be final.
 */
import { noRealTime, overlappingCalls, readMark } from '../history/markers.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';

/** The minimum pause between events, in nanoseconds, after which the following reads are inferred to be final. */
export const minQuietPeriod = 5e9;

/**
 * Finds the quiet period that Jepsen and Maelstrom insert before their final reads: a pause that follows all updates
 * and all nemesis events, the last of which healed a fault. No partition, kill or pause may still be active.
 */
export class QuietPeriodFinder<Event extends Pick<HistoryEvent, 'process' | 'type' | 'f' | 'time'>> {
  /** The first invocation after the quiet period, if there is one. */
  next: Event | undefined;
  #lastTime = Infinity;
  #pending = 0;
  #isHealed = true;
  #hasKilled = false;
  #hasStarted = false;
  readonly #activeFaults = new Set<string>();

  /** A fault that the events so far have started and not healed, such as `partition`, or `fault` for other kinds. */
  get activeFault(): string | undefined {
    const [named] = this.#activeFaults;
    return named ?? (this.#hasStarted ? 'fault' : undefined);
  }

  /**
   * Adds the next event of the history. The final phase is normally recognized by the pause that precedes it. Set
   * `isAnnounced` for an invocation that is known to start the final reads, so that no pause is required.
   */
  add(event: Event, isUpdate: boolean, isAnnounced: boolean = false): void {
    const { process, type, time } = event;
    if (process === 'nemesis') {
      // Stopping a node is a fault, whereas stopping a partition heals one.
      const f = event.f
        .replace(/^stop(?=-(node|db|server|process))/, 'kill')
        .replace(/^start(?=-(node|db|server|process))/, 'restart');
      if (f === noRealTime || f === overlappingCalls) return;
      this.#hasKilled ||= f.includes('kill');
      // In Jepsen, `start` restarts killed nodes, and otherwise starts a fault.
      this.#isHealed = /stop|heal|resume|recover|reset|restart/.test(f) || (f === 'start' && this.#hasKilled);
      this.#hasStarted = !this.#isHealed && (this.#hasStarted || /^start(-|$)/.test(f));
      this.#trackFault(f);
      this.next = undefined;
    } else if (type !== 'invoke') this.#pending--;
    else {
      // A gap with a pending call may be a stall of the system.
      const isHealthy = this.#isHealed && this.#activeFaults.size === 0;
      const isQuiet = this.#pending++ === 0 && isHealthy && time - this.#lastTime >= minQuietPeriod;
      if (isUpdate) this.next = undefined;
      else if (isQuiet || (isAnnounced && isHealthy)) this.next ??= event;
    }
    this.#lastTime = time;
  }

  #trackFault(f: string): void {
    const fault = /partition|kill|pause/.exec(f)?.[0];
    if (fault !== undefined) this.#activeFaults[this.#isHealed ? 'delete' : 'add'](fault);
    else if (/^(stop|heal|recover)(-all|-network)?$/.test(f)) this.#activeFaults.clear();
    else if (f.includes('resume')) this.#activeFaults.delete('pause');
    else if (f.includes('start')) this.#activeFaults.delete('kill');
  }
}

/**
 * Selects the final reads of a key. It receives the candidates in invocation order: the reads that are flagged as
 * final, and the reads that follow all updates of the key.
 */
export type FinalPhase = (reads: readonly Operation[]) => readonly Operation[];

/** Returns a `FinalPhase` that selects the reads called after `position`. If `position` is null, no read is final. */
export const finalPhaseAfter =
  (position: number | null): FinalPhase =>
  (reads) =>
    reads.filter(({ called }) => called > (position ?? Infinity));

export class FinalPhaseFinder {
  /** The positions of the invocations that the history flags as final. A drain is final by definition. */
  readonly #flagged = new Set<number>();
  /**
   * The progress of the run, according to the `phase` events that harness records. Undefined if the history has no such
   * events.
   */
  #run: { finalFrom: number | null; isComplete: boolean } | undefined;
  readonly #quiet = new QuietPeriodFinder<HistoryEvent>();
  /** The positions at which the active fault changed. */
  readonly #faults: { readonly from: number; readonly fault: string | undefined }[] = [];

  addNemesis(event: HistoryEvent, position: number): void {
    this.#quiet.add(event, false);
    const fault = this.#quiet.activeFault;
    if (fault !== this.#faults.at(-1)?.fault) this.#faults.push({ from: position, fault });
    const value = readMark(event, 'phase');
    if (value === undefined) return;
    this.#run ??= { finalFrom: null, isComplete: false };
    if (value['phase'] === 'final') this.#run.finalFrom = position;
    // A run that resumes its writes makes its final reads again.
    if (value['phase'] === 'resume') this.#run.finalFrom = null;
    if (value['phase'] === 'end') this.#run.isComplete = value['interrupted'] !== true && value['fellBehind'] !== true;
  }

  /** Adds a client's event. `called` is the position of its invocation, and `name` the model's name for its function. */
  add(event: HistoryEvent, called: number, name: string): void {
    const { f } = event;
    const isRead = name === 'read' || name === 'dequeue' || name === 'drain';
    this.#quiet.add(event, !isRead);
    if (isRead && (event.final === true || /^final/i.test(f) || name === 'drain')) this.#flagged.add(called);
  }

  /** Whether the history belongs to a run that is known to have ended early. */
  get isInterrupted(): boolean {
    return this.#run?.isComplete === false;
  }

  isFlagged({ called }: Operation): boolean {
    return this.#flagged.has(called);
  }

  /**
   * Returns a clause that says why a read cannot show that the replicas failed to converge, if it ran during a fault. A
   * flag does not make such a read final.
   */
  describeFaultDuring({ called }: Pick<Operation, 'called'>): string | undefined {
    const fault = this.#faults.findLast(({ from }) => from < called)?.fault;
    return (
      fault &&
      `the history shows a ${fault} that had not ended by then; heal all faults before the final reads, and record that as a nemesis event such as stop-partition`
    );
  }

  /** Whether harness recorded the history. */
  get hasPhases(): boolean {
    return this.#run !== undefined;
  }

  /**
   * Returns the final phase that starts at `inferredStart`, or else the phase that the history declares. If that phase
   * has no reads and `assumesFinalReads` is set, all reads after the last update are final.
   */
  select(inferredStart: number | undefined, assumesFinalReads: boolean): FinalPhase {
    return (reads) => {
      const final = inferredStart === undefined ? this.#declared(reads) : reads.filter(({ id }) => id >= inferredStart);
      return final.length === 0 && assumesFinalReads ? reads : final;
    };
  }

  #declared(reads: readonly Operation[]): readonly Operation[] {
    if (this.#run !== undefined) return finalPhaseAfter(this.#run.isComplete ? this.#run.finalFrom : null)(reads);
    return reads.filter((read) => this.isFlagged(read));
  }

  /** The index of the invocation that starts the inferred final phase. Undefined if the history has markers. */
  get inferredStart(): number | undefined {
    return this.#run === undefined && this.#flagged.size === 0 ? this.#quiet.next?.index : undefined;
  }
}
