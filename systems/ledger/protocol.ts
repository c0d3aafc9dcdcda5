/**
 * A key-value store on the longest-chain rule of Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System" (2008).
 *
 * Nodes broadcast writes, mine them into blocks, and follow the longest chain that they know. A random timer replaces
 * proof of work. A write is acknowledged and readable once it is `depth` blocks deep. That is not final: a longer chain
 * can replace its block, and the write is then mined again, at a later position.
 *
 * An `insert` is a transfer of a coin, and a chain may spend each coin only once. If the longer chain has paid the coin
 * to another payee, an abandoned transfer is not mined again: the coin was spent twice.
 *
 * Only blocks are persisted. Recovery adds them in their original order, which repeats every switch of chains and so
 * returns the abandoned writes to the mempool.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import { type Duration, type Now, nanoseconds } from '../../src/core/time.ts';
import type {
  Effects,
  Input,
  Machine,
  NodeContext,
  Protocol,
  ProtocolTypes,
  RequestId,
} from '../../src/protocol/protocol.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { type RequestBody, errorBody } from '../../src/protocol/wire.ts';
import { readResponse } from '../shared/register.ts';
import { checkSupported, isError, parseRegisterRequest } from '../shared/requests.ts';
import { Attacker, type AttackerEffects } from './attacker.ts';
import { type Block, Chain, type Header, type Write, describeBlock, describeWrites } from './chain.ts';
import { type Settings, attackerMiningTime, findAttacker, parseSettings } from './settings.ts';
import { type LedgerState, captureChain } from './picture.ts';

type Message =
  | { readonly type: 'submit'; readonly write: Write }
  /** Retransmits the sender's mempool. */
  | { readonly type: 'pending'; readonly writes: readonly Write[] }
  /** Consecutive blocks, oldest first: newly published blocks, or the reply to a fetch. */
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

export const operations: readonly string[] = ['read', 'write', 'insert'];

const maxBlockWrites = 1000;
const maxSentBlocks = 200;

export const ledgerProtocol: Protocol<LedgerTypes> = {
  name: 'ledger',
  start: (_now, context, records, effects) => new LedgerNode(context, records, effects),
};

class LedgerNode implements Machine<LedgerTypes> {
  readonly #context: NodeContext;
  readonly #settings: Settings;
  readonly #random: Random;
  readonly #chain: Chain;
  /** Null on an honest node. */
  readonly #attacker: Attacker | null;
  /** The mean time that this node needs to mine a block. */
  readonly #miningTime: Duration;
  /** The IDs of the invalid blocks, which are not fetched again. */
  readonly #rejected = new Set<string>();
  /** The orphans: blocks with a missing ancestor. They are indexed both by their own ID and by their parent's ID. */
  readonly #orphans = new Map<string, Block>();
  readonly #orphansByParent = new Map<string, readonly Block[]>();
  /** The requests that wait for confirmation, by their write. */
  readonly #waiting = new Map<Write, RequestId>();
  #lastId = 0;
  #isMining = false;
  readonly #counters = { minedBlocks: 0, reorganizations: 0, deepReorganizations: 0 };

  constructor(context: NodeContext, records: Iterable<Block>, effects: Out) {
    this.#context = context;
    this.#settings = parseSettings(context.options);
    this.#random = context.random.fork('mining');
    this.#chain = new Chain(this.#settings);
    const isAttacker = context.self === findAttacker(this.#settings, context.nodes);
    this.#attacker = isAttacker ? new Attacker(this.#chain, this.#settings.maxDeficit) : null;
    this.#miningTime = isAttacker ? attackerMiningTime(this.#settings, context.nodes) : this.#settings.mining;
    for (const block of records) this.#chain.add(block);
    effects.setTimer('announce', this.#settings.announce);
    this.#scheduleMining(effects);
  }

  step(_now: Now, input: Input<LedgerTypes>, effects: Out): void {
    if (input.kind === 'request') this.#onRequest(input.id, input.body, effects);
    else if (input.kind === 'message') this.#onMessage(input.from, input.message, effects);
    else if (input.kind === 'timer' && input.timer === 'mine') this.#mine(effects);
    else if (input.kind === 'timer') this.#announce(effects);
    this.#attacker?.race(this.#attackerEffects(effects));
    this.#scheduleMining(effects);
  }

  inspect(): Inspection {
    const { tip, lastWritten } = this.#chain;
    const hasUnconfirmed = this.#hasUnconfirmed();
    const counters = { ...this.#counters, ...this.#attacker?.counters };
    const role = this.#attacker === null ? 'miner' : 'attacker';
    return { role, height: tip.height, lastWritten: lastWritten.id, hasUnconfirmed, counters };
  }

  captureState(): LedgerState {
    return captureChain(this.#chain, this.#attacker?.withheld);
  }

  peek(key: string): Json {
    return this.#chain.read(key) ?? null;
  }

  #onRequest(id: RequestId, body: RequestBody, effects: Out): void {
    const isTransfer = body.type === 'insert';
    const request =
      checkSupported('ledger', body, operations) ??
      parseRegisterRequest(isTransfer ? { ...body, type: 'write' } : body);
    if (isError(request)) return effects.reply(id, request);
    if (request.type !== 'write') return effects.reply(id, readResponse(request.key, this.#chain.read(request.key)));
    const write = { id: this.#nextId(), key: request.key, value: request.value, ...(isTransfer && { isTransfer }) };
    this.#waiting.set(write, id);
    if (this.#attacker?.target(write) !== true) this.#submit(write, effects);
    // The coin may already have a confirmed payee.
    if (isTransfer) this.#acknowledge(effects);
  }

  #submit(write: Write, effects: Out): void {
    this.#chain.submit(write);
    // Losing the broadcast is harmless, because an honest node also mines the write itself.
    this.#broadcast({ type: 'submit', write }, effects);
  }

  #onMessage(from: NodeId, message: Message, effects: Out): void {
    switch (message.type) {
      case 'submit':
        return this.#chain.submit(message.write);
      case 'pending':
        for (const write of message.writes) this.#chain.submit(write);
        return;
      case 'blocks':
        return this.#onBlocks(from, message.blocks, effects);
      case 'fetch':
        return effects.send(from, { type: 'blocks', blocks: this.#chain.ancestry(message.id, message.count) });
      case 'tip':
        if (this.#chain.prefers(message)) this.#fetchMissing(from, message, effects);
    }
  }

  // Mining.

  /** Nodes mine only while this holds. So does the attacker, which would otherwise overtake any idle network. */
  #hasUnconfirmed(): boolean {
    return this.#chain.hasUnconfirmed || this.#attacker?.isPremining === true;
  }

  /**
   * Sets the mining timer. As with proof of work, the delay is exponentially distributed. It is therefore memoryless,
   * and the timer need not restart when the tip changes.
   */
  #scheduleMining(effects: Out): void {
    // A lead of more than `depth` blocks already wins the race. Pausing there keeps an isolated attacker's fork short.
    const shouldMine = this.#hasUnconfirmed() && (this.#attacker?.lead ?? 0) <= this.#settings.depth;
    if (this.#isMining === shouldMine) return;
    this.#isMining = shouldMine;
    if (!this.#isMining) return effects.clearTimer('mine');
    effects.setTimer('mine', nanoseconds(Math.ceil(this.#miningTime * -Math.log(1 - this.#random.unit()))));
  }

  #mine(effects: Out): void {
    const id = this.#nextId();
    this.#isMining = false;
    this.#counters.minedBlocks++;
    if (this.#attacker?.mine(id, this.#attackerEffects(effects)) === true) return;
    const { tip, mempool } = this.#chain;
    const writes = this.#chain.selectValid(tip.id, [...mempool.values()].slice(0, maxBlockWrites));
    const block = { id, height: tip.height + 1, parent: tip.id, writes };
    effects.log?.(`mined ${describeBlock(block)} with ${describeWrites(writes)}`);
    this.#publish([block], effects);
  }

  #publish(blocks: readonly Block[], effects: Out): void {
    for (const block of blocks) this.#connect(block, effects);
    this.#broadcast({ type: 'blocks', blocks: blocks.slice(-maxSentBlocks) }, effects);
    this.#acknowledge(effects);
  }

  #attackerEffects(effects: Out): AttackerEffects {
    return {
      submit: (write) => this.#submit(write, effects),
      publish: (blocks) => this.#publish(blocks, effects),
      log: effects.log?.bind(effects),
    };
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

  /** Validates and stores a block whose parent is known, and then the orphans that descend from it. */
  #connect(first: Block, effects: Out): void {
    const queue = [first];
    for (const block of queue) {
      this.#orphans.delete(block.id);
      if (this.#chain.selectValid(block.parent, block.writes).length < block.writes.length) {
        this.#rejected.add(block.id);
        effects.log?.(`rejected ${describeBlock(block)}, which spends a coin again`);
        continue;
      }
      effects.persist(block);
      this.#add(block, effects);
      queue.push(...(this.#orphansByParent.get(block.id) ?? []));
      this.#orphansByParent.delete(block.id);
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
      `switched to ${describeBlock(block)}, abandoning ${pluralize(abandoned.length, 'block')} that had confirmed ${describeWrites(confirmed)}`,
    );
  }

  /** Requests the newest missing blocks of this block's chain. A lost request is retried on the next `tip` message. */
  #fetchMissing(peer: NodeId, block: Header, effects: Out): void {
    if (this.#chain.has(block.id)) return;
    const skipsParents = this.#settings.bugs.has('parent-never-fetched');
    if (skipsParents && this.#orphans.has(block.id)) return;
    let { id, height } = block;
    for (let orphan = this.#orphans.get(id); orphan !== undefined; orphan = this.#orphans.get(id)) {
      id = orphan.parent;
      height = orphan.height - 1;
    }
    if (this.#rejected.has(id)) return;
    // If the missing block is above our tip, fetch the whole gap. If it is below, fetch as many blocks as it lies below
    // the tip, so that each request doubles how far back we search for the fork.
    const count = Math.min(maxSentBlocks, 1 + Math.abs(height - this.#chain.tip.height));
    effects.send(peer, { type: 'fetch', id, count: skipsParents ? 1 : count });
  }

  /** Acknowledges the confirmed writes, and refuses a transfer once another transfer of its coin is confirmed. */
  #acknowledge(effects: Out): void {
    for (const [write, request] of this.#waiting) {
      const { id, key, isTransfer } = write;
      const current = isTransfer && this.#chain.read(key);
      if (this.#chain.isConfirmed(id)) effects.reply(request, { type: isTransfer ? 'insert_ok' : 'write_ok' });
      else if (current === undefined) continue;
      else effects.reply(request, { ...errorBody(codes.keyAlreadyExists, `${key} is already spent`), current });
      this.#waiting.delete(write);
    }
  }

  #announce(effects: Out): void {
    const { tip, mempool } = this.#chain;
    this.#broadcast({ type: 'tip', id: tip.id, height: tip.height }, effects);
    // The attacker's fork omits the pending writes, so the honest nodes must mine them.
    if (this.#attacker !== null && mempool.size > 0)
      this.#broadcast({ type: 'pending', writes: [...mempool.values()].slice(0, maxBlockWrites) }, effects);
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
