/** Computes Maelstrom's network statistics from the counters of node programs. */
import type { MessageCounts } from '../../report/run-report.ts';

/** Returns undefined if the nodes did not count their messages. `calls` includes failed calls and final reads. */
export function countMessages(counters: { readonly [name: string]: number }, calls: number): MessageCounts | undefined {
  const { serverMessages: servers, clientMessages: clients } = counters;
  if (servers === undefined || clients === undefined) return undefined;
  const all = servers + clients;
  return { all, servers, clients, perOperation: calls === 0 ? null : { all: all / calls, servers: servers / calls } };
}
