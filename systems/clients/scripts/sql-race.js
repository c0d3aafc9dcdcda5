import { found, runs, undecided, watchdog } from './race-process.js';
import { explains } from './race-rule.js';

const show = (rows) =>
  rows
    .map((row) => JSON.stringify(row.map((cell) => (cell === null ? null : Number(cell)))))
    .toSorted()
    .join(' ');

/** `rowsOf` returns the rows of a step or a scan. Only the steps whose rows the original run has recorded count. */
const toResult = ({ commands, steps, scans }, refused, rowsOf) => ({
  replies: commands.map((_, command) => {
    const compared = steps.filter((step) => step.command === command && step.rows);
    return refused.has(command)
      ? null
      : compared.map((step) => (rowsOf(step) ? show(rowsOf(step)) : 'error')).join(' | ');
  }),
  data: scans.map((scan) => show(rowsOf(scan))).join(' | '),
});

/** Sends the steps in `list`. A command starts after the commands that `before(command)` lists. */
async function play(race, sessions, list, before) {
  const { setup, commands, steps, refusals, scans } = race;
  watchdog.refresh();
  const log = [];
  for (const sql of setup) await sessions.main(sql).catch((error) => log.push(`${sql} -> ${error.message}`));
  const ended = commands.map(() => Promise.withResolvers());
  const pending = {};
  const refused = new Set();
  const rows = new Map();
  async function send(step) {
    const { session, command, sql } = step;
    await Promise.all(before(command).map((earlier) => ended[earlier].promise));
    if (refused.has(command)) return;
    try {
      rows.set(step, await sessions[session](sql));
      log.push(`${session}: ${sql}${step.rows ? ` -> ${show(rows.get(step))}` : ''}`);
      if (sql === 'ROLLBACK') refused.add(command);
    } catch (error) {
      log.push(`${session}: ${sql} -> ${error.message}`);
      if (sql.startsWith('BEGIN') && !refusals.includes(command)) undecided(log.join('\n'));
      if (step.isUndone) return;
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
  if (list === steps && refused.size === commands.length && refusals.length < commands.length)
    undecided(log.join('\n'));
  for (const scan of scans) {
    // The setup may have only one of the tables.
    const ifMissing = (error) => (scan.rows.length === 0 ? [] : undecided([...log, error.message].join('\n')));
    rows.set(scan, await sessions.main(scan.sql).catch(ifMissing));
    log.push(`${scan.sql} -> ${show(rows.get(scan))}`);
  }
  return { log, result: toResult(race, refused, (one) => rows.get(one)) };
}

async function hasBadLookup({ lookups }, query, log) {
  for (const { sql, count } of lookups) {
    const { length } = await query(sql);
    if (length !== count) return log.push(`${sql} -> ${length} rows, but the scan has ${count}`);
  }
  return false;
}

/** `connect` opens a connection, and resolves to a function that sends a statement and resolves to its rows. */
export async function judgeSql(race, connect) {
  const { steps, commands, lookups } = race;
  const sessions = {};
  for (const name of new Set(['main', ...steps.map(({ session }) => session)])) {
    sessions[name] = await connect();
    for (const sql of race.settings) await sessions[name](sql);
    for (const sql of race.optionalSettings) await sessions[name](sql).catch(() => {});
  }
  const original = toResult(race, new Set(race.refusals), ({ rows }) => rows);
  const pass = (...lines) => {
    console.log(lines.join('\n'));
    if (race.doubt) undecided(race.doubt);
  };
  // The list has only the orders that the claimed guarantee allows, so real time needs no check here.
  for (const order of race.orders) {
    const list = order.flatMap((command) => steps.filter((step) => step.command === command));
    const { log, result } = await play(race, sessions, list, (command) => order.slice(0, order.indexOf(command)));
    if (explains({ ...result, order }, original))
      return pass('A serial order gives the result of the original run:', ...log);
  }
  for (let run = 1; run <= runs; run++) {
    const { log, result } = await play(race, sessions, steps, (command) => commands[command].after);
    const isSame = JSON.stringify(result) === JSON.stringify(original);
    if (isSame && (lookups.length === 0 || (await hasBadLookup(race, sessions.main, log))))
      found(`Run ${run} had the result of the original run:`, ...log);
    if (run + 1 > runs) pass('The last run:', ...log);
  }
}
