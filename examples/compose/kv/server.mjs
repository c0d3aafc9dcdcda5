// A small store. One node keeps the data in a log, and the nodes that have PRIMARY set forward requests to it.
// With CACHE=on, they answer reads from a cache if the primary does not respond, which is not linearizable.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const { PRIMARY, CACHE } = process.env;
const path = '/var/lib/kv/log';
const records = existsSync(path) ? readFileSync(path, 'utf8').matchAll(/^(\/\S+) (\S+) ;$/gm) : [];
const values = new Map(Array.from(records, ([, key, value]) => [key, value]));
const log = openSync(path, 'a');
fsyncSync(log);

function serve(key, value) {
  if (value === undefined) return values.get(key) ?? 'null';
  appendFileSync(log, `\n${key} ${value} ;`);
  fsyncSync(log);
  values.set(key, value);
  return value;
}

async function forward(key, body) {
  try {
    const request = body === undefined ? {} : { method: 'PUT', body };
    const response = await fetch(PRIMARY + key, { ...request, signal: AbortSignal.timeout(300) });
    if (!response.ok) throw new Error(await response.text());
    values.set(key, await response.text());
  } catch (error) {
    if (CACHE !== 'on' || body !== undefined) throw error;
  }
  return values.get(key) ?? 'null';
}

createServer((request, response) => {
  text(request)
    .then((body) => (PRIMARY ? forward : serve)(request.url, request.method === 'PUT' ? body : undefined))
    .then(
      (value) => response.end(value),
      (error) => response.writeHead(503).end(error.message),
    );
}).listen(8080, '0.0.0.0');
// Every write is synchronous, so the server can exit at any time. As a container's first process, it would ignore SIGTERM.
process.on('SIGTERM', () => process.exit());
