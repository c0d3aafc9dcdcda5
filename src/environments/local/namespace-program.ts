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
import { type NetworkRequest, performNetworkRequest } from '../real/network-requests.ts';

export type NamespaceRequest = { readonly kind: 'open' } | NetworkRequest;

export type NamespaceAnswer = { readonly id: number } & (
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly error: string }
);

ignoreTerminationSignals();
let opened: Promise<FirewallRules> | undefined;
const rules = (): Promise<FirewallRules> => (opened ??= FirewallRules.open());

const perform = (request: NamespaceRequest): Promise<unknown> =>
  request.kind === 'open' ? rules().then(() => null) : performNetworkRequest(request, rules);

const answer = (message: NamespaceAnswer): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

for await (const line of createInterface({ input: process.stdin })) {
  const { id, ...request } = JSON.parse(line) as NamespaceRequest & { readonly id: number };
  perform(request).then(
    (value) => answer({ id, ok: true, value }),
    (error: unknown) => answer({ id, ok: false, error: messageOf(error) }),
  );
}
process.exit(0);
