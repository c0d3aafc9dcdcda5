// The definition that the embedded engines share. Each runs in a small HTTP server, `PROGRAM FOLDER HOST PORT`,
// which answers GET /KEY, PUT /KEY and POST /compact. After an error it answers 500 and keeps the database open.
import { defineStore } from 'harness-ts';

async function request(url, method, body = null) {
  const response = await fetch(url, { method, body });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return JSON.parse(text);
}

export const defineEngine = ({ program, ...fields }) =>
  defineStore({
    claim: 'linearizable',
    nodeCount: 1,
    ports: { client: 8080, peer: 8081 },
    command: ({ folder, client }) => [...program, folder, ...client.split(':')],
    client: ({ url }) => ({
      read: (key) => request(`${url}/${key}`, 'GET'),
      write: (key, value) => request(`${url}/${key}`, 'PUT', JSON.stringify(value)),
    }),
    admin: { compact: (_client, { url }) => request(`${url}/compact`, 'POST') },
    ...fields,
  });

/** The program for an engine in `server.mjs`. */
export const npmServer = (name) => [process.execPath, `${import.meta.dirname}/server.mjs`, name];
