/**
 * Decides when a node's failure to restart does not count against the store. The node is excused in these cases:
 *
 * - It had a disk error, and has not recovered from it (see drive/watches/disk-recovery-watch.ts).
 * - It was killed during its first start.
 * - The store may need a manual repair after a crash.
 * - The store does not guarantee that its data survives this kind of crash.
 */
import type { VerdictReason } from '../../../report/reasons.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import type { Test } from '../../plan/plan.ts';
import { isStartFault, listStartFaults } from '../../plan/scheduled-faults.ts';
import type { FaultCoverageInput } from '../coverage/fault-coverage.ts';
import { listLastingFaults } from '../../facts/fault-log.ts';
import { firstLine } from '../../facts/findings.ts';
import { whyMayStayDown } from '../../plan/survival.ts';
import { findUpgrade, refusesNewerFormat } from '../coverage/upgrades.ts';

const excuseTexts = {
  'first-start': 'a fault interrupted the first start, before anything was acknowledged',
  'disk-error': 'a store may refuse to start after a disk error',
  'repair-after-crash': 'the store may need a manual repair after a crash',
  'repair-after-stop': 'the store may need a manual repair after a stop',
  'loss-after-crash': 'the data need not survive such a crash',
  'loss-after-stop': 'the data need not survive such a stop',
  'newer-format': 'an old version may refuse a newer format',
} as const;

type DownReason = keyof typeof excuseTexts;

/**
 * Whether `--fail-on down` fails the run although the node had a valid reason (`why`) to stay down, such as a disk
 * error. Even with that flag, a node may stay down if a fault interrupted its very first start. `harness sweep` follows
 * the same rule.
 */
export const failsOnDown = ({ plan }: Test, why: DownReason): boolean =>
  plan.failOn?.includes('down') === true && why !== 'first-start';

export function excuseRefusedStarts(
  test: Test,
  { faults, operations }: Pick<FaultCoverageInput, 'faults' | 'operations'>,
  recorded: readonly FindingReport[],
): {
  readonly refusedToStart: readonly string[];
  readonly notes: readonly VerdictReason[];
  readonly findings: readonly FindingReport[];
  readonly hasFailedFirstStart: boolean;
  /** The excused findings of the nodes that stayed down. */
  readonly down: readonly FindingReport[];
  /** The excused stalls of the cluster. */
  readonly stalls: readonly FindingReport[];
} {
  const startFaults = listStartFaults(test.plan);
  const findExcuse = ({ kind, node, at, text }: FindingReport): DownReason | null => {
    if ((kind === 'exit' || kind === 'no-restart') && refusesNewerFormat(faults, { node, at, text }))
      return 'newer-format';
    const healed = faults.filter(({ active }) => active.to <= at);
    const why = (one: string, early = startFaults, later = healed): DownReason | null =>
      whyMayStayDown(test, [...early, ...listLastingFaults(later, at)], one);
    // A fault during a node's first start excuses a stall of the cluster only if that node failed too, for example by
    // exiting. Otherwise the node has recovered from the fault, and cannot be the cause.
    const explainsStall = (one: string): boolean =>
      why(one) !== 'first-start' || recorded.some((it) => it.node === one);
    if (kind === 'liveness') return test.plan.nodes.filter(explainsStall).flatMap((one) => why(one) ?? [])[0] ?? null;
    if (kind !== 'exit' && kind !== 'no-restart') return null;
    const served = operations.filter((one) => one.type === 'ok' && one.completedAt <= at);
    // If a fault hit one node's first start, excuse the other nodes too, because they may fail without their peer. This
    // applies only until the first call succeeds.
    const hasOnlyStartFaults = startFaults.length > 0 && healed.every(({ begin }) => isStartFault(begin.fault));
    if (served.length === 0 && hasOnlyStartFaults) return why(node) ?? 'first-start';
    // An exit is a refusal to start only if the node has served no call since the fault.
    const last = served.findLast((one) => one.node === node);
    if (kind === 'no-restart' || last === undefined) return why(node);
    const since = healed.filter(({ active }) => active.to >= last.invokedAt);
    return why(node, [], since);
  };
  // A node on an old version may exit because it cannot read the data of an upgraded peer. If the run upgrades that
  // node too, it does not count as staying down: it must work again after its upgrade.
  const staysDown = ({ node }: FindingReport, why: DownReason): boolean =>
    node !== '' && (why !== 'newer-format' || findUpgrade(faults, node) === undefined);
  const excuses = recorded.map((finding) => {
    const why = findExcuse(finding);
    return why !== null && failsOnDown(test, why) && staysDown(finding, why) ? null : why;
  });
  const excused = excuses.flatMap((why, index) => (why === null ? [] : { ...(recorded[index] as FindingReport), why }));
  const notes = excused.map(
    ({ why, text }) => ({ kind: 'excused-finding', why: excuseTexts[why], error: firstLine(text) }) as const,
  );
  const down = excused.filter((finding) => staysDown(finding, finding.why));
  return {
    down: down.filter(({ why }) => why !== 'first-start'),
    stalls: excused.filter(({ kind }) => kind === 'liveness'),
    findings: recorded.filter((_, index) => excuses[index] === null),
    hasFailedFirstStart: excuses.includes('first-start'),
    refusedToStart: test.plan.nodes.filter((node) => down.some((one) => one.node === node)),
    notes: [...new Map(notes.map((note) => [note.why + note.error, note])).values()],
  };
}
