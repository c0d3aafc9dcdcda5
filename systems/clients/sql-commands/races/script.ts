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

const program = String.raw`const show = (rows) => rows.map((row) => JSON.stringify(row.map((cell) => (cell === null ? null : Number(cell))))).sort().join(' ');
const names = [...new Set(steps.map(({ session }) => session))];
const sessions = {};
for (const name of ['main', ...names]) {
  sessions[name] = await connect();
  for (const sql of settings) await sessions[name](sql);
  for (const sql of optionalSettings) await sessions[name](sql).catch(() => {});
}
let log;
// Sends the steps, and returns whether they gave the recorded result. A command starts after those that before(command) lists.
async function play(list, before) {
  watchdog.refresh();
  log = [];
  for (const sql of setup) await sessions.main(sql).catch((error) => log.push(sql + ' -> ' + error.message));
  const ended = commands.map(() => Promise.withResolvers()), pending = {};
  const refused = new Set(refusals.filter((command) => !list.some((step) => step.command === command)));
  let isSame = true;
  async function send({ session, command, sql, rows, isUndone }) {
    await Promise.all(before(command).map((earlier) => ended[earlier].promise));
    if (refused.has(command)) return;
    try {
      const reply = await sessions[session](sql);
      log.push(session + ': ' + sql + (rows ? ' -> ' + show(reply) : ''));
      isSame &&= !rows || show(reply) === show(rows);
      if (sql === 'ROLLBACK') refused.add(command);
    } catch (error) {
      log.push(session + ': ' + sql + ' -> ' + error.message);
      if (sql.startsWith('BEGIN') && !refusals.includes(command)) undecided(log.join('\n'));
      if (isUndone) return;
      refused.add(command);
      await sessions[session]('ROLLBACK').catch(() => {});
    }
  }
  for (const step of list) {
    const sending = (pending[step.session] = Promise.resolve(pending[step.session]).then(() => send(step)));
    if (step === list.findLast(({ command }) => command === step.command)) ended[step.command].resolve(sending);
    // A statement that takes longer is probably waiting for a lock of another session.
    await Promise.race([Promise.all(Object.values(pending)), new Promise((resolve) => setTimeout(resolve, 200))]);
  }
  await Promise.all(Object.values(pending));
  if (list === steps && refused.size === commands.length && refusals.length < commands.length) undecided(log.join('\n'));
  for (const { sql, rows } of scans) {
    // The setup may have only one of the tables.
    const reply = show(await sessions.main(sql).catch((error) => (rows.length === 0 ? [] : undecided([...log, error.message].join('\n')))));
    log.push(sql + ' -> ' + reply);
    isSame &&= reply === show(rows);
  }
  return isSame && refused.size === refusals.length && refusals.every((one) => refused.has(one));
}
async function hasBadLookup() {
  for (const { sql, count } of lookups) {
    const { length } = await sessions.main(sql);
    if (length !== count) return log.push(sql + ' -> ' + length + ' rows, but the scan has ' + count);
  }
}
let isExplained = false;
for (const order of orders) {
  const list = order.flatMap((command) => steps.filter((step) => step.command === command));
  isExplained ||= await play(list, (command) => order.slice(0, order.indexOf(command)));
}
for (let run = 1; run <= runs && !isExplained; run++)
  if ((await play(steps, (command) => commands[command].after)) && (lookups.length === 0 || (await hasBadLookup())))
    found('Run ' + run + ' had the result of the original run:', ...log);
console.log([isExplained ? 'A serial order gives the result of the original run:' : 'The last run:', ...log].join('\n'));
if (doubt) undecided(doubt);`;

const parseReplies = (reply: Reply): readonly unknown[] =>
  'value' in reply ? (JSON.parse(reply.value) as readonly unknown[]) : [];

function listConstants({ race, result, model, options }: RaceFailure<RacingSql>, dialect: RaceDialect) {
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
  const { connect, doubt } = races.driver(
    failure.race.sessions.flat().flatMap(({ steps }) => steps.map(({ sql }) => sql)),
  );
  // With `level=auto` and a claim below snapshot isolation, the history does not record which level the run used.
  const isLevelUnknown = failure.model === 'constraints' && options['level'] === 'auto';
  const judge = defineNodeJudge({
    constants: {
      ...listConstants(failure, races),
      doubt: doubt ?? (isLevelUnknown && 'The original run may have used a stronger isolation level.'),
    },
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
      doubt: undefined,
      formatStep: () => undefined,
    },
  );
}
