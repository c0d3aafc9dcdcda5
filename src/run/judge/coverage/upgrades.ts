/** Judges an upgrade by the versions that the nodes reported. */
import { type Statement, runLonger } from '../../../report/reasons.ts';
import type { CoverageItem, NodeVersion, RunReport } from '../../../report/run-report.ts';
import { upgradedNodes } from '../../../environments/faults.ts';
import { joinNames } from '../../../core/format.ts';
import type { MarkEvent } from '../../history/marks.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';

type Recorded = { readonly marks: readonly MarkEvent[]; readonly faults: readonly LoggedFault[] };

export const findUpgrade = (faults: readonly LoggedFault[], node: string): LoggedFault | undefined =>
  faults.find(({ begin }) => upgradedNodes(begin.fault).some((one) => one === node));

/** Returns each node's versions, in order. A new version counts from the restart, even if it was reported later. */
const listVersions = ({ marks, faults }: Recorded): readonly NodeVersion[] =>
  marks.flatMap(({ at, mark }) => {
    if (mark.mark !== 'version') return [];
    const restartedAt = findUpgrade(faults, mark.node)?.active.to ?? Infinity;
    return { node: mark.node, version: mark.version, since: restartedAt <= at ? restartedAt : 0 };
  });

/** Returns the fields of a report that an upgrade changes. The store's version becomes `3.3 to 3.4`. */
export function reportVersions(
  recorded: Recorded,
  versions: RunReport['versions'],
): Pick<RunReport, 'versions' | 'nodeVersions'> {
  const nodeVersions = listVersions(recorded);
  const store = [...new Set(nodeVersions.map(({ version }) => version))].join(' to ');
  return store === '' ? { versions } : { versions: { ...versions, store }, nodeVersions };
}

const listChanged = (versions: readonly NodeVersion[], nodes: readonly string[]): readonly string[] =>
  nodes.filter((node) => new Set(versions.filter((one) => one.node === node).map(({ version }) => version)).size > 1);

/** Requires that some node reports another version after its upgrade. */
export function checkUpgradeCoverage(recorded: Recorded): readonly CoverageItem[] {
  const upgraded = [...new Set(recorded.faults.flatMap(({ begin }) => upgradedNodes(begin.fault)))].toSorted();
  if (upgraded.length === 0) return [];
  const versions = listVersions(recorded);
  const changed = listChanged(versions, upgraded);
  const met = changed.length > 0;
  const seen = joinNames([...new Set(versions.map(({ version }) => version))]) || 'none';
  const text = met
    ? `The version of ${joinNames(changed)} changed (${seen}).`
    : `No node reported another version after its upgrade (reported: ${seen}). Check that the old version differs from the new one, and that the new one starts.`;
  return [{ name: 'version changed', met, text }];
}

/**
 * Returns the nodes that a partial upgrade left on the old version. They may be unable to copy an upgraded node's data.
 * The list is empty if no node was upgraded.
 */
export function listLeftBehind(faults: readonly LoggedFault[], nodes: readonly string[]): readonly string[] {
  const old = nodes.filter((node) => findUpgrade(faults, node) === undefined);
  return old.length === nodes.length ? [] : old;
}

/** Returns a remark if the run ended before every node was upgraded. */
export function upgradeRemarks({ faults }: Recorded, nodes: readonly string[]): readonly Statement[] {
  const old = listLeftBehind(faults, nodes);
  if (old.length === 0) return [];
  return [
    { text: `The run ended before the upgrade of ${joinNames(old)}.`, advice: [runLonger('lower --nemesis-interval')] },
  ];
}

/**
 * Searches the logs for a node on the old version that could not read data from an upgraded node. Returns a clause that
 * quotes the log line, or null if there is none. The node may have kept running after that line.
 */
export async function describeRefusal(faults: readonly LoggedFault[], readLogs: ReadLogs): Promise<string | null> {
  if (faults.every(({ begin }) => upgradedNodes(begin.fault).length === 0)) return null;
  const lines = new Map<string, string>();
  await readLogs((line) => {
    if (!lines.has(line.node) && refusesNewerFormat(faults, line)) lines.set(line.node, line.text);
  });
  const [first] = lines.values();
  if (first === undefined) return null;
  return `the old version on ${joinNames([...lines.keys()])} refused a newer format (“${first.slice(0, 300).trim()}”)`;
}

/**
 * Whether `text` shows that a node on the old version rejected data from an upgraded node. Both must hold:
 * - The text mentions an unreadable version or format.
 * - At the time `at`, another node had been upgraded, but `node` had not.
 */
export function refusesNewerFormat(
  faults: readonly LoggedFault[],
  { node, at, text }: { readonly node: string; readonly at: number; readonly text: string },
): boolean {
  if (!refusals.some((pattern) => pattern.test(text))) return false;
  const isOld = (findUpgrade(faults, node)?.active.to ?? Infinity) > at;
  return isOld && faults.some(({ begin, active }) => upgradedNodes(begin.fault).length > 0 && active.to <= at);
}

/**
 * Matches messages about an unreadable format or version. The patterns are narrow, so that they do not match "cannot
 * get the version of member", which etcd logs whenever a peer is down.
 */
const refusals = [
  /\b(?:unsupported|unknown|incompatible|newer|can(?:'t|not) (?:handle|read|load))(?: \w+){0,2} (?:format|version)\b/i,
  /\b(?:format|version)(?: \S+){0,3} (?:not supported|unsupported|incompatible|too new|newer)\b/i,
];
