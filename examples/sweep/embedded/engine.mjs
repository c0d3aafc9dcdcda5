// The definition that the embedded engines share. Each runs in a small HTTP server, `PROGRAM FOLDER HOST PORT`,
// which answers GET /KEY, PUT /KEY and POST /compact. After an error it answers 500 and keeps the database open.
// A SQL engine also answers POST /sql and POST /read with rows, or with 400 and its error, and POST /reopen.
// POST /session/NAME is like /sql, but on a connection of that name, which DELETE /session/NAME closes.
import { once } from 'node:events';
import * as http from 'node:http';
import * as consumers from 'node:stream/consumers';
import { Refused, defineStore, sqlCommands } from 'harness-ts';

function parseReply(status, text) {
  if (status === 400) throw new Refused(text);
  if (status !== 200) throw new Error(text);
  return JSON.parse(text);
}

/** Uses fetch, because harness knows that a fetch that could not connect has had no effect. */
async function request(url, method, body = null) {
  const response = await fetch(url, { method, body });
  return parseReply(response.status, await response.text());
}

/** Races send many small requests, and fetch would take most of their CPU time. */
async function requestQuickly(url, method, body) {
  const [response] = await once(http.request(url, { method }).end(body), 'response');
  return parseReply(response.statusCode, await consumers.text(response));
}

let clientCount = 0;

function connect({ url }) {
  const session = `${url}/session/${++clientCount}`;
  let hasSession = false;
  return {
    read: (key) => request(`${url}/${key}`, 'GET'),
    write: (key, value) => request(`${url}/${key}`, 'PUT', JSON.stringify(value)),
    post: (path, body) => request(`${url}/${path}`, 'POST', body),
    querySession(sql) {
      hasSession = true;
      return requestQuickly(session, 'POST', sql);
    },
    close: () => hasSession && requestQuickly(session, 'DELETE'),
  };
}

export const defineEngine = ({ program, ...fields }) =>
  defineStore({
    claim: 'linearizable',
    nodeCount: 1,
    ports: { client: 8080, peer: 8081 },
    command: ({ folder, client }) => [...program, folder, ...client.split(':')],
    client: connect,
    admin: { compact: (client) => client.post('compact') },
    ...fields,
  });

/** For the script of a bug report: reopening the database has the same effect as a stop. */
const asShellStep = (step) => (step.variant === 'reopen' ? { ...step, nemesis: 'stop' } : step);

export function defineSqlEngine({ dialect, ordinaryErrors, ...fields }) {
  const { commands, ...hooks } = sqlCommands({
    dialect,
    ordinaryErrors,
    query: (client, sql) => client.post('sql', sql),
    read: (client, sql) => client.post('read', sql),
    querySession: (client, sql) => client.querySession(sql),
  });
  return defineEngine({
    ...hooks,
    commands: {
      ...commands,
      script: (failure) => commands.script({ ...failure, steps: failure.steps.map(asShellStep) }),
    },
    // A single node never lags behind another, so harness need not wait before it reports a difference.
    position: async () => 0,
    admin: { compact: (client) => client.post('compact'), reopen: (client) => client.post('reopen') },
    ...fields,
  });
}

/** The program for an engine in `server.mjs`. */
export const npmServer = (name) => [process.execPath, `${import.meta.dirname}/server.mjs`, name];
