/** Draws SQL races: two small tables, and two or three sessions whose statements are interleaved at random. */
import type { Race, RaceModel } from '../../../../src/core/race.ts';
import type { Random } from '../../../../src/core/random.ts';
import type { Constraint, RaceDialect, Statement } from '../dialect.ts';
import { type RacingSql, alone } from './command.ts';

/** `mode` is the result of the dialect's `modeQuery`. */
export type RaceDescription = { readonly model: RaceModel; readonly mode: string };

type Draft = { readonly statements: readonly Statement[]; readonly ends?: 'COMMIT' | 'ROLLBACK' };

const unique = (column: string, table = 't'): Constraint => ({ kind: 'unique', table, column });

/** The portable schema changes. None of them removes a constraint, or a column that other statements use. */
const schemaChanges: readonly Statement[] = [
  { sql: 'CREATE INDEX j ON t (a)' },
  { sql: 'CREATE INDEX k ON t (b)' },
  { sql: 'CREATE UNIQUE INDEX u ON t (b)', adds: [unique('b')] },
  { sql: 'CREATE UNIQUE INDEX v ON t (a)', adds: [unique('a')] },
  { sql: 'ALTER TABLE t ADD COLUMN d INTEGER DEFAULT 5' },
  { sql: 'ALTER TABLE t DROP COLUMN spare' },
  { sql: 'ALTER TABLE t RENAME COLUMN spare TO r' },
];

class Draws {
  readonly #random: Random;
  readonly #dialect: RaceDialect;
  readonly #description: RaceDescription;
  readonly #hasForeignKey: boolean;
  readonly #templates: readonly (() => string)[];
  #tag = 10;
  #offset = 5;

  constructor(random: Random, dialect: RaceDialect, description: RaceDescription) {
    this.#random = random;
    this.#dialect = dialect;
    this.#description = description;
    this.#hasForeignKey = random.chance(0.35);
    const all = this.#listTemplates();
    // Often use only a few kinds of statement, which makes it more likely that two of them conflict.
    const some = random.shuffle(all).slice(0, random.pick([3, 6, all.length]));
    this.#templates = this.#hasForeignKey && random.chance(0.5) ? this.#listKeyTemplates() : some;
  }

  draw(): Race<RacingSql> {
    const random = this.#random;
    const changesSchema = random.chance(0.2);
    const drafts = Array.from({ length: random.pick([2, 2, 3]) }, (_, session) =>
      session === 2 && random.chance(0.4) ? this.#drawMaintenance() : this.#drawSession(changesSchema && session === 0),
    );
    const turns = random.shuffle(
      drafts.flatMap((own, session) => own.flatMap(({ statements }) => statements.map(() => session))),
    );
    const sessions = drafts.map((own, session) => {
      const positions = turns.keys().filter((position) => turns[position] === session);
      return own.map(({ statements, ends }) => ({
        steps: statements.map((statement) => ({ ...statement, position: positions.next().value as number })),
        ...(ends && { ends }),
      }));
    });
    return { setup: this.#drawSetup().map(alone), sessions, ...(changesSchema && { skipsOrders: true }) };
  }

  #drawSetup(): readonly Statement[] {
    const random = this.#random;
    const key = random.pick(['PRIMARY KEY', 'PRIMARY KEY', 'UNIQUE', ...(this.#hasForeignKey ? [] : ['NOT NULL'])]);
    const isUnique = random.chance(0.35);
    const reference = this.#hasForeignKey ? ', FOREIGN KEY (p) REFERENCES t (id)' : '';
    const references: readonly Constraint[] = this.#hasForeignKey
      ? [{ kind: 'references', table: 'c', column: 'p' }]
      : [];
    return [
      {
        sql: `CREATE TABLE t (id INTEGER ${key}, a INTEGER${isUnique ? ' UNIQUE' : ''}, b INTEGER, tag INTEGER, spare INTEGER)`,
        adds: [...(key === 'NOT NULL' ? [] : [unique('id')]), ...(isUnique ? [unique('a')] : [])],
      },
      {
        sql: `CREATE TABLE c (id INTEGER PRIMARY KEY, p INTEGER, tag INTEGER${reference})`,
        adds: [unique('id', 'c'), ...references],
      },
      { sql: 'INSERT INTO t (id, a, b, tag) VALUES (1, 1, 1, 1), (2, 2, 1, 2), (3, 3, NULL, 3)', fills: true },
      { sql: 'INSERT INTO c (id, p, tag) VALUES (1, 1, 1)', fills: true },
      ...(random.chance(0.4) ? [{ sql: 'CREATE INDEX i ON t (b)' }] : []),
      ...(random.chance(0.2) ? [{ sql: random.pick(this.#dialect.maintenance) }] : []),
    ];
  }

  #drawMaintenance(): readonly Draft[] {
    return [{ statements: [{ sql: this.#random.pick(this.#dialect.maintenance) }] }];
  }

  #drawSession(changesSchema: boolean): readonly Draft[] {
    const random = this.#random;
    const dialect = this.#dialect;
    const drawData = (): Statement => ({ sql: random.pick(this.#templates)(), hasReply: true });
    const body = Array.from({ length: 1 + random.below(3) }, drawData);
    if (changesSchema)
      body[random.below(Math.min(2, body.length))] = random.pick([...schemaChanges, ...dialect.schemaChanges]);
    if (random.chance(0.3) || (changesSchema && dialect.commitsBeforeSchemaChange === true))
      return body.slice(0, 2).map((statement) => ({ statements: [statement] }));
    // The rollback may release the locks of the statement, so its reply is not compared.
    if (dialect.hasSavepoints && random.chance(0.1))
      body.splice(
        random.below(body.length),
        0,
        { sql: 'SAVEPOINT s' },
        { sql: drawData().sql, isUndone: true },
        { sql: 'ROLLBACK TO s' },
      );
    const begin = (changesSchema ? undefined : dialect.beginByMode?.[this.#description.mode]) ?? 'BEGIN';
    const ends = random.chance(0.9) ? 'COMMIT' : 'ROLLBACK';
    return [{ statements: [{ sql: begin }, ...body, { sql: ends }], ends }];
  }

  /** Returns templates for statements that change the parent table `t` or the child table `c` of the foreign key. */
  #listKeyTemplates(): readonly (() => string)[] {
    const id = (): number => 1 + this.#random.below(3);
    return [
      () => `INSERT INTO c (id, p, tag) VALUES (${1 + id()}, ${id()}, ${++this.#tag})`,
      () => `UPDATE c SET p = ${id()}`,
      () => `DELETE FROM c WHERE p = ${id()}`,
      () => `DELETE FROM t WHERE id = ${id()}`,
      () => `UPDATE t SET id = ${3 + id()} WHERE id = ${id()}`,
    ];
  }

  #listTemplates(): readonly (() => string)[] {
    const random = this.#random;
    const number = (): number => 1 + random.below(5);
    const known = (): number => 1 + random.below(3);
    const nullable = (): string | number => random.pick([1, 2, 'NULL']);
    const where = (): string =>
      random.pick([
        `id = ${number()}`,
        `id = ${known()}`,
        `id = ${known()}`,
        `a = ${number()}`,
        `b = ${random.below(3)}`,
        `id > ${random.below(4)}`,
        `a < ${number()}`,
        'b IS NULL',
        'id IN (SELECT p FROM c)',
        '1 = 1',
      ]);
    const insert = (): string =>
      `INSERT INTO t (id, a, b, tag) VALUES (${number()}, ${number()}, ${nullable()}, ${++this.#tag})`;
    // Each offset for an UPDATE exceeds all earlier values, so a unique violation never depends on the order of the row
    // updates.
    const offset = (): number => (this.#offset *= 2);
    // An upsert reads the latest rows and not its snapshot, so snapshot isolation does not define its result.
    const upserts = this.#description.model === 'snapshot-isolation' ? [] : this.#dialect.upserts;
    return [
      () => `SELECT id, a, b FROM t WHERE ${where()}`,
      () => `SELECT count(*), sum(b) FROM t WHERE ${where()}`,
      () => 'SELECT min(a), max(id) FROM t',
      () => 'SELECT t.id, c.p FROM t JOIN c ON c.p = t.id',
      insert,
      () => `INSERT INTO t (id, a, b, tag) VALUES (${4 + random.below(2)}, ${4 + random.below(2)}, 1, ${++this.#tag})`,
      ...(upserts.length === 0 ? [] : [() => `${insert()} ${random.pick(upserts)}`]),
      () => `UPDATE t SET b = b + 1 WHERE ${where()}`,
      () => `UPDATE t SET b = ${nullable()} WHERE ${where()}`,
      () => `UPDATE t SET a = ${random.pick([`a + ${offset()}`, number()])} WHERE ${where()}`,
      () => `UPDATE t SET id = ${random.pick([`id + ${offset()}`, number()])} WHERE ${where()}`,
      () => `DELETE FROM t WHERE ${where()}`,
      () => `INSERT INTO c (id, p, tag) VALUES (${number()}, ${number()}, ${++this.#tag})`,
      () => `DELETE FROM c WHERE p = ${known()}`,
      () => `UPDATE c SET p = ${number()}`,
      () => `INSERT INTO c (id, p, tag) SELECT id + 10, id, tag + ${100 * ++this.#tag} FROM t WHERE ${where()}`,
    ];
  }
}

export const createRaceGenerator =
  (dialect: RaceDialect) => (random: Random, description: RaceDescription) => (): Race<RacingSql> =>
    new Draws(random, dialect, description).draw();
