/** The hooks of the workload `races` for any SQL engine. */
import { markBuiltIn } from '../../../../src/core/store-commands.ts';
import type { RaceModel } from '../../../../src/core/race.ts';
import { anyTransactionModels } from '../../../../src/protocol/guarantees.ts';
import type { RaceHooks } from '../../../../src/store-api/commands/races/race-hooks.ts';
import type { StoreAddress } from '../../../../src/store-api/definition.ts';
import { Aborted, isRedirect, isRefused } from '../../../../src/store-api/failures.ts';
import { isolationLevel } from '../../sql.ts';
import type { RaceDialect, Reader } from '../dialect.ts';
import { type RacingSql, format, kindOf, listParts, runSteps, simplify } from './command.ts';
import { type RaceDescription, createRaceGenerator } from './generator.ts';
import { type RacingDialect, writeRaceScript } from './script.ts';
import { checkTables, dropTables, dumpTables, restore } from './tables.ts';

/**
 * Returns the model against which races are checked, based on the claimed isolation level. Without a claim, it is the
 * engine's strongest level, or only `constraints` if the user has selected a level below serializable.
 */
export function findModel(dialect: RaceDialect, address: StoreAddress): RaceModel {
  const claim = anyTransactionModels.find((model) => address.claims?.includes(model));
  if (claim === undefined) return isolationLevel(address) === 'serializable' ? dialect.model : 'constraints';
  if (claim === 'strict-serializable') return 'linearizable';
  if (claim.endsWith('serializable')) return 'serializable';
  return claim === 'snapshot-isolation' ? 'snapshot-isolation' : 'constraints';
}

/** `sessionOf` returns functions that run statements on the client's own connection. */
export function createRaceHooks<C>(
  engine: RacingDialect,
  sessionOf: (client: C) => Reader,
): RaceHooks<C, StoreAddress, RacingSql, RaceDescription> {
  const dialect = engine.races;
  return {
    generator: createRaceGenerator(dialect),
    kindOf,
    format,
    simplify,
    parts: listParts,
    steps: ({ steps }) => steps.map(({ sql, position }) => ({ text: sql, position })),
    async prepare(client, address) {
      const { read, tryRead } = sessionOf(client);
      for (const sql of dialect.session?.(isolationLevel(address)) ?? []) await read(sql);
      for (const sql of dialect.shortLockWaits ?? []) await tryRead(sql);
    },
    reset: (client) => dropTables(sessionOf(client).read),
    run: (client, command, address, turn) =>
      runSteps(command, sessionOf(client), turn).catch((error: unknown) => {
        if (!isRefused(error) || isRedirect(error)) throw error;
        // Maintenance changes no data, and an engine may decline it while any other transaction is open.
        const isAbort =
          dialect.maintenance.includes(format(command)) || dialect.isAbort(error, findModel(dialect, address));
        throw isAbort ? new Aborted(error.message, { cause: error.cause }) : error;
      }),
    dump: (client) => dumpTables(sessionOf(client)),
    check: (client, dump, accepted) => checkTables(sessionOf(client), dump, accepted),
    restore,
    script: markBuiltIn((failure) => writeRaceScript(failure, engine)),
    model: (address) => findModel(dialect, address),
    usesOneNode: true,
  };
}
