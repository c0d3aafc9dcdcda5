/**
 * Writes the script of a bug report for a SQL race. It sends the statements in the order of the original run. The bug shows if
 * that gives the recorded result, and no serial order does. A comparison with serial orders alone would not do, because
 * snapshot isolation also allows results that no serial order gives.
 */
import { type RaceFailure, type Reply, listOwners } from '../../../../src/core/race.ts';
import { findPrecedence, listOrders } from '../../../../src/core/races/orders.ts';
import { nameSession } from '../../../../src/core/races/race-syntax.ts';
import { writeJudgingScript } from '../../judging-script.ts';
import { defineNodeJudge } from '../../node-judge.ts';
import { isolationLevel } from '../../sql.ts';
import type { RaceDialect, SqlDialect } from '../dialect.ts';
import { writeScript } from '../shell-script.ts';
import type { RacingSql } from './command.ts';
import { dropStatements, findBrokenConstraint, listLookups, listScans, parseDump } from './tables.ts';

export type RacingDialect = SqlDialect & { readonly races: RaceDialect };

const parseReplies = (reply: Reply): readonly unknown[] =>
  'value' in reply ? (JSON.parse(reply.value) as readonly unknown[]) : [];

function listFields({ race, result, model, options }: RaceFailure<RacingSql>, dialect: RaceDialect) {
  const precedes = findPrecedence(race, result, model);
  const commands = race.sessions.flat();
  const owners = listOwners(race);
  const steps = commands.flatMap((own, command) => {
    const replies = parseReplies(result.replies[command]!);
    return own.steps.map(({ sql, position, isUndone }, at) => ({
      position,
      step: { session: nameSession(owners[command]!), command, sql, rows: replies[at] ?? undefined, isUndone },
    }));
  });
  const refusals = [...commands.keys()].filter((command) => 'refused' in result.replies[command]!);
  const dump = parseDump(result.data ?? {});
  const accepted = [...race.setup, ...commands.filter((_, command) => !refusals.includes(command))];
  // If the rows satisfy the constraints, the failure was an index lookup that disagreed with a table scan.
  const needsLookups = result.problem !== undefined && findBrokenConstraint(dump, accepted) === undefined;
  const claim = model === 'constraints' ? 'read-committed' : model;
  return {
    settings: dialect.session?.(isolationLevel({ options, claims: [claim] })) ?? [],
    optionalSettings: dialect.shortLockWaits ?? [],
    setup: [...dropStatements, ...race.setup.flatMap((own) => own.steps.map(({ sql }) => sql))],
    steps: steps.toSorted((one, other) => one.position - other.position).map(({ step }) => step),
    commands: commands.map((_, later) => ({
      after: [...commands.keys()].filter((earlier) => precedes(earlier, later)),
    })),
    orders: result.problem === undefined ? listOrders(result, precedes) : [],
    refusals,
    scans: listScans(dump),
    lookups: (needsLookups ? listLookups(dump) : []).map(({ condition, length }) => ({
      sql: `SELECT tag FROM t WHERE ${condition}`,
      count: length,
    })),
  };
}

/** All sessions of a race use the primary, so the script needs at most one server. */
export function writeRaceScript(failure: RaceFailure<RacingSql>, dialect: RacingDialect): string {
  const { races } = dialect;
  const { nodes, options, starts } = failure;
  const { program, doubt } = races.driver;
  // With `level=auto` and a claim below snapshot isolation, the history does not record which level the run used.
  const isLevelUnknown = failure.model === 'constraints' && options['level'] === 'auto';
  const judge = defineNodeJudge({
    fields: {
      ...listFields(failure, races),
      doubt: doubt ?? (isLevelUnknown && 'The original run may have used a stronger isolation level.'),
    },
    program,
    runs: 10,
  });
  const alone = { options, starts: starts?.slice(0, 1), steps: [], object: undefined, hasCrashed: false };
  if (dialect.shell.isEmbedded !== true)
    return writeScript({ ...alone, nodes: nodes.slice(0, 1), rule: 'race' }, dialect, judge);
  return writeJudgingScript(
    { ...alone, nodes: [], rule: 'race' },
    {
      definitions: `programs=node\n${judge}`,
      setup: [],
      lastCheck: 'judge_race',
      rules: ['race'],
      software: dialect.shell.software,
      doubt: undefined,
      formatStep: () => undefined,
    },
  );
}
