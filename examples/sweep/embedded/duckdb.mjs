// DuckDB. Install it first:
//   npm install --no-save --prefix examples/sweep/embedded @duckdb/node-api
import { sqlDialects } from 'harness-ts';
import { defineSqlEngine, npmServer } from './engine.mjs';

export default defineSqlEngine({
  name: 'duckdb',
  title: 'DuckDB',
  program: npmServer('duckdb'),
  dialect: sqlDialects.duckdb,
  version: async (client) => (await client.post('read', 'select version()'))[0][0],
});
