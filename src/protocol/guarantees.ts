/** The names of the consistency models and workload properties that a system can claim. */
import {
  type ConsistencyModel,
  type IsolationLevel,
  type TransactionModel,
  consistencyModels,
  describeUnsupportedModel,
  isolationLevels,
  standardModelName,
  transactionModels,
} from 'knossos-ts';
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';

/** Whether `level` is an alias. `strong-session-serializable` is listed only as `session-serializable`. */
const isAlias = (level: IsolationLevel): level is 'strong-session-serializable' =>
  level === 'strong-session-serializable';

export type AnyTransactionModel =
  | TransactionModel
  | Exclude<IsolationLevel, 'strong-session-serializable'>
  | 'repeatable-read';

/** All transactional models. Each model comes after all models that imply it. */
export const anyTransactionModels: readonly AnyTransactionModel[] = [
  ...new Set<AnyTransactionModel>([
    ...transactionModels,
    ...isolationLevels.flatMap((level): readonly AnyTransactionModel[] =>
      isAlias(level) ? [] : level === 'read-committed' ? ['repeatable-read', 'read-atomic', level] : [level],
    ),
  ]),
];

/** `fifo-queue` is a linearizable FIFO queue. `total-queue` is at-least-once delivery in any order. */
export const queueModels = ['fifo-queue', 'total-queue'] as const;

export type QueueModel = (typeof queueModels)[number];

export const isQueueModel = (model: string | undefined): model is QueueModel =>
  queueModels.some((one) => one === model);

/**
 * The models of knossos-ts, plus `eventual`: once writes and faults stop, replicas converge to values that were
 * written.
 */
export type AnyConsistencyModel = ConsistencyModel | AnyTransactionModel | QueueModel | 'eventual';

/** All consistency models, strongest first. */
export const anyConsistencyModels: readonly AnyConsistencyModel[] = [
  ...anyTransactionModels,
  ...consistencyModels,
  ...queueModels,
  'eventual',
];

/** The properties that a log may claim. `at-least-once-log` is `log-integrity`, except that it allows duplicates. */
export const logModels = ['log-integrity', 'at-least-once-log'] as const;

export type LogModel = (typeof logModels)[number];

export const isLogModel = (model: string): model is LogModel => logModels.some((one) => one === model);

/** The properties that a job queue can claim: every accepted job runs exactly once, or at least once. */
export const jobModels = ['exactly-once-jobs', 'at-least-once-jobs'] as const;

export type JobModel = (typeof jobModels)[number];

export const isJobModel = (model: string): model is JobModel => jobModels.some((one) => one === model);

/** The properties that a single workload defines and checks (`Workload.property`). They are not consistency models. */
export const workloadProperties = [
  'echo-integrity',
  'uniqueness',
  'log-integrity',
  'at-least-once-log',
  'state-machine-safety',
  'finality',
  'watch-integrity',
  'exactly-once-jobs',
  'at-least-once-jobs',
  'invariants',
  'data-integrity',
  'atomicity',
] as const;

/** A guarantee that a system can claim. */
export type Guarantee = AnyConsistencyModel | (typeof workloadProperties)[number];

/**
 * Returns the model in `known` that is named `given`. Jepsen's and Elle's names are accepted too.
 * @throws UsageError if there is none. `kind` is the noun that the error message uses for a model.
 */
export function findGuarantee<Model extends Guarantee>(
  given: unknown,
  known: readonly Model[],
  kind: string = 'consistency model',
): Model {
  const name = String(given);
  const standard = standardModelName(name).replace('strong-session-serializable', 'session-serializable');
  const model = known.find((one) => one === name) ?? known.find((one) => one === standard);
  if (model !== undefined) return model;
  const unsupported = describeUnsupportedModel(name);
  throw unsupported === undefined ? unknownName(kind, name, known) : new UsageError(unsupported);
}

export const isAnyTransactionModel = (model: Guarantee): model is AnyTransactionModel =>
  (anyTransactionModels as readonly Guarantee[]).includes(model);
