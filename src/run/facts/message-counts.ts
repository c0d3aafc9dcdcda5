/** Computes Maelstrom's network statistics from the message counters of a run. */
import type { MessageCounters } from '../../protocol/wire.ts';
import type { MessageCounts } from '../../report/run-report.ts';

/** Returns undefined if the nodes did not count their messages. `calls` includes failed calls and final reads. */
export function countMessages(counters: Partial<MessageCounters>, calls: number): MessageCounts | undefined {
  const { serverMessages: servers, clientMessages: clients } = counters;
  if (servers === undefined || clients === undefined) return undefined;
  const all = servers + clients;
  return { all, servers, clients, perOperation: calls === 0 ? null : { all: all / calls, servers: servers / calls } };
}
