import { load, port } from './race-process.js';
import { judgeSql } from './sql-race.js';

export async function judge(race) {
  const { default: pg } = await load('pg');
  await judgeSql(race, async () => {
    const client = new pg.Client({ host: `${process.env.DIR}/data`, port: port + 1, user: 'postgres' });
    await client.connect();
    return async (text) => {
      const { fields, rows, rowCount } = await client.query({ text, rowMode: 'array' });
      return fields.length === 0 ? [[rowCount]] : rows;
    };
  });
}
