/** A workload defines the operations to generate and the consistency models that can be checked on its histories. */
import type { Operation } from 'knossos-ts';
import type { Json } from '../core/json.ts';
import type { Call } from '../protocol/client.ts';
import type { AnyConsistencyModel, Guarantee, OptionDefinition, ProgramApi } from '../protocol/system.ts';
import type { Generator } from './generator.ts';
import type { Duration } from '../core/time.ts';

export interface Workload {
  readonly name: string;
  readonly summary: string;
  readonly options: readonly OptionDefinition[];
  /** Throws a UsageError if the option values conflict. Each value has already been checked against its range. */
  check?(values: OptionValues): void;
  /** Returns the functions that the workload generates with these options. */
  functions(values: OptionValues): readonly string[];
  /** Whether the key and the input of a call have the form that the workload generates. Validates script files. */
  accepts?(call: Call): boolean;
  /** The functions that change the state without writing a value, such as `increment`. They are not reads. */
  readonly updates?: readonly string[];
  /**
   * Set if a correct system may fail most calls without a fault, for example on followers, during a slow election or
   * because transactions conflict. Coverage then requires a number of successes instead of a fraction.
   */
  readonly mayFailOften?: true;
  /** The consistency models that can be checked on its histories, each with the knossos-ts data type to use. */
  readonly decides: readonly {
    readonly model: AnyConsistencyModel;
    readonly dataModel: string;
    readonly operations: readonly string[];
  }[];
  /**
   * Every run ends by reading each node's local value of every key. If `peeks` is set, the run waits for the nodes to
   * agree for as long as `eventual` allows, regardless of the system's claims.
   */
  readonly peeks?: true;
  /**
   * Checks `eventual` from the final reads, which must be repeated until they show every update or time out. For
   * workloads without `peeks`. `finalFrom` is the history index at which the final reads started.
   */
  settlement?(operations: readonly Operation[], finalFrom: number): Settlement;
  /** The guarantee that the workload checks itself, without a data type of knossos-ts. */
  readonly property?: Property;
  /** Returns remarks about the history, in full sentences, to show next to the verdict. */
  remarks?(operations: readonly Operation[], values: OptionValues, finalFrom?: number): readonly string[];
  /**
   * Returns the generator of the main phase. It must always have a call ready and never end, because the run adds the
   * rate and the time limit.
   */
  generator(plan: WorkloadPlan): Generator;
  /**
   * Returns the generator of the final phase, which runs after every fault has healed. It must end. It receives all
   * events of the main phase before it starts.
   */
  final(plan: WorkloadPlan): Generator;
}

/** A workload for node programs (`--bin`). It has the name and the messages of one of Maelstrom's workloads. */
export interface ProgramWorkload extends Workload {
  readonly api: ProgramApi;
  /** How `harness check` reads the histories that Maelstrom records for this workload. */
  readonly recorded: {
    /** Whether Maelstrom ends the run with final reads. */
    readonly hasFinalPhase?: true;
    /** The functions that must succeed in the history. Default: all functions of the workload. */
    readonly functions?: readonly string[];
    /** Returns a converter for one history. It receives the events in order, and may keep state. */
    converter(): RecordedConverter;
  };
}

export interface RecordedConverter {
  /** Returns the call of an invocation, `skip` to ignore the operation, or null if the workload has no such operation. */
  call(invocation: RecordedEvent): Call | 'skip' | null;
  /** Reconstructs the fields of the node's reply from an `ok` completion that Maelstrom recorded. */
  reply(completion: RecordedEvent, call: Call): { readonly [field: string]: Json };
}

/** A client's event in Maelstrom's history.edn. A keyword in a value is a string with a leading colon. */
export interface RecordedEvent {
  readonly process: number;
  /** Without the colon. */
  readonly f: string;
  readonly value: Json;
  /** All fields of the event, such as `final?`. */
  readonly fields: { readonly [name: string]: Json };
}

/** Whether every acknowledged update eventually reached all nodes. */
export interface Settlement {
  readonly valid: boolean | 'unknown';
  /** One or more sentences, without a final period. */
  readonly summary: string;
}

export interface Property {
  readonly name: Guarantee;
  /**
   * `operations` are sorted by invocation. The final phase consists of those with `called > finalFrom`. `finalFrom` is
   * null if the run was interrupted or had no final phase.
   */
  check(operations: readonly Operation[], finalFrom: number | null): PropertyResult;
}

export type PropertyResult = {
  /** A clause such as `all 512 ids are distinct`. */
  readonly summary: string;
  /** Measurements: `values` for results.json, and the same as lines of text for people. */
  readonly figures?: { readonly values: { readonly [name: string]: Json }; readonly lines: readonly string[] };
} & (
  | {
      /** `unknown` if the history has too little to test the property. The run is then inconclusive. */
      readonly valid: true | 'unknown';
    }
  | { readonly valid: false; readonly violation: PropertyViolation }
);

export interface PropertyViolation {
  /** The usual name of the anomaly, such as `duplicate id`. */
  readonly name: string;
  /** One sentence that names the operations, their nodes and their times. */
  readonly sentence: string;
  /** The operation that reveals the violation. */
  readonly offending: Operation;
  /** The few operations that the offending operation contradicts. */
  readonly others: readonly Operation[];
  /** Set if only the final phase can show this anomaly, so that shrinking must keep that phase. */
  readonly needsFinalPhase?: true;
  /** Set if the only anomaly is an update that had not arrived by the end of the run. More time might resolve it. */
  readonly isOverdue?: true;
}

/** Returns the unknown result for an overdue update. `reason` is a clause that says why it may just have been late. */
export const excuseOverdue = ({ summary, figures }: PropertyResult, reason: string): PropertyResult => ({
  valid: 'unknown',
  summary: `${summary}, but ${reason}, so the nodes may only need more time. Use a lower --rate or, if the machine is busy, --env sim`,
  ...(figures === undefined ? {} : { figures }),
});

export type OptionValues = { readonly [name: string]: string | number | boolean };

export interface WorkloadPlan {
  readonly values: OptionValues;
  /** Operations per second across all processes. */
  readonly rate: number;
  readonly timeLimit: Duration;
  readonly nodeCount: number;
  readonly concurrency: number;
}
