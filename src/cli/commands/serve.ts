/** `harness serve`: shows the results folder and the running tests in the browser. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Running } from '../../../reports/index.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { listRunningTests } from '../../campaigns/running-tests.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { renderIndexPage } from '../../frontend/records/index-page.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { recordsChangedAt } from '../../run/results/records.ts';
import { readNumber, readString } from '../flag-values.ts';
import { createResultsServer } from './serve-http.ts';

export async function serveCommand(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  if (!existsSync(store))
    throw new UsageError(
      `The results folder ${store} does not exist. Choose another folder with --store, or run harness test first.`,
    );
  const port = readNumber(flags, 'port') ?? 8080;
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new UsageError(`--port must be a whole number from 1 to 65535, or 0 for any free port; got ${port}.`);
  const known = { store, history: readString(flags, 'past-results') };
  const server = createResultsServer({
    store,
    page: () => renderIndexPage(known, true),
    running: (): Running => ({ tests: listRunningTests(store), resultsAt: recordsChangedAt(store) }),
  });
  await listen(server, port);
  print(`Serving ${store} at http://127.0.0.1:${(server.address() as AddressInfo).port}/ (press Ctrl-C to stop)`);
  await interruptible({ note }, waitForAbort, 'Stopping the server.');
  server.closeAllConnections();
  server.close();
  return 0;
}

async function waitForAbort(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}

/** Listens on the loopback interface only, because the results may contain private data. */
async function listen(server: Server, port: number): Promise<void> {
  server.listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
    const problem = isTaken ? 'is in use' : `cannot be used: ${messageOf(error)}`;
    throw new UsageError(`Port ${port} ${problem}. Choose another one with --port.`, { cause: error });
  }
}
