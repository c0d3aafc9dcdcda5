/** The hooks of the workloads `commands` and `races` for any SQL engine. */
import { markBuiltIn } from '../../../src/core/store-commands.ts';
import type { Json } from '../../../src/core/json.ts';
import type { CommandFields, CommandHooks } from '../../../src/store-api/commands/command-fields.ts';
import { sampleKinds } from '../../../src/store-api/commands/generator-calls.ts';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { Refused, isRedirect, isRefused } from '../../../src/store-api/failures.ts';
import { type SqlCommand, format, kindOf, listParts, runSql } from './command.ts';
import type { Query, Reader, SqlDialect } from './dialect.ts';
import { parseSql } from './file.ts';
import { type Table, createGenerator, toTables } from './generator.ts';
import { createRaceHooks, findModel } from './races/hooks.ts';
import { writeScript } from './shell-script.ts';
import { simplify } from './simplify.ts';

export interface SqlEngine<C> {
  readonly dialect: SqlDialect;
  /**
   * Runs one statement, always on the same connection, and returns its rows as lists. Throw `Refused` with the engine's
   * message if it answers with an error, and `Redirect` if another node must run the statement.
   */
  query(client: C, sql: string): ReturnType<Query>;
  /**
   * Like `query`, for the statements of a dump. Use another connection if a setting can change how the engine prints a
   * value. Default: `query`.
   */
  read?(client: C, sql: string): ReturnType<Query>;
  /**
   * Like `query`, for the workload `races`, which opens one client for each session. It must use a connection that no other
   * client shares. For an `INSERT`, `UPDATE` or `DELETE`, return the number of changed rows as `[[count]]`.
   */
  querySession?(client: C, sql: string): ReturnType<Query>;
  /** Matches the errors that the dialect takes for internal ones, but with which this engine only refuses a statement. */
  readonly ordinaryErrors?: RegExp;
}

export type SqlFields<C> = CommandFields<C, StoreAddress> &
  Required<Pick<CommandFields<C, StoreAddress>, 'commands' | 'dump'>>;

const changesSchema = /^(?:CREATE|ALTER|DROP|RENAME)\b/;

/**
 * Matches a statement that may run arbitrarily long, or that lets later ones do so, as `PRAGMA recursive_triggers` does.
 */
const unbounded = /recursive|sleep/i;

/** With at most this many rows in all tables together, every generated statement finishes quickly. */
const fewRows = 20;

/** Returns the number of rows in a table's dump, or Infinity for a large table, of which the dump has only a checksum. */
const countRows = (rows: Json = []): number => (Array.isArray(rows) ? rows.length : Infinity);

/** Returns the fields `commands`, `dump`, `verify` and `mayDiffer` of a store's definition. */
export function sqlCommands<C>(engine: SqlEngine<C>): SqlFields<C> {
  const { dialect, ordinaryErrors } = engine;
  const races = engine.querySession && dialect.races;
  const isInternalError = (error: unknown): boolean =>
    isRefused(error) && dialect.isInternalError(error) && ordinaryErrors?.test(error.message) !== true;
  const ignoreRejection = (error: unknown): undefined => {
    if (!isRefused(error) || isRedirect(error) || isInternalError(error)) throw error;
  };
  const toReader = (read: Query): Reader => ({ read, tryRead: (sql) => read(sql).catch(ignoreRejection) });
  const readerOf = (client: C): Reader =>
    toReader((sql) => (engine.read === undefined ? engine.query(client, sql) : engine.read(client, sql)));
  const raceHooks =
    races &&
    createRaceHooks<C>({ ...dialect, races }, (client) => toReader((sql) => engine.querySession!(client, sql)));
  async function prepare(client: C): Promise<void> {
    for (const sql of dialect.preparation ?? []) await engine.query(client, sql).catch(ignoreRejection);
  }
  /**
   * A definition that replaces `commands` never runs the dialect's `preparation`. If the integrity check throws an
   * ordinary error, this function therefore runs the preparation, and tries once more.
   */
  const verify = async (client: C): Promise<string | undefined> =>
    await dialect.verify?.(readerOf(client)).catch(async (error: unknown) => {
      if (dialect.preparation === undefined || isInternalError(error)) throw error;
      await prepare(client).catch(() => null);
      return await dialect.verify?.(readerOf(client));
    });
  const commands: CommandHooks<C, StoreAddress, SqlCommand> = {
    async describe(client, address) {
      await prepare(client);
      if (races === undefined) return null;
      const [[mode = ''] = []] = (races.modeQuery && (await readerOf(client).tryRead(races.modeQuery))) || [];
      return { model: findModel(races, address), mode };
    },
    generator(random) {
      const draw = createGenerator(dialect.grammar, random);
      return (_names, tables: Json) => draw(tables as readonly Table[] | null);
    },
    inspect: async (client, { statements }) =>
      statements.some((sql) => changesSchema.test(sql))
        ? toTables(await dialect.listColumns(readerOf(client)))
        : undefined,
    run(client, command) {
      const classify = (error: unknown): never => {
        const isRejection = command.isFromFile && isRefused(error) && dialect.mayBeRejection?.(error);
        throw isRejection === true ? new Refused(error.message) : error;
      };
      return runSql(command, (sql) => engine.query(client, sql).catch(classify), isInternalError);
    },
    isAtomic: ({ statements }) => statements.length === 1,
    isNeutral: ({ isNeutral }) => isNeutral === true,
    dumpsAround: ({ isChecked }) => isChecked === true,
    isInternalError,
    mayBeSlow: ({ statements }) => statements.some((sql) => unbounded.test(sql)),
    isSmallDump: (dump) => Object.values(dump).reduce((sum, facets) => sum + countRows(facets?.['rows']), 0) <= fewRows,
    kindOf,
    kinds: () => sampleKinds(commands, null, [{ name: 't0', columns: ['i0', 't1'] }]),
    format,
    parts: listParts,
    simplify: (command) => simplify(command, dialect.lexicon),
    script: markBuiltIn((failure) => writeScript(failure, dialect)),
    scriptJudges: true,
    parse: (text) => parseSql(text, dialect),
    fileSuffix: '.sql',
    ...(raceHooks && { reset: (client, address) => raceHooks.reset(client, address), races: raceHooks }),
  };
  return {
    commands,
    dump: (client) => dialect.dump(readerOf(client)),
    ...(dialect.verify && { verify }),
    mayDiffer: dialect.mayDiffer ?? {},
  };
}
