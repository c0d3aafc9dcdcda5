/**
 * A key-value store on the longest-chain rule of Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System" (2008).
 *
 * Nodes broadcast writes, mine them into blocks, and follow the longest chain that they know. A random timer replaces
 * proof of work. A write is acknowledged and readable once it is `depth` blocks deep. That is not final: a longer chain
 * can replace its block, and the write is then mined again, at a later position.
 *
 * Only blocks are persisted. Recovery adds them in their original order, which repeats every switch of chains and so
 * returns the abandoned writes to the mempool.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import { type Now, nanoseconds } from '../../src/core/time.ts';
import type {
  Effects,
  Input,
  Machine,
  NodeContext,
  Protocol,
  ProtocolTypes,
  RequestId,
} from '../../src/protocol/protocol.ts';
import type { RequestBody } from '../../src/protocol/wire.ts';
import { readResponse } from '../shared/register.ts';
import { checkSupported, isError, parseRegisterRequest } from '../shared/requests.ts';
import { type Block, Chain, type Header, type Write } from './chain.ts';
import { type Settings, parseSettings } from './settings.ts';
import { type LedgerState, captureChain } from './picture.ts';

type Message =
  | { readonly type: 'submit'; readonly write: Write }
  /** Consecutive blocks, oldest first: a newly mined block, or the reply to a fetch. */
  | { readonly type: 'blocks'; readonly blocks: readonly Block[] }
  | ({ readonly type: 'tip' } & Header)
  /** Requests `count` consecutive blocks that end with the block `id`. */
  | { readonly type: 'fetch'; readonly id: string; readonly count: number };

export interface LedgerTypes extends ProtocolTypes {
  readonly message: Message;
  readonly record: Block;
  readonly timer: 'mine' | 'announce';
}

type Out = Effects<LedgerTypes>;

export const operations: readonly string[] = ['read', 'write'];

const maxBlockWrites = 1000;
const maxFetchedBlocks = 200;

export const ledgerProtocol: Protocol<LedgerTypes> = {
  name: 'ledger',
  start: (_now, context, records, effects) => new LedgerNode(context, records, effects),
};

class LedgerNode implements Machine<LedgerTypes> {
  readonly #context: NodeContext;
  readonly #settings: Settings;
  readonly #random: Random;
  readonly #chain: Chain;
  /** The orphans: blocks with a missing ancestor. They are indexed both by their own ID and by their parent's ID. */
  readonly #orphans = new Map<string, Block>();
  readonly #orphansByParent = new Map<string, readonly Block[]>();
  /** The requests that wait for confirmation, by the ID of their write. */
  readonly #waiting = new Map<string, RequestId>();
  #lastId = 0;
  #isMining = false;
  readonly #counters = { minedBlocks: 0, reorganizations: 0, deepReorganizations: 0 };

  constructor(context: NodeContext, records: Iterable<Block>, effects: Out) {
    this.#context = context;
    this.#settings = parseSettings(context.options);
    this.#random = context.random.fork('mining');
    this.#chain = new Chain(this.#settings);
    for (const block of records) this.#chain.add(block);
    effects.setTimer('announce', this.#settings.announce);
    this.#scheduleMining(effects);
  }

  step(_now: Now, input: Input<LedgerTypes>, effects: Out): void {
    if (input.kind === 'request') this.#onRequest(input.id, input.body, effects);
    else if (input.kind === 'message') this.#onMessage(input.from, input.message, effects);
    else if (input.kind === 'timer' && input.timer === 'mine') this.#mine(effects);
    else if (input.kind === 'timer') this.#announce(effects);
    this.#scheduleMining(effects);
  }

  inspect(): Inspection {
    const { tip, lastWritten, hasUnconfirmed } = this.#chain;
    const counters = { ...this.#counters };
    return { role: 'miner', height: tip.height, lastWritten: lastWritten.id, hasUnconfirmed, counters };
  }

  captureState(): LedgerState {
    return captureChain(this.#chain);
  }

  peek(key: string): Json {
    return this.#chain.read(key) ?? null;
  }

  #onRequest(id: RequestId, body: RequestBody, effects: Out): void {
    const request = checkSupported('ledger', body, operations) ?? parseRegisterRequest(body);
    if (isError(request)) return effects.reply(id, request);
    if (request.type !== 'write') return effects.reply(id, readResponse(request.key, this.#chain.read(request.key)));
    const write = { id: this.#nextId(), key: request.key, value: request.value };
    this.#waiting.set(write.id, id);
    this.#chain.submit(write);
    // The broadcast is never retransmitted. Losing it is harmless, because this node also mines the write itself.
    this.#broadcast({ type: 'submit', write }, effects);
  }

  #onMessage(from: NodeId, message: Message, effects: Out): void {
    switch (message.type) {
      case 'submit':
        return this.#chain.submit(message.write);
      case 'blocks':
        return this.#onBlocks(from, message.blocks, effects);
      case 'fetch':
        return effects.send(from, { type: 'blocks', blocks: this.#chain.ancestry(message.id, message.count) });
      case 'tip':
        if (this.#chain.prefers(message)) this.#fetchMissing(from, message, effects);
    }
  }

  // Mining.

  /**
   * Sets the mining timer. As with proof of work, the delay is exponentially distributed. It is therefore memoryless,
   * and the timer need not restart when the tip changes.
   */
  #scheduleMining(effects: Out): void {
    if (this.#isMining === this.#chain.hasUnconfirmed) return;
    this.#isMining = !this.#isMining;
    if (!this.#isMining) return effects.clearTimer('mine');
    effects.setTimer('mine', nanoseconds(Math.ceil(this.#settings.mining * -Math.log(1 - this.#random.unit()))));
  }

  #mine(effects: Out): void {
    const { tip, mempool } = this.#chain;
    const writes = [...mempool.values()].slice(0, maxBlockWrites);
    const block = { id: this.#nextId(), height: tip.height + 1, parent: tip.id, writes };
    this.#isMining = false;
    this.#counters.minedBlocks++;
    effects.log?.(`mined ${describe(block)} with ${describeWrites(writes)}`);
    this.#connect(block, effects);
    this.#broadcast({ type: 'blocks', blocks: [block] }, effects);
    this.#acknowledge(effects);
  }

  // Following the longest chain.

  #onBlocks(from: NodeId, blocks: readonly Block[], effects: Out): void {
    const unknown = blocks.filter(({ id }) => !this.#chain.has(id) && !this.#orphans.has(id));
    for (const block of unknown) {
      if (this.#chain.has(block.parent)) this.#connect(block, effects);
      else {
        this.#orphans.set(block.id, block);
        this.#orphansByParent.set(block.parent, [...(this.#orphansByParent.get(block.parent) ?? []), block]);
      }
    }
    const last = unknown.at(-1);
    if (last === undefined) return;
    this.#fetchMissing(from, last, effects);
    this.#acknowledge(effects);
  }

  /** Stores a block whose parent is known, and then the orphans that descend from it. */
  #connect(first: Block, effects: Out): void {
    const queue = [first];
    for (const block of queue) {
      effects.persist(block);
      this.#add(block, effects);
      queue.push(...(this.#orphansByParent.get(block.id) ?? []));
      this.#orphansByParent.delete(block.id);
      this.#orphans.delete(block.id);
    }
  }

  #add(block: Block, effects: Out): void {
    const { confirmedHeight } = this.#chain;
    const abandoned = this.#chain.add(block);
    if (abandoned.length === 0) return;
    const confirmed = abandoned.flatMap(({ height, writes }) => (height <= confirmedHeight ? writes : []));
    this.#counters.reorganizations++;
    if (confirmed.length > 0) this.#counters.deepReorganizations++;
    effects.log?.(
      `switched to ${describe(block)}, abandoning ${pluralize(abandoned.length, 'block')} that had confirmed ${describeWrites(confirmed)}`,
    );
  }

  /** Requests the newest missing blocks of this block's chain. A lost request is retried on the next `tip` message. */
  #fetchMissing(peer: NodeId, block: Header, effects: Out): void {
    if (this.#chain.has(block.id)) return;
    const skipsParents = this.#settings.bugs.has('parent-never-fetched');
    if (skipsParents && this.#orphans.has(block.id)) return;
    let { id, height } = block;
    for (let orphan = this.#orphans.get(id); orphan !== undefined; orphan = this.#orphans.get(id))
      [id, height] = [orphan.parent, orphan.height - 1];
    // If the missing block is above our tip, fetch the whole gap. If it is below, fetch as many blocks as it lies below
    // the tip, so that each request doubles how far back we search for the fork.
    const count = Math.min(maxFetchedBlocks, 1 + Math.abs(height - this.#chain.tip.height));
    effects.send(peer, { type: 'fetch', id, count: skipsParents ? 1 : count });
  }

  #acknowledge(effects: Out): void {
    for (const [write, request] of this.#waiting) {
      if (!this.#chain.isConfirmed(write)) continue;
      this.#waiting.delete(write);
      effects.reply(request, { type: 'write_ok' });
    }
  }

  #announce(effects: Out): void {
    const { id, height } = this.#chain.tip;
    this.#broadcast({ type: 'tip', id, height }, effects);
    effects.setTimer('announce', this.#settings.announce);
  }

  #broadcast(message: Message, effects: Out): void {
    for (const node of this.#context.nodes) if (node !== this.#context.self) effects.send(node, message);
  }

  /** Returns an ID for a write or block that is unique across nodes and incarnations. */
  #nextId(): string {
    return `${this.#context.self}.${this.#context.life}.${++this.#lastId}`;
  }
}

const describe = ({ id, height }: Header): string => `block ${id} (height ${height})`;

const maxLoggedWrites = 8;

function describeWrites(writes: readonly Write[]): string {
  const shown = writes.slice(0, maxLoggedWrites).map(({ key, value }) => `${key}=${JSON.stringify(value)}`);
  const more = writes.length - shown.length;
  return `${shown.join(', ') || 'no writes'}${more > 0 ? ` and ${more} more` : ''}`;
}
