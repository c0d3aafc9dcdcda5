/** Executes a race once, on dedicated connections: either with all sessions concurrent, or serially in a given order. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Json, sameJson } from '../../../core/json.ts';
import { isRefusal, isSameReply, isUnknown, listChanges } from '../../../core/races/orders.ts';
import {
  type RaceCommand,
  type RaceData,
  type RaceRun,
  type Reply,
  type Serial,
  type SerialRun,
  listOwners,
} from '../../../core/race.ts';
import type { Dump } from '../../../core/store-commands.ts';
import type { RaceHooks, Turn } from './race-hooks.ts';
import { Turns } from './turns.ts';

export interface Session<C, Address> {
  readonly client: C;
  readonly address: Address;
}

/** The hooks, nodes and conversions that a `RaceRunner` gets from the store connection that received the request. */
export interface RaceHost<C, Address> {
  readonly hooks: RaceHooks<C, Address>;
  /** The nodes to which the sessions connect. The first is the node that received the request. */
  readonly nodes: readonly string[];
  readonly open: (node: string) => Promise<Session<C, Address>>;
  readonly close: (client: C) => Promise<unknown>;
  /** Converts the outcome of the hook `run` to a `Reply`, or to null for a redirect. Rethrows any error but a rejection. */
  readonly toReply: (running: Promise<unknown>, command: Json) => Promise<Reply | null>;
  readonly toData: (dump: Dump) => RaceData;
  /** Whether an error is a rejection or a redirect. */
  readonly isDefinite: (error: unknown) => boolean;
  /** Whether the store reports a bug or a corruption with this error. */
  readonly isInternalError: (error: unknown) => boolean;
  /** Returns the text of an error for the history. */
  readonly quote: (error: unknown) => string;
}

/**
 * Thrown if the store is nondeterministic even without concurrency, for example if its data changes while it is idle. The
 * message says what has varied.
 */
export class Variation extends Error {}

/** A variation of the data, which may only mean that the data was read before background work had finished. */
export class DataVariation extends Variation {}

/** How long to wait after a run for the nodes' dumps to be stable and equal, and the minimum pause between two reads. */
const settling = { maxMs: 5_000, minPauseMs: 5 };

const unsettled = 'the dumps kept changing, or kept differing between the nodes';

/** During a fault, a step without a reply for this long has an unknown outcome. */
const faultTimeoutMs = 1_000;

/**
 * How long `requireLasting` leaves the store idle. A background job that changes the data usually runs within this time.
 */
const lastingMs = 10_000;

/** Once `watch` has seen late data, it ends if no further change comes within this time. */
const quietMs = 1_000;

/** The reply to a command that its session has skipped, because its connection is broken or may still be busy. */
const notSent: Reply = { refused: 'not sent' };

const noTurn: Turn = () => Promise.resolve();

export class RaceRunner<C, Address> implements AsyncDisposable {
  /** Whether the hook `run` uses `turn`. The interleaving is then fixed, so repeating the race would add nothing. */
  isScheduled = false;
  /** Whether the store has accepted a reset, so that its data may have changed. */
  hasStarted = false;
  /** Whether a request has timed out during a fault. */
  hasTimedOut = false;
  /** The replies to the latest setup. */
  setupReplies: readonly Reply[] = [];
  readonly #host: RaceHost<C, Address>;
  readonly #command: RaceCommand;
  readonly #commands: readonly Json[];
  readonly #owners: readonly number[];
  /** The open connections by index. Connection `i` goes to `nodes[i % nodes.length]`. */
  readonly #connections = new Map<number, Promise<Session<C, Address>>>();
  #runs = 0;
  /** The index of the connection that sends the resets. */
  #home: number;
  /** The nodes' data at the end of the latest run, and the time at which that run had its last reply. */
  #settled: { readonly all: readonly RaceData[]; readonly repliedAt: number } = { all: [], repliedAt: 0 };

  constructor(host: RaceHost<C, Address>, command: RaceCommand) {
    this.#host = host;
    this.#command = command;
    this.#commands = command.race.sessions.flat();
    this.#owners = listOwners(command.race);
    this.#home = (command.fault?.firstNode ?? 0) % host.nodes.length;
  }

  /**
   * Resets the store, and runs all sessions concurrently. Returns one result, unless the race sends `copies` of a read:
   * then it returns one result for each distinct reply to that read. After an error with an unknown outcome, its
   * session sends nothing more, and the result has no data.
   */
  async runAtOnce(): Promise<readonly RaceRun[]> {
    const { sessions, setup } = this.#command.race;
    const rotation = this.#runs++;
    const own = await Promise.all(sessions.map((_, session) => this.#connectionOf(session + rotation)));
    const setupReplies = await this.#reset(setup);
    const failed = new Set<number>();
    const { replies, spans } = await this.#play(rotation, async (session, index, turn) => {
      if (failed.has(session)) return [notSent];
      return await this.#sendCopies(own[session]!, index, turn).catch((error: unknown) => {
        if (this.#host.isInternalError(error)) throw error;
        failed.add(session);
        return [{ unknown: this.#host.quote(error) }];
      });
    });
    const others = replies.slice(0, -1).map(([reply]) => reply!);
    const runs = replies.at(-1)!.map((last) => this.#addUnexcused({ replies: [...others, last], spans }));
    if (failed.size > 0) return runs;
    const { dump, data, isSettled } = await this.#settle();
    const accepted = [
      ...setup.filter((_, index) => !isRefusal(setupReplies[index]!)),
      ...this.#commands.filter((_, index) => !isRefusal(replies[index]![0]!)),
    ];
    const problem = isSettled
      ? await this.#host.hooks.check?.((await this.#connect(0)).client, dump, accepted)
      : unsettled;
    return runs.map((run) => Object.assign(run, { data }, problem ? { problem } : {}));
  }

  /**
   * Polls the idle store after a run, for at most `limitMs`. If the data changes, returns how long after the run's last
   * reply the last change was seen.
   */
  async watch(limitMs: number): Promise<number | undefined> {
    let { all: previous } = this.#settled;
    const { repliedAt } = this.#settled;
    const limit = performance.now() + limitMs;
    let changedAt: number | undefined;
    for (let end = limit, now = performance.now(); now < end; now = performance.now()) {
      // The pauses grow, so that a long wait needs few dumps, and a short delay is still measured well.
      await sleep(Math.min(end - now, Math.max(settling.minPauseMs, (now - repliedAt) / 10)));
      const all = (await this.#readDumps()).map(this.#host.toData);
      if (all.some((data, node) => listChanges(data, previous[node] ?? {}).length > 0)) {
        changedAt = performance.now();
        end = Math.min(limit, changedAt + quietMs);
      }
      previous = all;
    }
    return changedAt && Math.ceil(changedAt - repliedAt);
  }

  /**
   * Resets the store during a fault, and returns the replies to the setup commands. If the node refuses, the next call
   * tries the next node.
   */
  async tryReset(): Promise<readonly Reply[] | 'refused' | 'unknown'> {
    const isConnected = (await this.#tryConnect(this.#home)) !== undefined;
    try {
      if (isConnected) return await this.#reset(this.#command.race.setup);
    } catch (error) {
      if (!this.#host.isDefinite(error)) return 'unknown';
    }
    this.#home = (this.#home + 1) % this.#host.nodes.length;
    return 'refused';
  }

  /**
   * Empties the store before a fault starts. A node that then misses the setup has no data at all, which makes its stale
   * reads visible. The next reset goes to another node. Returns false if the outcome is unknown.
   */
  async tryEmpty(): Promise<boolean> {
    const isKnown = await this.#reset([]).then(() => true, this.#host.isDefinite);
    this.#home = (this.#home + 1) % this.#host.nodes.length;
    return isKnown;
  }

  /** Runs the sessions during a fault. A session sends nothing more after an unknown outcome. */
  async tryAtOnce(): Promise<RaceRun> {
    const rotation = this.#runs++;
    const own = await Promise.all(
      this.#command.race.sessions.map((_, session) => this.#tryConnect(this.#indexOf(session + rotation))),
    );
    const { replies, spans } = await this.#play(rotation, async (session, index, turn) => {
      const connection = own[session];
      if (connection === undefined) return [notSent];
      return await this.#limit(this.#sendCopies(connection, index, turn)).catch((error: unknown) => {
        own[session] = undefined;
        return [{ unknown: this.#host.quote(error) }];
      });
    });
    return { replies: replies.flat(), spans };
  }

  /**
   * Dumps the data over new connections. Returns undefined if any of the sessions' nodes fails to answer, or if they
   * differ.
   */
  async tryRead(): Promise<RaceData | undefined> {
    await this.disconnect();
    const [data, ...others] = await this.#limit(this.#readDumps()).then(
      (dumps) => dumps.map(this.#host.toData),
      () => [],
    );
    return data !== undefined && others.every((other) => listChanges(data, other).length === 0) ? data : undefined;
  }

  async runSerially(serial: Serial): Promise<SerialRun> {
    const { race } = this.#command;
    const setup = serial.start === undefined ? race.setup : this.#host.hooks.restore?.(race, serial.start);
    const isRestored = setup !== undefined && !(await this.#reset(setup)).some(isRefusal);
    if (serial.start !== undefined && !isRestored) return { ...serial, replies: [], data: null };
    const replies: Reply[] = [];
    for (const index of serial.order) {
      const session = await this.#connectionOf(this.#owners[index]! + this.#runs);
      const [reply, other] = await this.#sendCopies(session, index, noTurn);
      if (other !== undefined) throw new Variation('the copies of a read got different replies');
      replies.push(reply!);
    }
    return { ...serial, replies, data: await this.#requireSettled() };
  }

  /** Leaves the store idle for `lastingMs`, and throws a `Variation` if its data then differs from `data`. */
  async requireLasting(data: RaceData): Promise<void> {
    await sleep(lastingMs);
    if (listChanges(data, await this.#requireSettled()).length > 0) throw new Variation('the data changed by itself');
  }

  /** Closes all connections. The next run opens new ones, which the server may assign to other threads. */
  async disconnect(): Promise<void> {
    const closing = [...this.#connections.values()].map(async (one) => await this.#host.close((await one).client));
    this.#connections.clear();
    await this.#limit(Promise.allSettled(closing)).catch(() => null);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.disconnect();
  }

  /** Sets `unexcused`: the refusals and errors of the run that must also occur in a serial order. */
  #addUnexcused(run: RaceRun): RaceRun {
    const { replies, spans } = run;
    // A service may refuse a request while another one with the same id is in progress.
    const overlapsRepetition = (one: number): boolean =>
      this.#host.hooks.isIdempotent?.(this.#commands[one]!) === true &&
      spans.some(
        ([sent, answered], other) =>
          other !== one &&
          sameJson(this.#commands[one]!, this.#commands[other]!) &&
          sent < spans[one]![1] &&
          spans[one]![0] < answered,
      );
    const unexcused = replies.flatMap((reply, command) => {
      const isExcused =
        isRefusal(reply) && (reply === notSent || reply.isAborted === true || overlapsRepetition(command));
      return 'value' in reply || isExcused ? [] : [command];
    });
    return unexcused.length === 0 ? run : { ...run, unexcused };
  }

  #connect(index: number): Promise<Session<C, Address>> {
    const { nodes, open } = this.#host;
    return this.#connections.getOrInsertComputed(index, () => open(nodes[index % nodes.length]!));
  }

  #indexOf(session: number): number {
    return session % Math.max(this.#command.race.sessions.length, this.#host.nodes.length);
  }

  #connectionOf(session: number): Promise<Session<C, Address>> {
    return this.#connect(this.#indexOf(session));
  }

  /** Opens a connection during a fault. Returns undefined if the node is down or slow. The next run tries again. */
  async #tryConnect(index: number): Promise<Session<C, Address> | undefined> {
    const opening = this.#connect(index);
    opening.catch(() => this.#connections.get(index) === opening && this.#connections.delete(index));
    return await Promise.race([opening.catch(() => undefined), sleep(faultTimeoutMs, undefined, { ref: false })]);
  }

  async #limit<T>(work: Promise<T>): Promise<T> {
    const { promise, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(
      () => {
        this.hasTimedOut = true;
        reject(new Error('no reply in time'));
      },
      faultTimeoutMs + 4 * this.#command.settlesForMs,
    );
    return await Promise.race([work, promise]).finally(() => clearTimeout(timer));
  }

  /**
   * Runs all sessions concurrently. `rotation` varies which session starts first, because a server that handles two
   * sessions on one thread would otherwise always run them in the same order.
   */
  async #play(rotation: number, send: (session: number, index: number, turn: Turn) => Promise<readonly Reply[]>) {
    const { sessions } = this.#command.race;
    const turns = new Turns(sessions.keys());
    const replies: (readonly Reply[])[] = [];
    const spans: [number, number][] = [];
    let tick = 0;
    const play = async (session: number): Promise<void> => {
      for (const index of this.#owners.keys().filter((one) => this.#owners[one] === session)) {
        let sentAt = tick++;
        let steps = 0;
        const own = await send(session, index, async (position) => {
          await turns.wait(session, position);
          if (steps++ === 0) sentAt = tick++;
        });
        replies[index] = own;
        spans[index] = [sentAt, own.some(isUnknown) ? Number.MAX_SAFE_INTEGER : tick++];
      }
    };
    const starts = sessions.map((_, index) => (index + (rotation >> 1)) % sessions.length);
    const playing = starts.map((session) => play(session).finally(() => turns.leave(session)));
    // Wait for every session before throwing, so that none is still sending after the call has failed.
    await Promise.allSettled(playing);
    await Promise.all(playing);
    this.isScheduled = turns.isUsed;
    return { replies, spans };
  }

  /**
   * Empties the store, sends the setup commands, and returns their replies. During a fault the store is slower, so the
   * timeout applies to each request and not to the whole reset.
   */
  async #reset(setup: readonly Json[]): Promise<readonly Reply[]> {
    const step = <T>(work: Promise<T>): Promise<T> => (this.#command.fault === undefined ? work : this.#limit(work));
    const session = await step(this.#connect(this.#home));
    await step(this.#host.hooks.reset(session.client, session.address));
    this.hasStarted = true;
    const replies: Reply[] = [];
    for (const command of setup) replies.push(await step(this.#send(session, command, noTurn)));
    if (this.#command.settlesForMs > 0) await step(this.#requireSettled());
    return (this.setupReplies = replies);
  }

  /** Returns the dump of each node, except for the nodes that have none by design, such as an arbiter. */
  async #readDumps(): Promise<readonly Dump[]> {
    const { hooks, nodes } = this.#host;
    const sessions = await Promise.all(nodes.map((_, index) => this.#connect(index)));
    const dumps = await Promise.all(sessions.map(({ client, address }) => hooks.dump(client, address)));
    return dumps.filter((dump) => dump !== null);
  }

  /**
   * Sends one command. If the node redirects it, it has had no effect, and is resent to the node that accepted the reset.
   */
  async #send({ client, address }: Session<C, Address>, command: Json, turn: Turn): Promise<Reply> {
    const { hooks, toReply, nodes, open, close } = this.#host;
    const reply = await toReply(hooks.run(client, command, address, turn), command);
    if (reply !== null) return reply;
    const home = await open(nodes[this.#home]!);
    const second = await toReply(hooks.run(home.client, command, home.address, turn), command).finally(() =>
      close(home.client),
    );
    if (second === null) throw new Error(`${nodes[this.#home]} accepted the reset, but then redirected a command`);
    return second;
  }

  /** Sends a command, or `race.copies` concurrent copies if it is the race's last one. Returns the distinct replies. */
  async #sendCopies(session: Session<C, Address>, index: number, turn: Turn): Promise<readonly Reply[]> {
    const length = index === this.#commands.length - 1 ? (this.#command.race.copies ?? 1) : 1;
    const replies = await Promise.all(Array.from({ length }, () => this.#send(session, this.#commands[index]!, turn)));
    return replies.filter((reply, at) => replies.findIndex((other) => isSameReply(reply, other)) === at);
  }

  async #requireSettled(): Promise<RaceData> {
    const { data, isSettled } = await this.#settle();
    if (!isSettled) throw new Variation(unsettled);
    return data;
  }

  /** Waits until all nodes that the sessions use have the same data, and have kept it for the settling time. */
  async #settle(): Promise<{ readonly dump: Dump; readonly data: RaceData; readonly isSettled: boolean }> {
    const { toData } = this.#host;
    const { settlesForMs } = this.#command;
    const repliedAt = performance.now();
    // Late data restarts the settling time, so allow for several of them.
    const end = repliedAt + settling.maxMs + 3 * settlesForMs;
    for (let previous: RaceData[] = []; ; await sleep(Math.max(settlesForMs, settling.minPauseMs))) {
      const given = await this.#readDumps();
      const all = given.map(toData);
      const [data = {}, ...others] = [...all, ...previous];
      const isSettled =
        others.every((other) => listChanges(data, other).length === 0) && (settlesForMs === 0 || previous.length > 0);
      this.#settled = { all, repliedAt };
      if (isSettled || performance.now() > end) return { dump: given[0] ?? {}, data, isSettled };
      previous = settlesForMs === 0 ? [] : all;
    }
  }
}
