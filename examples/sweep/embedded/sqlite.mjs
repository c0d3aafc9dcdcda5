// SQLite with `synchronous = extra`, through Python's module sqlite3. To test another version than the system's, pass the
// folder that has its libsqlite3.so.0 with --set library=FOLDER.
import { resolve } from 'node:path';
import { sqlDialects } from 'harness-ts';
import { defineSqlEngine } from './engine.mjs';

export default defineSqlEngine({
  name: 'sqlite',
  title: 'SQLite',
  program: ['python3', '-I', '-S', `${import.meta.dirname}/sqlite-server.py`],
  dialect: sqlDialects.sqlite,
  options: { library: { value: '', summary: 'The folder with the libsqlite3.so.0 to test.' } },
  environment: ({ options }) => (options.library ? { LD_LIBRARY_PATH: resolve(options.library) } : {}),
  version: async (client) => (await client.post('read', 'select sqlite_version()'))[0][0],
});
