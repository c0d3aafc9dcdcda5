// The server for engines from npm: node server.mjs ENGINE FOLDER HOST PORT
// SIGTERM and POST /reopen close the database cleanly.
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const engines = {
  async turso(file) {
    const { Database } = await import('@tursodatabase/database/compat');
    function connect() {
      const db = new Database(file, { experimental: (process.env.EXPERIMENTAL ?? '').split(' ').filter(Boolean) });
      db.exec('pragma synchronous = full');
      function execute(source, action) {
        const statement = db.prepare(source).raw(true).safeIntegers(true);
        try {
          return action(statement);
        } finally {
          statement.close();
        }
      }
      const sql = (source, ...values) => execute(source, (statement) => statement.all(...values));
      const query = (source) =>
        /^(?:INSERT|UPDATE|DELETE)/.test(source)
          ? [[execute(source, (statement) => statement.run().changes)]]
          : sql(source);
      return { sql, query, close: () => db.close() };
    }
    const { sql, close } = connect();
    if (process.env.MVCC === 'true') sql("pragma journal_mode = 'mvcc'");
    return { sql, connect, checkpoint: 'pragma wal_checkpoint(truncate)', close };
  },
  async duckdb(file) {
    const { DuckDBInstance, JsonDuckDBValueConverter } = await import('@duckdb/node-api');
    // The engine must not download extensions, or let a statement use a file.
    const options = { threads: '1', autoinstall_known_extensions: 'false', enable_external_access: 'false' };
    const instance = await DuckDBInstance.create(file, options);
    // Dumps have their own connection, so that a setting of the commands cannot change them.
    const connections = [await instance.connect(), await instance.connect()];
    const queryOf =
      (connection) =>
      async (source, ...values) => {
        const result = await connection.run(source, values.length > 0 ? values : undefined);
        // Reading the chunks synchronously saves switches between threads, which are slow in a simulation.
        const chunks = Array.from({ length: result.chunkCount }, (_, index) => result.getChunk(index));
        return chunks.flatMap((chunk) => chunk.convertRows(JsonDuckDBValueConverter));
      };
    const [sql, read] = connections.map(queryOf);
    async function connect() {
      const connection = await instance.connect();
      return { query: queryOf(connection), close: () => connection.closeSync() };
    }
    const close = () => [...connections, instance].forEach((one) => one.closeSync());
    return { sql, read, connect, checkpoint: 'checkpoint', close };
  },
  async nedb(filename) {
    const { default: Datastore } = await import('@seald-io/nedb');
    const db = new Datastore({ filename });
    await db.loadDatabaseAsync();
    return {
      get: async (key) => (await db.findOneAsync({ _id: key }))?.value,
      put: (key, value) => db.updateAsync({ _id: key }, { _id: key, value }, { upsert: true }),
      compact: () => db.compactDatafileAsync(),
    };
  },
};

/** Keeps the keys of a SQL engine in a table. The first call creates it, so that commands start with an empty file. */
function withKeys(engine) {
  let hasTable = false;
  async function sql(...args) {
    hasTable ||= Boolean(await engine.sql('create table if not exists kv (k text primary key, v text)'));
    return await engine.sql(...args);
  }
  return {
    ...engine,
    get: async (key) => (await sql('select v from kv where k = ?', key))[0]?.[0],
    put: (key, value) => sql('insert or replace into kv values (?, ?)', key, value),
    async compact() {
      const [[busy] = []] = await engine.sql(engine.checkpoint);
      if (Number(busy) === 1) throw new Error('the checkpoint returned busy');
    },
  };
}

/** Turns a value into JSON, and replaces a long one by its start and its hash. */
function toCell(value) {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (value instanceof Uint8Array) return toCell(`x'${Buffer.from(value).toString('hex')}'`);
  if (typeof value !== 'string' || value.length <= 1000) return value;
  return `${value.slice(0, 20)}... ${createHash('md5').update(value).digest('hex')}`;
}

const [name, folder, host, port] = process.argv.slice(2);

/** Exits with the first line of the error, by which harness tells failures apart. */
function fail(error) {
  console.error(`Error: ${error.message.split('\n', 1)[0]}`);
  process.exit(1);
}

async function open(earlier) {
  try {
    earlier?.close();
    const opened = await engines[name](`${folder}/db`);
    return 'sql' in opened ? withKeys(opened) : opened;
  } catch (error) {
    return fail(error);
  }
}

let engine = await open();

/** The connections of the workload races, by their paths. */
const sessions = new Map();

async function callSession(method, path, body) {
  if (method === 'DELETE') return await closeSession(path);
  const session = sessions.getOrInsertComputed(path, () => ({ opening: Promise.resolve(engine.connect()) }));
  session.last = session.opening.then((connection) => connection.query(body));
  return JSON.stringify((await session.last).map((row) => row.map(toCell)));
}

/** A connection must not be closed while it runs a statement. */
async function closeSession(path) {
  const session = sessions.get(path);
  sessions.delete(path);
  await session?.last.catch(() => {});
  (await session?.opening)?.close();
  return 'null';
}

async function call(method, path, body) {
  if (method === 'GET') return (await engine.get(path)) ?? 'null';
  if (path === 'sql' || path === 'read')
    return JSON.stringify((await (engine[path] ?? engine.sql)(body)).map((row) => row.map(toCell)));
  if (method === 'PUT') await engine.put(path, body);
  else if (path === 'compact') await engine.compact();
  else if (sessions.size > 0) throw new Error('a session is open');
  else engine = await open(engine);
  return 'null';
}

// The other calls share one connection, so they run one at a time.
let previous = Promise.resolve();

async function answer(request, response) {
  const isSession = request.url.startsWith('/session/');
  try {
    const body = await text(request);
    // A session must not start while the database is being reopened or closed.
    if (isSession) await previous;
    if (isSession) return void response.end(await callSession(request.method, request.url, body));
    const result = previous.then(() => call(request.method, request.url.slice(1), body));
    previous = result.catch(() => {});
    response.end(await result);
  } catch (error) {
    const isRejection = isSession || ['/sql', '/read'].includes(request.url);
    if (!isRejection) console.error(request.method, request.url, error.message);
    response.writeHead(isRejection ? 400 : 500).end(error.message);
  }
}

async function stop() {
  await Promise.all([...sessions.keys()].map(closeSession));
  engine.close?.();
  process.exit();
}

process.on('SIGTERM', () => (previous = previous.then(stop).catch(fail)));
createServer((request, response) => void answer(request, response)).listen(Number(port), host);
