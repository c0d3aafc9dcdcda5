/** Finds what a user's statements do to their connection, and which objects they create and drop. */
import type { ObjectChange } from '../../../src/core/store-commands.ts';
import type { Statement } from './split.ts';

export const normalize = (name: string): string => name.replaceAll(/["`[\]]/g, '').toLowerCase();

/**
 * A table of statement patterns. Each pattern's first group captures a name, and `kind` says what it names, such as
 * `table`.
 */
type Naming = readonly (readonly [kind: string, pattern: RegExp])[];

/**
 * Matches the statements that change only connection state, such as SET, PREPARE and CREATE TEMP TABLE. It excludes
 * look-alikes, some of which write to the database, such as `PRAGMA user_version`.
 */
const sessionStatements: Naming = [
  [
    'setting',
    /^(?:set|reset|pragma) (?:session )?(?!(?:local|transaction|constraints|password|statement|default role|(?:\w+\.)?(?:user_version|schema_version|application_id))\b)([@\w.]+)/i,
  ],
  ['setting', /^(use) /i],
  ['setting', /^select (?:pg_catalog\.)?set_config ?\('([\w.]+)'/i],
  ['statement', /^prepare ([^\s(]+)/i],
  ['table', /^create (?:or replace )?temp(?:orary)? (?:table|view) (?:if not exists )?([^\s(]+)/i],
];

/**
 * Matches the statements that remove a temporary table or a prepared statement, which must not be recreated on a new
 * connection afterward. A recreated temporary table could hide a permanent one with the same name.
 */
const endingStatements: Naming = [
  ['statement', /^(?:deallocate|drop(?= prepare))(?: prepare)? (\S+)/i],
  ['table', /^drop (?:temporary )?(?:table|view) (?:if exists )?(.+?)(?: cascade| restrict)?$/i],
  ['table', /^alter table (\S+) rename to\b/i],
];

const findNames = (naming: Naming, { code }: Statement): readonly string[] =>
  naming.flatMap(([kind, pattern]) =>
    (pattern.exec(code)?.[1]?.split(/ ?, ?/) ?? []).map(
      (name) => `${kind} ${normalize(name).replace(/^(?:pg_)?temp\./, '')}`,
    ),
  );

/** Returns the fields `session` and `ends` of a `FileEntry`: the connection state that its statements create and remove. */
export function describeSession(
  statements: readonly Statement[],
  isAlone: boolean,
): { readonly session?: string; readonly ends?: readonly string[] } {
  const [session] = isAlone ? statements.flatMap((one) => findNames(sessionStatements, one)) : [];
  const ends = statements.flatMap((one) => findNames(endingStatements, one));
  return { ...(session !== undefined && { session }), ...(ends.length > 0 && { ends }) };
}

/**
 * The settings that decide which objects a statement finds and may use, each with a pattern for the statements that
 * change it. Any migration may be the first of a deployment, so it must not inherit them from the previous file.
 */
const fileSettings = [
  {
    setting: 'search_path',
    change:
      /^(?:do\b.*\b)?set\s+(?:session\s+)?(?:search_path|schema)\b|^(?:select|do)\b.*\bset_config\s*\(\s*'search_path'/is,
    reset: 'RESET search_path',
  },
  { setting: 'role', change: /^set\s+(?:session\s+)?role\b/i, reset: 'SET ROLE NONE' },
];

/** Lists the statements that restore those settings after a file, each with the line of the last change. */
export const listResets = (
  statements: readonly Statement[],
): readonly { readonly line: number; readonly setting: string; readonly reset: string }[] =>
  fileSettings.flatMap(({ setting, change, reset }) => {
    const last = statements.findLast(({ code }) => change.test(code));
    return last === undefined ? [] : { line: last.line, setting, reset };
  });

const name = String.raw`(?:"[^"]+"|\x60[^\x60]+\x60|\[[^\]]+\]|[\w$.])+`;
const kinds = 'table|view|index|trigger|function|procedure|sequence|type|domain|schema|extension|policy|role';
const modifiers = String.raw`(?:or replace|unique|unlogged|materialized|virtual|constraint|fulltext|definer ?= ?\S+)`;

const patterns = {
  create: new RegExp(`^create (?:${modifiers} )*(${kinds}) (?:concurrently )?(?:if not exists )?(${name})`, 'i'),
  drop: new RegExp(
    `^drop (?:materialized )?(${kinds}) (?:concurrently )?(?:if exists )?(${name}(?: ?, ?${name})*)`,
    'i',
  ),
  alter: new RegExp(`^alter table (?:if exists )?(?:only )?(${name}) (.*)`, 'i'),
  rename: new RegExp(`^rename to (${name})`, 'i'),
  column: new RegExp(
    `(?:^|, ?)(add|drop) (?:column )?(?:if (?:not )?exists )?(?!(?:constraint|primary|foreign|unique|check|index|key|partition)\\b)(${name})`,
    'gi',
  ),
};

/** Returns a name such as `table users`. It strips the default schema, so that `public.users` and `users` are the same. */
const nameObject = (kind: string, text: string): string =>
  `${kind.toLowerCase()} ${normalize(text).replace(/^(?:public|main)\./, '')}`;

function listChanges({ outline }: Statement): readonly ObjectChange[] {
  const [, createdKind = '', created] = patterns.create.exec(outline) ?? [];
  if (created !== undefined) return [[null, nameObject(createdKind, created)]];
  const [, droppedKind = '', dropped] = patterns.drop.exec(outline) ?? [];
  if (dropped !== undefined) return dropped.split(/ ?, ?/).map((one) => [nameObject(droppedKind, one), null]);
  const [, table = '', actions = ''] = patterns.alter.exec(outline) ?? [];
  const renamed = patterns.rename.exec(actions)?.[1];
  if (renamed !== undefined) return [[nameObject('table', table), nameObject('table', renamed)]];
  return Array.from(actions.matchAll(patterns.column), ([, verb = '', column]) => {
    const object = nameObject('column', `${table}.${column}`);
    return verb.toLowerCase() === 'add' ? [null, object] : [object, null];
  });
}

/** Returns the field `objects` of a `FileEntry`: the objects that its statements create, drop or rename. */
export function describeObjects(statements: readonly Statement[]): { readonly objects?: readonly ObjectChange[] } {
  const objects = statements.flatMap(listChanges);
  return objects.length === 0 ? {} : { objects };
}
