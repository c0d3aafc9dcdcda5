import type { FirewallRules } from './firewall-rules.ts';
import { pushOver, type PushResult, shape, type ShapingRule } from './shaping.ts';
import { answerPushes, dial, type DialResult, type Push } from './tcp-probes.ts';

export type NetworkRequest =
  /** Replaces the firewall rules: drops packets from these addresses to these ports, or to all ports if null. */
  | { readonly kind: 'cut'; readonly sources: readonly string[]; readonly ports: readonly number[] | null }
  /** Returns the number of packets dropped from each address since it was blocked. */
  | { readonly kind: 'dropped' }
  /** Opens a TCP connection and closes it again. */
  | { readonly kind: 'dial'; readonly host: string; readonly port: number; readonly within: number }
  /** Sends `bytes` bytes to a node, the last of which are a ping, and waits for the pong. */
  | ({ readonly kind: 'push' } & Push)
  /** Returns the port of a server that responds to `push` requests, and starts it if necessary. */
  | { readonly kind: 'answering'; readonly host: string }
  /** Replaces the traffic shaping rules. */
  | { readonly kind: 'shape'; readonly rules: readonly ShapingRule[] };

/** The requests of a `LinkEnd` and a `Shaper` to the program in a node's network namespace. */
export abstract class NetworkRequests {
  abstract readonly address: string;
  protected abstract request(request: NetworkRequest): Promise<unknown>;

  async cut(sources: readonly string[], ports: readonly number[] | null): Promise<void> {
    await this.request({ kind: 'cut', sources, ports });
  }

  async dropped(): Promise<{ readonly [source: string]: number }> {
    return (await this.request({ kind: 'dropped' })) as { readonly [source: string]: number };
  }

  async dial(host: string, port: number, within: number): Promise<DialResult> {
    return (await this.request({ kind: 'dial', host, port, within })) as DialResult;
  }

  async shape(rules: readonly ShapingRule[]): Promise<void> {
    await this.request({ kind: 'shape', rules });
  }

  async push(host: string, port: number, bytes: number, within: number): Promise<PushResult> {
    return (await this.request({ kind: 'push', host, port, bytes, within })) as PushResult;
  }

  async answering(): Promise<number> {
    return (await this.request({ kind: 'answering', host: this.address })) as number;
  }
}

let pushServerPort: Promise<number> | undefined;

/** Performs a request in the program that owns a node's network namespace. */
export async function performNetworkRequest(
  request: NetworkRequest,
  rules: () => Promise<FirewallRules>,
): Promise<unknown> {
  if (request.kind === 'dial') return await dial(request.host, request.port, request.within);
  if (request.kind === 'shape') return await shape(request.rules);
  if (request.kind === 'push') return await pushOver(request);
  if (request.kind === 'answering') return await (pushServerPort ??= answerPushes(request.host));
  if (request.kind === 'cut') return await (await rules()).cut(request.sources, request.ports);
  return await (await rules()).dropped();
}
