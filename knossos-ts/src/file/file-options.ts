/** The options and result types of `checkFile`. */
import type { CheckOptions } from '../check/options.ts';
import type { FormatName } from '../formats/format.ts';
import type { ReadOptions } from '../formats/read-history.ts';
import type { Value } from '../history/operation.ts';
import type { FileModel } from '../invariants/catalogue.ts';
import type { Analysis } from '../verdict.ts';
import type { TypeMismatch } from './type-mismatch.ts';

export interface FileOptions extends CheckOptions, ReadOptions {
  /**
   * The maximum number of bytes of the file to hold in memory. A larger file is checked in parts of this size. Default:
   * one eighth of Node's heap (`--max-old-space-size`); more for registers and lists if there is free memory.
   */
  readonly bytesAtOnce?: number;
  /** Folder for the parts of a large file. Default: the system's temporary folder. */
  readonly temporaryFolder?: string;
}

export interface CheckFileOptions extends Omit<FileOptions, 'model'> {
  /** The model to check against. Default: detected from the operations. */
  readonly model?: FileModel;
  /** Whether bank accounts may be overdrawn. Default: true if the model is detected, false if it is given. */
  readonly allowNegativeBalances?: boolean;
  /**
   * Whether to treat the reads after the last update as final reads, if the history does not mark any read as final.
   * For an eventual set, an eventual counter or a total queue, an update that is missing from those reads then counts
   * as lost. Default: false.
   */
  readonly finalReads?: boolean;
}

export interface Detection {
  readonly model: FileModel;
  /** The functions of the history, in the order of their first invocation. */
  readonly functions: readonly string[];
  /**
   * How well the model fits the history. `exact`: the model supports all operations. `partial`: the model is only the
   * closest match. `strict`: the model supports all operations but requires linearizability, whereas stores often
   * guarantee only eventual consistency for this data type.
   */
  readonly fit: 'exact' | 'partial' | 'strict';
}

/** Properties of a file that affect how its verdict should be interpreted. */
export interface ReadingFacts {
  /**
   * Describes the first line that is out of timestamp order. Set only if the events have no indices; they are then
   * checked in timestamp order. A violation that occurs only in timestamp order is reported as `unknown`.
   */
  readonly disorder?: string;
  /** False if the file records no real-time order, only the order within each process. Otherwise absent. */
  readonly realTime?: false;
  /**
   * The fields that were ignored although they could change the verdict. A name such as `result.x` means the field `x`
   * inside a result.
   */
  readonly ignoredFields?: readonly string[];
  /** Sentences that say where the reader ignored or reinterpreted other data. Absent if there are none. */
  readonly interpretations?: readonly string[];
}

export interface FileAnalysis extends ReadingFacts, Analysis {
  /** The model that the history was checked against. */
  readonly model: FileModel;
  /** The detected model, if the options specified none. */
  readonly detected?: Detection;
  /** A model that supports all functions in the history, if the specified model does not. */
  readonly suggested?: FileModel;
  readonly format: FormatName;
  /** Whether values were read as `[key value]`. */
  readonly independent: boolean;
  /** Number of events, including those of the nemesis. */
  readonly events: number;
  readonly operations: number;
  /** Number of operations that succeeded. If it is 0, the verdict is `unknown`. */
  readonly succeeded?: number;
  /** Whether any operation observed another process's write. Undefined if unknown. */
  readonly observed?: boolean;
  /**
   * Whether some operation returned a result that the check can verify, such as a read. If not, the verdict is
   * `unknown`.
   */
  readonly hasObservation?: boolean;
  /** Set if updates returned values that the check ignores, such as the previous value. */
  readonly ignoredResults?: {
    readonly count: number;
    readonly first: { readonly operation: number; readonly f: string; readonly result: Value };
  };
  /**
   * A value that was returned with another type than it was written with, such as "4" for 4. The mismatch may be the
   * cause of a violation or of an `unknown` verdict.
   */
  readonly typeMismatch?: TypeMismatch;
  /** Warnings about results that the model allows but that look suspicious. */
  readonly warnings?: readonly string[];
  /**
   * The index of the first final read, if the history marks none and they were inferred from a quiet period. Otherwise
   * absent.
   */
  readonly inferredFinalPhase?: number;
  /** The parse error, if the last event is truncated and was ignored. */
  readonly torn?: string;
  /** Number of parts in which the file was checked; 1 if it fits in memory. */
  readonly parts: number;
  /** The portion of `milliseconds` spent reading the file and, if necessary, partitioning it by key. */
  readonly readMilliseconds: number;
}
