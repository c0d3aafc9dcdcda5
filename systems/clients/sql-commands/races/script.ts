/**
 * Writes the script of a bug report for a SQL race. It sends the statements in the order of the original run, and reports the
 * bug if it gets the same replies and rows. Serial runs would not do, because snapshot isolation allows other results too.
 */
import { type RaceFailure, type Reply, listOwners } from '../../../../src/core/race.ts';
import { nameSession } from '../../../../src/core/races/race-syntax.ts';
import { writeJudgingScript } from '../../judging-script.ts';
import { defineNodeJudge } from '../../node-judge.ts';
import { isolationLevel } from '../../sql.ts';
import type { RaceDialect, SqlDialect } from '../dialect.ts';
import { writeScript } from '../shell-script.ts';
import type { RacingSql } from './command.ts';
import { dropStatements, findBrokenConstraint, listLookups, listScans, parseDump } from './tables.ts';

export type RacingDialect = SqlDialect & { readonly races: RaceDialect };

const program = String.raw`const show = (rows) => rows.map((row) => JSON.stringify(row.map((cell) => (cell === null ? null : Number(cell))))).sort().join(' ');
const names = [...new Set(steps.map(({ session }) => session))];
const sessions = {};
for (const name of ['main', ...names]) {
  sessions[name] = await connect();
  for (const sql of settings) await sessions[name](sql);
  for (const sql of optionalSettings) await sessions[name](sql).catch(() => {});
}
const ask = (sql) => sessions.main(sql).catch(() => []);
let log;
for (let run = 1; run <= runs; run++) {
  watchdog.refresh();
  for (const sql of setup) await ask(sql);
  const pending = {}, refused = new Set(), differing = new Set();
  log = [];
  for (const { session, command, sql, rows, isUndone } of steps) {
    pending[session] = Promise.resolve(pending[session]).then(async () => {
      if (refused.has(command)) return;
      try {
        const reply = await sessions[session](sql);
        log.push(session + ': ' + sql + (rows ? ' -> ' + show(reply) : ''));
        if (rows && show(reply) !== show(rows)) differing.add(command);
        if (sql === 'ROLLBACK') refused.add(command);
      } catch (error) {
        log.push(session + ': ' + sql + ' -> ' + error.message);
        if (isUndone) return;
        refused.add(command);
        await sessions[session]('ROLLBACK').catch(() => {});
      }
    });
    // A statement that takes longer is probably waiting for a lock of another session.
    await Promise.race([Promise.all(Object.values(pending)), new Promise((resolve) => setTimeout(resolve, 200))]);
  }
  await Promise.all(Object.values(pending));
  if (refused.size === commandCount && refusals.length < commandCount) undecided(log.join('\n'));
  let isSame = differing.size === 0 && refused.size === refusals.length && refusals.every((one) => refused.has(one));
  for (const { sql, rows } of scans) {
    const reply = show(await ask(sql));
    log.push(sql + ' -> ' + reply);
    isSame &&= reply === show(rows);
  }
  let hasBadLookup = false;
  for (const { sql, count } of lookups) {
    const { length } = await sessions.main(sql);
    log.push(sql + ' -> ' + length + ' rows, of the ' + count + ' that the scan has');
    hasBadLookup ||= length !== count;
  }
  if (isSame && (lookups.length === 0 || hasBadLookup)) found('Run ' + run + ' had the result of the original run:', ...log);
}
console.log(log.join('\n'));`;

const parseReplies = (reply: Reply): readonly unknown[] =>
  'value' in reply ? (JSON.parse(reply.value) as readonly unknown[]) : [];

function listConstants({ race, result, model, options }: RaceFailure<RacingSql>, dialect: RaceDialect) {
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
  // If the rows themselves are valid, the problem was that a lookup disagreed with them.
  const needsLookups = result.problem !== undefined && findBrokenConstraint(dump, accepted) === undefined;
  const claim = model === 'constraints' ? 'read-committed' : model;
  return {
    settings: dialect.session?.(isolationLevel({ options, claims: [claim] })) ?? [],
    optionalSettings: dialect.shortLockWaits ?? [],
    setup: [...dropStatements, ...race.setup.flatMap((own) => own.steps.map(({ sql }) => sql))],
    steps: steps.toSorted((one, other) => one.position - other.position).map(({ step }) => step),
    commandCount: commands.length,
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
  const { connect, doubt } = races.driver(options);
  const judge = defineNodeJudge({
    constants: listConstants(failure, races),
    program: `${connect}\n${program}`,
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
      doubt,
      formatStep: () => undefined,
    },
  );
}
