/** The progress of a running test. */
import type { Phase } from '../history/phase.ts';

/** A snapshot of a running test, for the console and the log. */
export interface Progress {
  readonly phase: Phase;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number; readonly rejected?: number };
  /** Descriptions of the active faults, such as `partition n3 | n1 n2 n4 n5`. */
  readonly active: readonly string[];
  /** Seconds remaining in the main phase. Infinity if a director ends that phase. */
  readonly left: number;
  /** The number of seconds that the replicas still have to converge. Set only while the run waits for that. */
  readonly convergenceLeft?: number | undefined;
  /**
   * What the run is waiting for. `maxWait` is the number of seconds left for a recovery, and may be Infinity. Set in
   * these cases:
   * - Operations have failed for 3 s without a success, except while final reads are retried.
   * - A call of the workload `commands` or `races` has been open for 10 s, or is waiting for differing dumps to agree.
   */
  readonly outage?: { readonly text: string; readonly maxWait: number } | undefined;
  /** Set while the run has seen something that may be a failure. A search must then not drop the run unjudged. */
  readonly pending?: Pending | undefined;
}

export interface Pending {
  /** A noun phrase, such as `a difference in “users”`. */
  readonly text: string;
  /** The key or table in which the dumps differ, if the run is waiting for them to agree. */
  readonly object?: string;
}

const awaited: { readonly [phase in Phase]: string } = {
  setup: 'the cluster to become stable',
  main: 'the main phase to end',
  liveness: 'the healthy nodes to serve',
  heal: 'the faults to heal',
  quiesce: 'the cluster to recover',
  final: 'the final reads',
  converge: 'the replicas to agree',
  resume: 'the writes and restarts of the second recovery',
  end: 'the nodes to stop',
};

/**
 * Describes the time left in the main phase, given in seconds. If too little has been tested, the main phase continues
 * past its time limit, and the time left is then unknown.
 */
export const describeTimeLeft = (left: number): string =>
  left === Infinity ? 'running' : left > 0 ? `${Math.ceil(left)} s left` : 'extended to test more';

/**
 * Describes the progress as a phrase that completes "waiting for", such as "the final reads (9 ok, 0 fail, 1 info)".
 */
export const describeProgress = ({ phase, left, counts: { ok, fail, info } }: Progress): string =>
  `${awaited[phase]} (${phase === 'main' && left < Infinity ? `${describeTimeLeft(left)}; ` : ''}${ok} ok, ${fail} fail, ${info} info)`;
