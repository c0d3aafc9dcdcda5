/**
 * Owns the network namespace of a local node, like the network sidecar of a container. It drops incoming packets, shapes
 * outgoing traffic and probes connections.
 *
 * The harness holds this program's standard input open, and the program exits when it closes. The
 * namespace disappears with its last process, so no cleanup is needed.
 */
import { createInterface } from 'node:readline';
import { messageOf } from '../../core/errors.ts';
import { ignoreTerminationSignals } from '../real/termination-signals.ts';
import { FirewallRules } from '../real/firewall-rules.ts';
import type { NetworkRequest } from '../real/network-requests.ts';
import { pushOver, shape } from '../real/shaping.ts';
import { answerPushes, dial } from '../real/tcp-probes.ts';

export type NamespaceRequest = { readonly kind: 'open' } | NetworkRequest;

export type NamespaceAnswer = { readonly id: number } & (
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly error: string }
);

ignoreTerminationSignals();
let rules: Promise<FirewallRules> | null = null;
let pushServerPort: Promise<number> | undefined;

async function perform(request: NamespaceRequest): Promise<unknown> {
  if (request.kind === 'dial') return await dial(request.host, request.port, request.within);
  if (request.kind === 'shape') return await shape(request.rules);
  if (request.kind === 'push') return await pushOver(request);
  if (request.kind === 'answering') return await (pushServerPort ??= answerPushes(request.host));
  const opened = await (rules ??= FirewallRules.open());
  if (request.kind === 'cut') await opened.cut(request.sources, request.ports);
  return request.kind === 'dropped' ? await opened.dropped() : null;
}

const answer = (message: NamespaceAnswer): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

for await (const line of createInterface({ input: process.stdin })) {
  const { id, ...request } = JSON.parse(line) as NamespaceRequest & { readonly id: number };
  perform(request).then(
    (value) => answer({ id, ok: true, value }),
    (error: unknown) => answer({ id, ok: false, error: messageOf(error) }),
  );
}
process.exit(0);
