/** The public API, for configuration files, test suites, and the plugins of other repositories. */

// Testing your own store.
export type { Claim } from './protocol/claim.ts';
export { defineConfig, type Configuration } from './store-api/define-config.ts';
export { clients } from '../systems/clients/index.ts';
export { type ServiceDefinition, defineService } from './store-api/define-service.ts';
export type { PastOperation, PastOperations } from './protocol/invariants.ts';
export { defineStore } from './store-api/define-store.ts';
export type { DefinedStore, DefinedSystem } from './store-api/defined-store.ts';
export type {
  ClientDefinition,
  ExtendedStoreClient,
  Options,
  StartedNode,
  StoreAddress,
  StoreClient,
  StoreDefinition,
  StoreNode,
  StoreRole,
  NodeStatus,
  ReachableNode,
} from './store-api/definition.ts';
export type { FileEntry } from './store-api/commands/command-fields.ts';
export type { Dump } from './core/store-commands.ts';
export { type Grammar, type SqlDialect, extendGrammar } from '../systems/clients/sql-commands/dialect.ts';
export { type SqlEngine, sqlCommands } from '../systems/clients/sql-commands/hooks.ts';
export { sqlDialects } from '../systems/clients/sql-commands/registry.ts';
export type { CommandFailure, CommandStep, NodeSetup } from './core/command-steps.ts';
export type { Violation } from './protocol/system.ts';
export { program } from './store-api/program.ts';
export { Aborted, Redirect, Refused } from './store-api/failures.ts';
export { translateAddress } from './protocol/store-node.ts';

// Running the commands from a test suite.
export { assertPassed } from './api/assert-passed.ts';
export { check, explore, replay, sweep, test } from './api/commands.ts';
export type {
  CheckOptions,
  DiskSweepOptions,
  ExploreOptions,
  NetworkSweepOptions,
  ReplayOptions,
  TestOptions,
} from './api/options.ts';
export type { Result, ResultIncident } from './frontend/result.ts';

// Recording a history from existing tests.
export { type Recorder, recorder } from './store-api/recorder.ts';

// Shared types and values.
export { type NodeId, type ProcessId, nodeId, nodeNames, processId } from './core/ids.ts';
export type { Inspection } from './core/inspection.ts';
export type { Json } from './core/json.ts';
export { type Random, seeded } from './core/random.ts';
export { type Duration, type Instant, type Now, instant, milliseconds, seconds } from './core/time.ts';

// Writing a system as a protocol, which can also be simulated.
export { assertion } from './protocol/assertion.ts';
export type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from './protocol/client.ts';
export type { TransactionPart } from './protocol/transactions.ts';
export type { WatchRequest, WatchResponse } from './protocol/watches.ts';
export type { Outcome } from './protocol/outcomes.ts';
export type {
  Effects,
  Input,
  Machine,
  NodeContext,
  Protocol,
  ProtocolEvent,
  ProtocolTypes,
} from './protocol/protocol.ts';
export type { Picture, Shape } from './core/pictures/picture.ts';
export type { StateView } from './protocol/state-view.ts';
export type { ProtocolSystem, System, Unsettled } from './protocol/system.ts';

// Building blocks for a protocol.
export { CompactingLog, type LoggedState } from '../systems/shared/compacting-log.ts';
export { type SettingsOf, listBugs, listOptions, readSettings } from '../systems/shared/declarations.ts';
export {
  FailureDetector,
  type Heartbeat,
  type Incarnation,
  type PeerChange,
} from '../systems/shared/failure-detector.ts';
export { type Command, KeyValueMachine, type SnapshotItem } from '../systems/shared/key-value-machine.ts';
export { executeUpdate, readResponse } from '../systems/shared/register.ts';
export { checkSupported, isError, parseRegisterRequest, parseSessionRequest } from '../systems/shared/requests.ts';
export { type ClientPolicy, RetryingClient } from '../systems/shared/retrying-client.ts';
export { sessionClient, withRetryOption } from '../systems/shared/session-client.ts';
export { type Chunk, SnapshotReceiver, chunkAt } from '../systems/shared/state-transfer.ts';

// Writing a workload.
export { calls } from './generators/calls.ts';
export { eachThread, limit, mix, phases, reserve, sequence, timeLimit } from './generators/combinators.ts';
export { finalReads } from './generators/final-reads.ts';
export type { Generator, GeneratorContext, GeneratorStep } from './generators/generator.ts';
export { KeyRotation } from './generators/key-rotation.ts';
export type { Workload } from './generators/workload.ts';

// Writing a nemesis.
export { noLimits } from './nemesis/bounds.ts';
export type { Nemesis } from './nemesis/nemesis.ts';
export { describeNodes, primary, untouchedBy } from './nemesis/targets.ts';

// Writing a report.
export type { Reporter } from './report/reporter.ts';
export type { RunReport } from './report/run-report.ts';
