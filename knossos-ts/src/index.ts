export { check, checkSync, type SyncModelsOptions } from './check-history.ts';
export type { Budget, CheckOptions, SyncCheckOptions } from './check/options.ts';
export { impossibleOperations, type ImpossibleOptions } from './check/impossible-operations.ts';
export { linearize, type Linearization } from './check/linearize.ts';
export type { CheckedHistory } from './file/checked-history.ts';
export { checkCommand, type CheckContext, type CheckFlags, type CheckResult } from './cli/check-command.ts';
export { UsageError } from './cli/usage-error.ts';
export { checkFile } from './file/check-file.ts';
export { checkStream } from './file/check-file.ts';
export {
  checkModelsFile,
  checkModelsStream,
  type ModelsFileAnalysis,
  type ModelsFileOptions,
} from './file/check-models-file.ts';
export type { CheckFileOptions, Detection, FileAnalysis, FileOptions } from './file/file-options.ts';
export { readWrittenFile, type WrittenEvent, type WrittenFile } from './file/written-file.ts';
export { findFieldDoubt, type Rereading } from './file/rereadings.ts';
export { mayMatter, describeFields } from './formats/events/ignored-fields.ts';
export { errorIn } from './history/results.ts';
export { ignoredFieldsWarning } from './text/reading-notes.ts';
export { parseFieldName } from './formats/edn/edn-values.ts';
export { fileModels, type FileModel } from './invariants/catalogue.ts';
export { checkEventualCounter, checkEventualSet } from './invariants/check-eventual.ts';
export { checkTotalQueue } from './invariants/invariant-check.ts';
export type { CounterAnalysis, FinalCount } from './invariants/eventual-counter.ts';
export type { InventedElement, MissingElement, SetAnalysis } from './invariants/eventual-set.ts';
export { minQuietPeriod, QuietPeriodFinder } from './invariants/final-phase.ts';
export type { Backlog, EventualAnalysis } from './invariants/last-reads.ts';
export { PossibleSums } from './invariants/possible-sums.ts';
export { TemporaryFileError } from './file/temporary-file-error.ts';
export { parseEdn } from './formats/edn/edn.ts';
export { formatNames } from './formats/catalogue.ts';
export type { FormatName, FormatOptions } from './formats/format.ts';
export { readHistory, type HistoryReading, type ReadOptions } from './formats/read-history.ts';
export { formatHistory } from './formats/catalogue.ts';
export { formatEdn, formatEdnLines } from './formats/edn/edn.ts';
export { HistoryError } from './history/history-error.ts';
export { printable, printableLines } from './history/printable.ts';
export { showValue, valueKey } from './history/value.ts';
export { formatJsonLine, parseJsonLines, type ParsedLines } from './formats/json/json-lines.ts';
export { readRecordedFile, type RecordedFile } from './formats/recorded-file.ts';
export type { CasResult, EventType, HistoryEvent, Operation, Value } from './history/operation.ts';
export { overlappingCalls } from './history/markers.ts';
export type { TieRule } from './intake/time-ties.ts';
export { nemesisEventsIn, operationsByKey, operationsIn, keyedOperations } from './intake/operations-in.ts';
export { pairOperations } from './intake/pair-operations.ts';
export { RecordedHistory } from './intake/recorded-history.ts';
export { checkDataType, type DataTypeOptions } from './check/check-data-type.ts';
export { dataTypeNames, dataTypes, type DataTypeName } from './data-types/catalogue.ts';
export { Rejection, type DataType, type Words } from './data-types/data-type.ts';
export { effectsOf, type Effects, type KeyedValue } from './data-types/effects.ts';
export { phrase, type PhraseForm, type PhraseStyle } from './data-types/phrase.ts';
export { analysisJson } from './text/analysis-text.ts';
export { analysisText, type TextOptions } from './text/analysis-text.ts';
export { readingNotes } from './text/reading-notes.ts';
export { tieWarning } from './text/reading-notes.ts';
export { listAssumptions, modelsText } from './text/models-text.ts';
export type {
  Anomaly,
  TransactionCounterexample,
  TransactionEdge,
  TransactionEdgeRule,
} from './transactions/anomalies.ts';
export type {
  LostAppends,
  TransactionAnalysis,
  TransactionOptions,
  TransactionVerdict,
} from './transactions/analysis.ts';
export { checkTransactions } from './transactions/check-transactions.ts';
export type { IsolationAnalysis, IsolationAnomaly } from './transactions/levels.ts';
export {
  impliesLevel,
  isolationLevels,
  levelOf,
  weakestAnomalies,
  type IsolationLevel,
  type LevelVerdict,
} from './transactions/levels.ts';
export { transactionModels, type TransactionModel } from './transactions/models.ts';
export type { Evidence, ViolationKind } from './evidence.ts';
export type {
  Analysis,
  Counterexample,
  EngineName,
  ForcedOrder,
  KeyVerdict,
  OrderStep,
  UnknownReason,
  Verdict,
  WriteShortage,
} from './verdict.ts';
export type { EventualVerdict } from './consistency/convergence/eventual-model.ts';
export { readPeekRounds, type PeekRound } from './consistency/convergence/peek-rounds.ts';
export {
  CatchingUp,
  defaultConvergenceTime,
  dissentingReplicas,
  lastPeeks,
  type Peek,
} from './consistency/convergence/convergence.ts';
export {
  judgeConvergence,
  type Convergence,
  type ConvergenceOptions,
  type ConvergenceVerdict,
} from './consistency/convergence/convergence.ts';
export type { Edge, EdgeRule, ModelCounterexample } from './consistency/evidence/edges.ts';
export { type Proof, type ProofStep, writeProof } from './consistency/evidence/proof.ts';
export { isolationVerdict } from './consistency/level-verdicts.ts';
export { linearizability } from './consistency/linearizability.ts';
export {
  consistencyModels,
  implies,
  maximal,
  weakerThan,
  weakest,
  type ConsistencyModel,
} from './consistency/models.ts';
export {
  describeUnsupportedModel,
  repeatableReadNote,
  standardModelName,
  type ModelAlias,
} from './consistency/model-names.ts';
export { modelsAndLevels, type ModelsOptions } from './consistency/options.ts';
export { deltaAtomicity, type DeltaAtomicity, type LinearizabilityDecision } from './consistency/staleness/delta.ts';
export { staleReads, type StaleRead } from './consistency/staleness/staleness.ts';
export { stalenessOf, type Staleness } from './consistency/staleness/staleness.ts';
export type { Summary } from './consistency/staleness/staleness.ts';
export {
  overallVerdict,
  type IsolationVerdict,
  type LevelCounterexample,
  type ModelsAnalysis,
  type ModelVerdict,
  type UnknownModelReason,
} from './consistency/verdict.ts';
