import { load } from './race-process.js';
import { judgeSql } from './sql-race.js';

export async function judge(race) {
  const { DuckDBInstance } = await load('@duckdb/node-api');
  const instance = await DuckDBInstance.create(`${process.env.DIR}/db`, { threads: '1' });
  await judgeSql(race, async () => {
    const connection = await instance.connect();
    return async (sql) => (await connection.runAndReadAll(sql)).getRowsJson();
  });
}
