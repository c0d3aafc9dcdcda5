import { DatabaseSync } from 'node:sqlite';
import { judgeSql } from './sql-race.js';

export async function judge(race) {
  await judgeSql(race, async () => {
    const db = new DatabaseSync(`${process.env.DIR}/db`, { returnArrays: true });
    return async (sql) =>
      /^(INSERT|UPDATE|DELETE)/.test(sql) ? [[db.prepare(sql).run().changes]] : db.prepare(sql).all();
  });
}
