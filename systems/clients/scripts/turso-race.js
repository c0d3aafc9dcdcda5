import { load } from './race-process.js';
import { judgeSql } from './sql-race.js';

export async function judge(race) {
  const { Database } = await load('@tursodatabase/database', '/compat');
  const path = `${process.env.DIR}/db`;
  if (race.steps.some(({ sql }) => sql === 'BEGIN CONCURRENT')) new Database(path).exec("PRAGMA journal_mode = 'mvcc'");
  await judgeSql(race, async () => {
    const db = new Database(path);
    return async (sql) => {
      const statement = db.prepare(sql).raw(true);
      try {
        return /^(INSERT|UPDATE|DELETE)/.test(sql) ? [[statement.run().changes]] : statement.all();
      } finally {
        statement.close();
      }
    };
  });
}
