/**
 * Finds the caveats of a passing run, by checking whether its history could have revealed a lost write, a stale read or
 * a duplicate. The checks tell only whether an anomaly would have been visible, and not whether the faults could have
 * caused one. Passing a check therefore proves little, so only failed checks are reported.
 */
import { type Operation, type Value, effectsOf } from 'knossos-ts';
import { findFirstIndex } from '../../../core/binary-search.ts';
import { isMemoryError, summarizeExit } from '../../../core/observed/exits.ts';
import { groupBy } from '../../../core/group-by.ts';
import type { NodeId } from '../../../core/ids.ts';
import { ofKind } from '../../../core/observed/observations.ts';
import { stoppedNodes } from '../../../environments/faults.ts';
import { largestConnectedGroup } from '../../../nemesis/bounds.ts';
import type { Caveat } from '../../../report/caveats.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { type Test, claimsOf } from '../../plan/plan.ts';
import { observationsIn } from '../../history/marks.ts';
import { type FaultCoverageInput, isUnavailable } from './fault-coverage.ts';
import { type LoggedFault, withinAnyFault } from '../../facts/fault-log.ts';
import { servingNodes } from '../../facts/recording.ts';
import { valueId } from '../../facts/value-id.ts';
import { hasChangedData } from '../../facts/writes.ts';
import { loadOf } from '../../plan/load.ts';

type Run = Pick<FaultCoverageInput, 'operations' | 'faults' | 'marks'>;

export interface CaveatContext {
  readonly nodes: readonly NodeId[];
  /** The nodes that serve clients. */
  readonly servers: readonly string[];
  /** The system's word for a leader. */
  readonly role: string;
  /** Whether the workload reads back the keys that it writes. */
  readonly readsWrites: boolean;
  readonly forbidsStaleReads: boolean;
}

const keyedModels = ['cas-register', 'put-if-absent', 'counter', 'set', 'list-append', 'key-value'];

/** How long before a fault a write counts as at risk, in nanoseconds. A fault is most likely to lose recent writes. */
const lossWindow = 1e9;

/**
 * Returns two things that qualify a passing run: the store's settings under which it passed, and its caveats, such as
 * that no read could have revealed a lost write.
 */
export function describePass(test: Test, run: Run): Pick<RunReport, 'settings' | 'caveats'> {
  const { system, plan, workload } = test;
  const functions = workload.functions(plan.workloadOptions);
  const settings = system.kind === 'store' ? system.settings?.(plan.systemOptions, plan.claim, functions) : undefined;
  const context = {
    nodes: plan.nodes,
    servers: servingNodes(test),
    role: system.vocabulary?.leader ?? 'leader',
    readsWrites: workload.decides.some(({ dataModel }) => keyedModels.includes(dataModel)),
    forbidsStaleReads: claimsOf(test).some(({ model }) =>
      ['linearizable', 'regular', 'strict-serializable'].includes(model),
    ),
  };
  // Skip these caveats for a script, because it makes only the calls that it lists.
  const coverage = plan.pattern.kind === 'script' || !loadOf(test).callsDuringFaults ? [] : findCaveats(run, context);
  const observed = ofKind(observationsIn(run.marks), 'exit').find(
    ({ exit }) => exit.circumstances.includes('disk-error') && isMemoryError(exit),
  );
  const evidence = observed && `${observed.node} ${summarizeExit(observed.exit)}`;
  const caveats: readonly Caveat[] =
    evidence === undefined ? coverage : [{ kind: 'crash-after-disk-error', evidence }, ...coverage];
  return {
    ...(Object.keys(settings ?? {}).length > 0 && settings && { settings }),
    ...(caveats.length > 0 && { caveats }),
  };
}

export function findCaveats({ operations, marks, faults: all }: Run, context: CaveatContext): readonly Caveat[] {
  const faults = all.filter(({ proof, begin }) => proof.held && begin.fault.kind !== 'admin');
  const stops = faults.filter(({ begin: { fault } }) => stoppedNodes(fault).length > 0);
  const isDownDuring = ({ begin: { id }, active }: LoggedFault, node: string): boolean =>
    stops.some(
      (stop) =>
        stop.begin.id !== id &&
        stop.active.from <= active.from &&
        stop.active.to >= active.to &&
        stop.begin.nodes.includes(node),
    );
  const partitions = faults.flatMap((fault) => {
    if (fault.begin.fault.kind !== 'partition') return [];
    const connected = largestConnectedGroup([fault.begin.fault], context.nodes);
    const cutOff = context.nodes.filter((node) => !connected.includes(node));
    return { fault, cutOff, live: cutOff.filter((node) => !isDownDuring(fault, node)) };
  });
  const wasted = partitions.filter(({ cutOff, live }) => cutOff.length > 0 && live.length === 0);
  const effective = faults.filter((fault) => !wasted.some((one) => one.fault === fault));
  const readable = partitions.filter(({ live }) => live.some((node) => context.servers.includes(node)));
  const caveats = [...findUnservedFailover({ operations, marks, faults: effective }, context)];
  if (wasted.length > 0 && 2 * wasted.length >= partitions.length) {
    const nodes = context.nodes.filter((node) => wasted.some(({ cutOff }) => cutOff.includes(node)));
    caveats.push({ kind: 'partitioned-while-down', count: wasted.length, partitions: partitions.length, nodes });
  }
  if (!context.readsWrites) return caveats;
  if (effective.length > 0 && !couldShowLoss(effective, operations)) caveats.push({ kind: 'invisible-loss' });
  const isProbed = readable.some(({ fault, live }) => couldShowStaleRead(fault, live, operations, context));
  if (context.forbidsStaleReads && readable.length > 0 && !isProbed) caveats.push({ kind: 'invisible-stale-read' });
  return [...caveats, ...findInvisibleDuplicates(operations)];
}

function findUnservedFailover({ operations, faults, marks }: Run, { nodes, role }: CaveatContext): readonly Caveat[] {
  // Ignore the leaders of replication groups. While one group fails over, the other groups keep serving.
  const leaders = marks.flatMap(({ index, mark }) =>
    mark.mark === 'leader' && mark.group === undefined ? { index, node: mark.node } : [],
  );
  const hits = faults.flatMap((fault) => {
    const leader = leaders.findLast(({ index }) => index < fault.requested)?.node;
    if (leader === undefined || !isUnavailable(leader, fault.begin.fault, nodes)) return [];
    const next = leaders.find(
      ({ index, node }) => index > fault.requested && index < fault.healRequested && node !== leader,
    );
    return { fault, successor: next?.node };
  });
  const first = hits.find(({ successor }) => successor !== undefined);
  const isServedDuring = (some: readonly LoggedFault[]): boolean => {
    const isDuring = withinAnyFault(some);
    return operations.some((operation) => operation.type === 'ok' && isDuring(operation));
  };
  // Add no caveat if no operation succeeded during any fault at all, because fault-coverage.ts reports that.
  if (first?.successor === undefined || isServedDuring(hits.map(({ fault }) => fault)) || !isServedDuring(faults))
    return [];
  const fault = first.fault.begin.nemesis;
  return [{ kind: 'unserved-failover', count: hits.length, fault, role, successor: first.successor }];
}

/**
 * Returns ids for the values that an operation wrote or read, so that reads can be matched with writes. A counter is
 * identified by its key alone, because any read of it reflects all of its increments.
 */
const identify = ({ f, key }: Operation, values: readonly { key: Value; value: Value }[]): readonly string[] =>
  f === 'increment' || f === 'count' ? [valueId([key])] : values.map((one) => valueId([one.key, one.value]));

/** Whether a write that was acknowledged just before one of the faults was observed after it. */
function couldShowLoss(faults: readonly LoggedFault[], operations: readonly Operation[]): boolean {
  const faultAfter = new Map<string, number>();
  for (const operation of operations) {
    const { type, completedAt } = operation;
    if (type !== 'ok') continue;
    const effects = effectsOf(operation);
    const isObserved = (id: string): boolean => (faultAfter.get(id) ?? Infinity) < completedAt;
    if (
      faultAfter.size > 0 &&
      operation.f !== 'increment' &&
      identify(operation, effects.elementsRead).some(isObserved)
    )
      return true;
    // Include writes acknowledged up to the fault's confirmation, because a real fault may take effect that late.
    const fault = faults.find(
      ({ begunAt, active }) => completedAt > begunAt - lossWindow && completedAt <= active.from,
    );
    if (fault === undefined || !hasChangedData(operation)) continue;
    for (const id of identify(operation, effects.writes))
      if (!faultAfter.has(id)) faultAfter.set(id, fault.active.from);
  }
  return false;
}

/**
 * Whether a client asked a cut-off node for a key that had been written since the partition started. The outcome of the
 * read does not matter, because a correct store refuses it. The read also counts if the client tried the cut-off node
 * first and then moved on to another node.
 */
function couldShowStaleRead(
  { confirmed, healRequested }: LoggedFault,
  cutOff: readonly string[],
  operations: readonly Operation[],
  { nodes, servers }: CaveatContext,
): boolean {
  const writtenAt = new Map<string, number>();
  const first = findFirstIndex(operations.length, (index) => (operations[index] as Operation).called > confirmed);
  for (let index = first; (operations[index]?.called ?? Infinity) < healRequested; index++) {
    const operation = operations[index] as Operation;
    const effects = effectsOf(operation);
    const home = operation.process % nodes.length;
    const asked = [operation.node, servers.includes(nodes[home] ?? '') ? nodes[home] : servers[home % servers.length]];
    const isRead =
      (effects.readOnly || effects.target === 'transaction') && asked.some((node) => cutOff.includes(node ?? ''));
    if (isRead && effects.keys.some((key) => (writtenAt.get(valueId(key)) ?? Infinity) < operation.called)) return true;
    if (!hasChangedData(operation)) continue;
    const keys = effects.target === 'transaction' ? effects.writes.map(({ key }) => key) : effects.keys;
    for (const id of keys.map(valueId)) writtenAt.set(id, Math.min(writtenAt.get(id) ?? Infinity, operation.returned));
  }
  return false;
}

/**
 * Returns a caveat if most acknowledged increments could have been applied twice without being detected. An
 * indeterminate increment can hide such a duplicate, because it raises the highest value that later reads may return.
 */
function findInvisibleDuplicates(operations: readonly Operation[]): readonly Caveat[] {
  const relevant = operations.filter(({ f, type }) =>
    f === 'increment' ? type !== 'fail' : f === 'count' && type === 'ok',
  );
  let visible = 0;
  let acknowledged = 0;
  let indeterminate = 0;
  for (const own of groupBy(relevant, ({ key }) => valueId(key)).values()) {
    const increments = own.filter(({ f }) => f === 'increment');
    let sum = 0;
    const totals = [0, ...increments.map(({ input }) => (sum += Number(input)))];
    const reads = own.filter(({ f }) => f === 'count');
    /**
     * A read's margin is the sum of the increments invoked so far, minus the value that the read returned. The loop
     * below replaces each margin with the smallest margin among that read and all later reads.
     */
    const margins = reads.map(({ returned, output }) => {
      const attempted = findFirstIndex(
        increments.length,
        (index) => (increments[index] as Operation).called > returned,
      );
      return (totals[attempted] as number) - Number(output);
    });
    for (let index = margins.length - 2; index >= 0; index--)
      margins[index] = Math.min(...margins.slice(index, index + 2));
    for (const { type, input, returned } of increments) {
      const next = findFirstIndex(reads.length, (index) => (reads[index] as Operation).called > returned);
      if (type === 'info') indeterminate++;
      else acknowledged++;
      if (type === 'ok' && Number(input) > (margins[next] ?? Infinity)) visible++;
    }
  }
  return 2 * visible < acknowledged ? [{ kind: 'invisible-duplicate', visible, acknowledged, indeterminate }] : [];
}
