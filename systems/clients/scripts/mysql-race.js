import { load } from './race-process.js';
import { judgeSql } from './sql-race.js';

export async function judge(race) {
  const { createConnection } = await load('mariadb');
  await judgeSql(race, async () => {
    const socketPath = `${process.env.DIR}/n1.sock`;
    const client = await createConnection({ socketPath, user: 'root', database: 'test', rowsAsArray: true });
    return async (sql) => {
      const result = await client.query(sql);
      return Array.isArray(result) ? result : [[result.affectedRows]];
    };
  });
}
