/**
 * Control requests, which the harness can send to any node over a client connection: inspect its role, read an applied
 * value, read its clocks, or send a probe over a link. The host handles them; the state machine never sees them.
 */
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Json } from '../core/json.ts';
import type { Now } from '../core/time.ts';
import type { Body, MessageCounters, RequestBody, ResponseBody } from './wire.ts';
import { errorBody } from './wire.ts';

export interface ControlledNode {
  /** Returns null until the state machine has started. */
  inspect(): Inspection | null;
  /** Returns the node's applied value for the key, or undefined if the node is not expected to hold the key. */
  peek(key: string): Json | undefined;
  /** Sends a probe frame to a peer over the normal link. */
  probe(to: NodeId, nonce: number): void;
  now(): Now;
  readonly incarnation: number;
  /** The message counts of this incarnation so far. They are included in every inspection. */
  readonly messages: Readonly<MessageCounters>;
}

/** Maximum number of probe nonces that a node remembers. */
const maxSeenNonces = 1_000;

export class Controls {
  readonly #node: ControlledNode;
  readonly #seen: number[] = [];

  constructor(node: ControlledNode) {
    this.#node = node;
  }

  /** Records a peer message if it is a probe. Returns whether it was one. */
  receiveProbe(body: Body): boolean {
    if (body.type !== 'harness/probe') return false;
    this.#seen.push((body as Body & { readonly nonce: number }).nonce);
    if (this.#seen.length > maxSeenNonces) this.#seen.shift();
    return true;
  }

  sawProbe(nonce: number): boolean {
    return this.#seen.includes(nonce);
  }

  /** Returns the response to a control request, or null for any other request. */
  handleRequest(body: RequestBody): ResponseBody | null {
    if (!body.type.startsWith('harness/')) return null;
    switch (body.type) {
      case 'harness/inspect': {
        const inspection = this.#node.inspect();
        if (inspection === null) return errorBody(11, 'The state machine has not started yet.');
        const { incarnation, messages } = this.#node;
        return { type: 'harness/inspect_ok', inspection: inspection as Json, incarnation, messages: { ...messages } };
      }
      case 'harness/peek': {
        const value = this.#node.peek(body['key'] as string);
        return { type: 'harness/peek_ok', ...(value === undefined ? { abstains: true } : { value }) };
      }
      case 'harness/probe':
        this.#node.probe(body['to'] as NodeId, Number(body['nonce']));
        return { type: 'harness/probe_ok' };
      case 'harness/clock':
        return { type: 'harness/clock_ok', ...this.#node.now() };
      case 'harness/probes':
        return { type: 'harness/probes_ok', seen: [...this.#seen] };
      default:
        return errorBody(10, `Unknown control request ${body.type}.`);
    }
  }
}
