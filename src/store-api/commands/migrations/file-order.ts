/** Sorts migration files for the tools that do not run them in the order of their names: Sqitch, Flyway and Diesel. */
import { posix } from 'node:path';

export interface Folder {
  /** The paths of the files with commands, in the order of `compareNames`. Files that undo a migration are left out. */
  readonly names: readonly string[];
  /** Reads a file, given its path relative to the folder. Returns undefined if it does not exist. */
  readonly read: (name: string) => string | undefined;
}

/** Compares names so that 2 comes before 10. */
export const compareNames: (one: string, other: string) => number = new Intl.Collator('en', { numeric: true }).compare;

/** Sqitch runs the scripts in `deploy/` in the order of its plan. The folder may be the project, or its `deploy/`. */
export function arrangeSqitch({ names, read }: Folder): readonly string[] | undefined {
  const own = read('sqitch.plan');
  const plan = own ?? read('../sqitch.plan');
  const entries = plan?.split('\n').flatMap((line) => /^\s*\+?\s*([^\s%#-]\S*)/.exec(line)?.[1] ?? []) ?? [];
  const scripts = entries.flatMap((change, index) => {
    const reworkedAt = entries.indexOf(change, index + 1);
    // If the plan reworks a change later, the original script is `CHANGE@TAG.sql`, for a tag between the two entries.
    const suffixes = reworkedAt < 0 ? [''] : entries.slice(index, reworkedAt).filter((one) => one.startsWith('@'));
    const paths = suffixes.map((suffix) => `${own === undefined ? '' : 'deploy/'}${change}${suffix}.sql`);
    return paths.find((path) => names.includes(path)) ?? [];
  });
  return scripts.length === 0 ? undefined : scripts;
}

/** Compares versions such as 1.2 and 1_10 part by part. */
const compareVersions = (one: string, other: string): number =>
  compareNames(one.replaceAll('_', '.'), other.replaceAll('_', '.'));

/**
 * On a new database, Flyway runs the latest baseline, the later versions, and then the repeatable migrations by their
 * description, whichever subfolder they are in. Callbacks run at their events.
 */
export function arrangeFlyway({ names }: Folder): readonly string[] | undefined {
  const select = (pattern: RegExp): readonly (readonly [name: string, key: string])[] =>
    names
      .flatMap((name) => {
        const match = pattern.exec(posix.basename(name));
        return match === null ? [] : [[name, match[1] ?? ''] as const];
      })
      .toSorted(([, one], [, other]) => compareVersions(one, other));
  const callbacks = (event: string): readonly string[] =>
    select(new RegExp(`^${event}(?:__(.*))?\\.\\w+$`, 'i')).map(([name]) => name);
  const withCallbacks = ([name]: readonly string[]): readonly string[] => [
    ...callbacks('beforeEachMigrate'),
    name!,
    ...callbacks('afterEachMigrate'),
  ];
  // The description is optional. But names such as `v1.sql` alone do not show that the folder is Flyway's.
  if (select(/^[BV](\d[\d._]*?)__/i).length === 0) return undefined;
  const baseline = select(/^B(\d[\d._]*?)(?:__|\.[a-z]+$)/i).slice(-1);
  const versions = select(/^V(\d[\d._]*?)(?:__|\.[a-z]+$)/i).filter(([, version]) =>
    baseline.every(([, covered]) => compareVersions(version, covered) > 0),
  );
  // Descriptions are compared character by character, so 10 comes before 2.
  const repeatables = select(/^R(?:__(.*))?\.[a-z]+$/i).toSorted(([, one], [, other]) =>
    one.replaceAll('_', ' ') < other.replaceAll('_', ' ') ? -1 : 1,
  );
  return [
    ...callbacks('beforeMigrate'),
    ...[...baseline, ...versions].flatMap(withCallbacks),
    ...callbacks('afterVersioned'),
    ...callbacks('beforeRepeatables'),
    ...repeatables.flatMap(withCallbacks),
    ...callbacks('afterMigrateApplied'),
    ...callbacks('afterMigrate'),
  ];
}

const dieselVersion = (name: string): string => name.split('_', 1).join().replaceAll('-', '');

/**
 * Diesel names each migration's folder after a timestamp, such as `2024-01-31-120000_users`. The dashes are optional, and
 * Diesel ignores them when it sorts.
 */
export function arrangeDiesel({ names }: Folder): readonly string[] | undefined {
  const isDiesel = names.some((name) => /^\d{4}-\d\d-\d\d-\d{6}[^/]*\/up\.sql$/i.test(name));
  return isDiesel ? names.toSorted((one, other) => (dieselVersion(one) < dieselVersion(other) ? -1 : 1)) : undefined;
}
