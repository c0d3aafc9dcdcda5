/** The input from which incidents are built: the failures that the judge has found, and the facts of the run. */
import type { DataTypeName, Operation, Peek, Value } from 'knossos-ts';
import type { NodeWarning } from '../../../core/observed/node-warnings.ts';
import type { Violation } from '../../../protocol/system.ts';
import type { FalseSuspicion } from '../../../report/incident.ts';
import type { FindingReport, ModelReport } from '../../../report/run-report.ts';
import type { Shrinkage } from '../../../report/shrinkage.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import type { MissedWrites } from '../../facts/missed-writes.ts';
import type { RunTimeline } from '../../facts/timeline.ts';
import type { MarkEvent } from '../../history/marks.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import { Aftermaths } from './extent.ts';

export interface Failures {
  /** The model reports, with the counterexamples of all violated keys. */
  readonly models: readonly ModelReport[];
  readonly findings: readonly FindingReport[];
  /**
   * Whether to omit violations of models that the system does not claim. Set after an availability failure, which has
   * no incident. Readers would otherwise mistake those violations for the reason why the run failed.
   */
  readonly onlyClaims?: boolean;
  readonly faults: readonly LoggedFault[];
  readonly timeline: RunTimeline;
  /** The error messages of the run's operations. Default: none. */
  readonly errors?: readonly string[];
  /** Default: none. */
  readonly falseSuspicions?: readonly FalseSuspicion[];
  /** The Byzantine nodes. Default: none. */
  readonly byzantine?: readonly string[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  readonly nodes: readonly string[];
  /** The final value on each node for the key on which the replicas diverge. */
  readonly peeks: readonly Peek[];
  /** The sentence that describes `peeks`. */
  readonly divergence?: string | undefined;
  /** The writes that the final values of the replicas lack. Default: none. */
  readonly lostAtEnd?: readonly Operation[] | undefined;
  /** All stale reads and lost writes of the history. Default: none. */
  readonly missed?: MissedWrites | null;
  /** See `Recording.isIdle`. */
  readonly isIdle?: boolean | undefined;
  /** Set if the run is the result of shrinking. */
  readonly shrunk?: Shrinkage | undefined;
  readonly readLogs: ReadLogs;
  /** The data type used to check individual keys, or undefined if the run was not checked key by key. */
  readonly dataType: DataTypeName | undefined;
  /** The system's hook that suggests a likely cause for a violation. */
  readonly likelyCause?: (violation: Violation) => string | undefined;
  /** The time limit per incident for finding further offending operations, in milliseconds. Defaults to 100. */
  readonly searchTime?: number;
}

export interface RunContext
  extends RunTimeline, Pick<Failures, 'falseSuspicions' | 'byzantine' | 'operations' | 'marks' | 'isIdle' | 'errors'> {
  readonly aftermaths: Aftermaths;
  readonly faults: readonly LoggedFault[];
  readonly shards: GroupHistory;
  readonly warnings: readonly NodeWarning[];
  readonly operationsOn: (key: Value) => readonly Operation[];
  readonly likelyCause?: (violation: Violation) => string | undefined;
}
