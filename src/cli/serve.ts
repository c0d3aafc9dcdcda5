/** `harness serve`: shows a store in the browser, with the tests that are running. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Running } from '../../reports/site/running-test.ts';
import { UsageError, messageOf } from '../core/errors.ts';
import { recordsChangedAt } from '../harness/results/records.ts';
import { type Texts, defaultStore, numberOf, textOf } from './flags.ts';
import { runningTests } from './running-tests.ts';
import { storePageOf } from './store-page.ts';
import { storeServer } from './store-server.ts';
import { type Terminal, interruptible } from './terminal.ts';

export async function serveCommand(flags: Texts, { print, note }: Terminal): Promise<number> {
  const store = textOf(flags, 'store') ?? defaultStore;
  if (!existsSync(store))
    throw new UsageError(`There is no store ${store}. Choose another folder with --store, or run harness test first.`);
  const port = numberOf(flags, 'port') ?? 8080;
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new UsageError(`--port must be a whole number from 0 to 65535, where 0 is any free one; got ${port}.`);
  const known = { store, history: textOf(flags, 'past-results') };
  const server = storeServer({
    store,
    page: () => storePageOf(known, true),
    running: (): Running => ({ tests: runningTests(store), resultsAt: recordsChangedAt(store) }),
  });
  await listen(server, port);
  print(`http://127.0.0.1:${(server.address() as AddressInfo).port}/ shows ${store}. Ctrl-C ends it.`);
  await interruptible(note, ended, 'Closing.');
  server.closeAllConnections();
  server.close();
  return 0;
}

async function ended(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}

/** Only on this machine: a store may hold what nobody else should read. */
async function listen(server: Server, port: number): Promise<void> {
  server.listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
    const why = isTaken ? 'is in use' : `cannot be used: ${messageOf(error)}`;
    throw new UsageError(`Port ${port} ${why}. Choose another one with --port.`, { cause: error });
  }
}
