/** A workload defines the operations to generate and the consistency models that can be checked on its histories. */
import type { Operation } from 'knossos-ts';
import type { Json } from '../core/json.ts';
import type { CommandTally } from '../core/command-tally.ts';
import type { CommandEvidences } from '../core/command-evidence.ts';
import type { CommandSteps, NodeSetup, StoreSetup } from '../core/command-steps.ts';
import type { Call } from '../protocol/client.ts';
import type { AnyConsistencyModel, Guarantee } from '../protocol/guarantees.ts';
import type { OptionDefinition } from '../protocol/option-definition.ts';
import type { ProgramApi, System } from '../protocol/system.ts';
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
  /** The name of the option that, if set to 0, leaves all reads to the final phase. */
  readonly readOption?: string;
  /** Returns the further functions that a client needs, which the history records under one of `functions`. */
  needs?(values: OptionValues): readonly string[];
  /**
   * Whether the key and the input of a call have the form that the workload generates. Used to validate script files.
   */
  accepts?(call: Call): boolean;
  /**
   * The functions that change the state without writing a specific value, such as `increment`. Listing them here keeps
   * them from being treated as reads.
   */
  readonly updates?: readonly string[];
  /**
   * Set if a correct system may fail most calls even without a fault, for example on followers, during a slow election
   * or because transactions conflict. The coverage check then requires a minimum number of successful calls instead of
   * a minimum fraction.
   */
  readonly mayFailOften?: true;
  /**
   * The consistency models that can be checked on the workload's histories, each with the knossos-ts data type to use.
   * An entry for `linearizable` also serves a claim of `sequential`.
   */
  readonly decides: readonly {
    readonly model: AnyConsistencyModel;
    readonly dataModel: string;
    readonly operations: readonly string[];
    /** The defaults of the workload's options in a run that claims only this model. Such a run checks no other model. */
    readonly defaults?: OptionValues;
  }[];
  /**
   * Every run ends by reading each node's local value of every key. If `peeks` is set, the run also waits for the nodes
   * to agree, whatever the system claims. The wait lasts at most as long as the `eventual` model allows.
   */
  readonly peeks?: true;
  /**
   * Checks the `eventual` model from the final reads, for workloads that do not set `peeks`. The final reads must be
   * repeated until they show every update or time out. `finalFrom` is the history index at which the final reads
   * started.
   */
  settlement?(operations: readonly Operation[], finalFrom: number): Settlement;
  /** The guarantee that the workload checks itself, without a data type of knossos-ts. */
  readonly property?: Property;
  /** Returns remarks about the history, in full sentences, to show next to the verdict. */
  remarks?(operations: readonly Operation[], values: OptionValues, finalFrom?: number): readonly string[];
  /**
   * Returns the generator of the main phase. Unless the workload has rounds, the generator must always have a call ready
   * and never end, because the run itself applies the rate and the time limit.
   */
  generator(plan: WorkloadPlan): Generator;
  /**
   * Returns the generator of the final phase, which runs after every fault has healed. It must end. It receives all
   * events of the main phase before it starts.
   */
  final(plan: WorkloadPlan): Generator;
  /**
   * Set if the final phase changes nothing, so that the workload can go on after it. A run with a second recovery then
   * checks the first recovery too.
   */
  readonly hasRepeatableFinal?: true;
  /**
   * Returns the calls that precede each restart of a second recovery. The generator must end. Default: the generator of
   * the main phase goes on until some more writes have succeeded. It cannot be combined with `hasRepeatableFinal`.
   */
  beforeRestart?(plan: WorkloadPlan): Generator;
  /**
   * Returns the time that the generator returned by `final` spends waiting on purpose. The time limit of the final
   * phase is extended by this amount.
   */
  finalWait?(values: OptionValues): Duration;
  /**
   * Set if a final read depends on all earlier operations, whichever keys they had. The operations of one period can
   * then not be checked apart from the others.
   */
  readonly sharesState?: true;
  /**
   * Set if the workload plays a fixed number of rounds with one client, and asks for a fault in each (see
   * run/schedule/event-scheduler.ts). run/plan/load.ts lists what that changes in a run.
   */
  readonly hasRounds?: true;
  /** Set if each command of those rounds is a race. */
  readonly hasRaces?: true;
  /** Returns a copy of the workload that is adapted to the system. Needed if the system defines its own operations. */
  forSystem?(system: System): Workload;
}

/** A workload for node programs (`--bin`). It uses the same name and messages as one of Maelstrom's workloads. */
export interface ProgramWorkload extends Workload {
  readonly api: ProgramApi;
  /** How `harness check` reads the history files of this workload. */
  readonly recorded: {
    /** Whether Maelstrom ends the run with final reads. */
    readonly hasFinalPhase?: true;
    /** The functions that must succeed in the history. Default: all functions of the workload. */
    readonly functions?: readonly string[];
    /** A clause that describes the accepted forms of operations. It is appended to the error about any other form. */
    readonly forms?: string;
    /** The subject of the verdict. Default: `the program`. */
    readonly subject?: string;
    /**
     * Members that replace the workload's own when a history file is checked. Needed if the operations in such files
     * differ from those that a run generates.
     */
    readonly overrides?: Pick<ProgramWorkload, 'api' | 'functions' | 'property' | 'remarks'>;
    /**
     * Classifies an invocation, which helps to find the final phase. The final phase comes after the last `update`.
     * `start` marks an invocation that could be the first of the final phase. Default: `add` and `broadcast` are
     * updates.
     */
    readonly classify?: (invocation: Omit<RecordedEvent, 'process'>) => 'update' | 'start' | undefined;
    /**
     * Returns a converter for one history. The converter receives the events in order, and may keep state. It passes
     * the name of each field that it ignores to `report`.
     */
    converter(report: (field: string) => void): RecordedConverter;
  };
}

/** A workload for `--lab`. Maelstrom has no histories of it. */
export type LabWorkload = Omit<ProgramWorkload, 'recorded'>;

export interface RecordedConverter {
  /**
   * Whether the converter handles this field of an event, by using it or by reporting it as ignored. The caller reports
   * every other field as ignored, except Jepsen's standard fields.
   */
  readonly knowsField?: (name: string) => boolean;
  /**
   * Converts an invocation to a call. Returns `skip` to ignore the operation, or null if the workload has no such
   * operation.
   */
  call(invocation: RecordedEvent): Call | 'skip' | null;
  /**
   * Reconstructs the fields of the node's reply from an `ok` completion. Returns null if the completion is not in the
   * form in which the workload is recorded, and `error` if its result holds an error.
   */
  reply(completion: RecordedEvent, call: Call): { readonly [field: string]: Json } | 'error' | null;
}

/** A client's event in a history file. A keyword in a value is a string with a leading colon. */
export interface RecordedEvent {
  readonly process: number;
  /** The function name, without the leading colon. */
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
  /** The models that imply the property. In this workload, a claim of one of them is a claim of the property. */
  readonly claimedAs?: readonly Guarantee[];
  /**
   * Checks the property. `operations` are sorted by invocation. The operations with `called > finalFrom` belong to the
   * final phase. `finalFrom` is null if the run was interrupted or had no final phase. `run` is missing if the operations
   * are not a whole run of harness.
   */
  check(operations: readonly Operation[], finalFrom: number | null, run?: RunContext): PropertyResult;
  /** A weaker form of the property, which is checked instead if the system claims only that. */
  readonly weaker?: Property;
}

/** What a property may need to know about a run, besides its operations. Times are in nanoseconds. */
export interface RunContext {
  readonly nodes: readonly string[];
  readonly faults: readonly PastFault[];
  /** Whether the faults allow this node not to start again. */
  readonly mayStayDown: (node: string) => boolean;
  /** The time of the first exit that fails the run, or Infinity. */
  readonly crashedAt: number;
  /** The time of the first finding of any kind, such as a crash or a failed assertion. */
  readonly findingAt?: number | undefined;
  /** The values of the system's options. */
  readonly options: OptionValues;
  readonly isScript: boolean;
  /** How long a client waits for the reply of a node. */
  readonly timeout: number;
  /** Describes how a store was started, for a bug report. */
  readonly describeSetup?: () => StoreSetup | undefined;
  /** Returns the nodes' commands and files, for the script of a bug report. */
  readonly listStarts?: () => readonly NodeSetup[];
  /** Masks the store's secrets in the script of a bug report. `steps` are the commands that the script repeats. */
  readonly hideInScript?: (script: string, steps: readonly string[]) => string;
}

export interface PastFault {
  /** The nemesis and its targets, such as `kill n1`. */
  readonly label: string;
  readonly nemesis: string;
  readonly variant: string;
  readonly nodes: readonly string[];
  readonly begunAt: number;
  /** When the healing was requested. Like `endedAt`, it is Infinity if that never happened. */
  readonly healingAt: number;
  /** When the fault was confirmed to have healed. */
  readonly endedAt: number;
  /** The nodes whose processes the fault has ended. */
  readonly restarted: readonly string[];
  /** Whether the data must survive the fault. */
  readonly isCovered: boolean;
  /** Whether even a correct system may stay slow or unavailable after the fault has healed. */
  readonly mayDelay: boolean;
}

/** Lists the property of a workload and its weaker forms, strongest first. */
export const listProperties = ({ property }: { readonly property?: Property | undefined }): readonly Property[] =>
  property === undefined ? [] : [property, ...listProperties({ property: property.weaker })];

export type PropertyResult = {
  /** A clause such as `all 512 ids are distinct`. */
  readonly summary: string;
  /** Measurements in two forms: `values` for results.json, and lines of text for people. */
  readonly figures?: { readonly values: { readonly [name: string]: Json }; readonly lines: readonly string[] };
  /** Set by the workload `commands` for a short run. */
  readonly steps?: CommandSteps | undefined;
  /** Set by the workload `commands`. */
  readonly tally?: CommandTally;
  /** Set by the workload `commands` for a run with a violation or a finding. */
  readonly evidence?: CommandEvidences | undefined;
} & (
  | {
      /**
       * True if the property holds. `unknown` if the history has too little data to test the property, which makes the
       * run inconclusive.
       */
      readonly valid: true | 'unknown';
    }
  | { readonly valid: false; readonly violation: PropertyViolation }
);

export interface PropertyViolation {
  /** The usual name of the anomaly, such as `duplicate id`. */
  readonly name: string;
  /** The names of the other anomalies that the same run shows. */
  readonly otherNames?: readonly string[];
  /** One sentence that names the operations, their nodes and their times. */
  readonly sentence: string;
  /** A shorter form of the sentence, for a headline. Missing if the sentence is short enough. */
  readonly brief?: string;
  /** The operation that reveals the violation. */
  readonly offending: Operation;
  /** The few operations that the offending operation contradicts. */
  readonly others: readonly Operation[];
  /** Set if only the final phase can show this anomaly, so that shrinking must keep that phase. */
  readonly needsFinalPhase?: true;
  /** Advice in full sentences. It names a setting that would explain the anomaly, or a weaker claim that allows it. */
  readonly hint?: string;
  /** Set if the hint applies only to a service that works in the background. */
  readonly hintNeedsBackgroundWork?: true;
  /** Set if the only anomaly is an update that had not arrived by the end of the run. More time might resolve it. */
  readonly isOverdue?: true;
  /** Set if later operations may still excuse the anomaly, so that the run must not end because of it. */
  readonly isProvisional?: true;
}

/**
 * Turns the result for an overdue update into an `unknown` result. `reason` is a clause that explains why the update
 * may just have been late.
 */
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
  /** How long the replicas may take to converge. Final reads that miss an update are repeated for that long. */
  readonly convergesWithin?: Duration | undefined;
  /** The same time, but only if the user or the store's definition has stated it. */
  readonly statedConvergence?: Duration | undefined;
  readonly screening?: Screening | undefined;
  readonly hasFaults?: boolean;
  /** Whether the operations so far violate the workload's property. It checks the whole history, so ask rarely. */
  readonly hasFailed?: (() => boolean) | undefined;
  /** Tells the run what the workload has seen that may be a failure. Undefined withdraws the suspicion. */
  readonly onSuspicion?: ((suspicion: Suspicion | undefined) => void) | undefined;
}

export interface Suspicion {
  /** A noun phrase, such as `a race that no serial order explains`. */
  readonly text: string;
  /** Whether the workload is still making the calls that decide it. The end of `--for` then does not stop the workload. */
  readonly isOpen: boolean;
}

/** Set in a seed that a search runs on isolated processes. */
export interface Screening {
  /** The names of the violations that earlier seeds have shown, and after which the run goes on. */
  readonly known: readonly string[];
}
