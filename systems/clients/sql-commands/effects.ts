/** Finds what a user's statements do to their connection, and which objects they create and drop. */
import type { ObjectChange } from '../../../src/core/store-commands.ts';
import type { Statement } from './split.ts';

export const normalize = (name: string): string => name.replaceAll(/["`[\]]/g, '').toLowerCase();

/** Matches statements, and gives the kind of the setting or object that the pattern's group names. */
type Naming = readonly (readonly [kind: string, pattern: RegExp])[];

/** The statements that change only their connection. Some of the excluded ones store a value in the database. */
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

/** The statements after which a temporary object is gone. If it were created again, it could hide a table with its name. */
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

/** Returns the fields of an entry that say how its statements change the connection. */
export function describeSession(
  statements: readonly Statement[],
  isAlone: boolean,
): { readonly session?: string; readonly ends?: readonly string[] } {
  const [session] = isAlone ? statements.flatMap((one) => findNames(sessionStatements, one)) : [];
  const ends = statements.flatMap((one) => findNames(endingStatements, one));
  return { ...(session !== undefined && { session }), ...(ends.length > 0 && { ends }) };
}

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

/** One statement may name the default schema, and another leave it out. */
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

/** Returns the field of an entry that lists the objects which its statements create, drop or rename. */
export function describeObjects(statements: readonly Statement[]): { readonly objects?: readonly ObjectChange[] } {
  const objects = statements.flatMap(listChanges);
  return objects.length === 0 ? {} : { objects };
}
