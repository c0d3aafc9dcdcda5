/** Compares the binaries of two runs of a simulated store. */
import { basename } from 'node:path';
import { printable } from 'knossos-ts';
import { groupBy } from '../../core/group-by.ts';
import type { Binary, RunReport } from '../../report/run-report.ts';

type Versions = RunReport['versions'];

/**
 * Returns one line for each difference, or null unless both runs recorded their binaries. A file that was only moved or
 * renamed does not count as a difference.
 */
export function findChangedBinaries(before: Versions, now: Versions): readonly string[] | null {
  if (before.binaries === undefined || now.binaries === undefined) return null;
  const original = byName(before.binaries);
  const current = byName(now.binaries);
  const files = [...new Set([...original.keys(), ...current.keys()])].flatMap((name) => {
    const old = original.get(name);
    const fresh = current.get(name);
    if (isAmong(old, now.binaries) && isAmong(fresh, before.binaries)) return [];
    if (old === undefined) return `${name} was not used by the recorded run`;
    if (fresh === undefined) return `${name} was used only by the recorded run`;
    return `${name} differs: it was ${describe(old)}, and is ${describe(fresh)}`;
  });
  const isOtherVersion =
    typeof before.store === 'string' && typeof now.store === 'string' && before.store !== now.store;
  return [
    ...(isOtherVersion ? [`the store's version was ${before.store}, and is ${now.store}`] : []),
    ...files,
    ...(before.node === now.node ? [] : [`the clients ran on Node ${before.node}, and run on Node ${now.node}`]),
  ].map((line) => printable(line));
}

/** Formats lines as a row of the summary of a run. */
export const formatBinariesRow = (lines: readonly string[]): readonly string[] =>
  lines.map((line, index) => `  ${(index === 0 ? 'binaries' : '').padEnd(12)}${line}`);

const byName = (binaries: readonly Binary[]): ReadonlyMap<string, readonly Binary[]> =>
  groupBy(binaries, ({ path }) => basename(path));

const isAmong = (some: readonly Binary[] = [], all: readonly Binary[] = []): boolean =>
  some.every((one) => all.some((other) => isSame(one, other)));

const isSame = (one: Binary, other: Binary): boolean =>
  one.sha256 === other.sha256 || (one.content !== undefined && one.content === other.content);

const describe = (binaries: readonly Binary[]): string =>
  binaries.map(({ path, sha256 }) => `${path} (SHA-256 ${sha256.slice(0, 12)})`).join(' with ');
