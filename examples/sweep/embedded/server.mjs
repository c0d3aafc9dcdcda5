// The server for engines from npm: node server.mjs ENGINE FOLDER HOST PORT
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const engines = {
  async turso(file) {
    const { connect } = await import('@tursodatabase/database');
    const db = await connect(file);
    await db.exec('pragma synchronous = full; create table if not exists kv (k text primary key, v text)');
    return {
      GET: async (key) => (await db.get('select v from kv where k = ?', key))?.v,
      PUT: (key, value) => db.run('insert or replace into kv values (?, ?)', key, value),
      async POST() {
        const [{ busy }] = await db.all('pragma wal_checkpoint(truncate)');
        if (busy) throw new Error('the checkpoint returned busy');
      },
    };
  },
  async nedb(filename) {
    const { default: Datastore } = await import('@seald-io/nedb');
    const db = new Datastore({ filename });
    await db.loadDatabaseAsync();
    return {
      GET: async (key) => (await db.findOneAsync({ _id: key }))?.value,
      PUT: (key, value) => db.updateAsync({ _id: key }, { _id: key, value }, { upsert: true }),
      POST: () => db.compactDatafileAsync(),
    };
  },
};

const [name, folder, host, port] = process.argv.slice(2);
const engine = await engines[name](`${folder}/db`);

// The calls share one connection, so they run one at a time.
let previous = Promise.resolve();

async function answer(request, response) {
  try {
    const value = await text(request);
    const call = previous.then(() => engine[request.method](request.url.slice(1), value));
    previous = call.catch(() => {});
    const result = await call;
    response.end(request.method === 'GET' ? (result ?? 'null') : 'null');
  } catch (error) {
    console.error(request.method, request.url, error.message);
    response.writeHead(500).end(error.message);
  }
}

createServer((request, response) => void answer(request, response)).listen(Number(port), host);
