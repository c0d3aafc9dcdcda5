/** Makes single runs of a race on connections of their own: all commands at once, or one at a time. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Json } from '../../../core/json.ts';
import { isRefusal, isSameReply, listChanges } from '../../../core/races/orders.ts';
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

/** What a runner needs from the connection on which the race was called. */
export interface RaceHost<C, Address> {
  readonly hooks: RaceHooks<C, Address>;
  /** The nodes over which the sessions are spread. The first is the one that was called. */
  readonly nodes: readonly string[];
  readonly open: (node: string) => Promise<Session<C, Address>>;
  readonly close: (client: C) => Promise<unknown>;
  /** Converts what the hook `run` returns or throws. It rethrows any error but a rejection, and a redirect gives null. */
  readonly toReply: (running: Promise<unknown>, command: Json) => Promise<Reply | null>;
  readonly toData: (dump: Dump) => RaceData;
}

/** Thrown if the store's results vary without a race. The message says what has varied. */
export class Variation extends Error {}

/** How long the dumps may keep changing or differing after a run, and the shortest pause between two. */
const settling = { maxMs: 5_000, minPauseMs: 5 };

const unsettled = 'the dumps kept changing, or kept differing between the nodes';

const noTurn: Turn = () => Promise.resolve();

export class RaceRunner<C, Address> implements AsyncDisposable {
  /** Whether the hooks fix the order of all steps, so that a second run would add nothing. */
  isScheduled = false;
  /** Whether the store has accepted a reset, so that its data may have changed. */
  hasStarted = false;
  readonly #host: RaceHost<C, Address>;
  readonly #command: RaceCommand;
  readonly #commands: readonly Json[];
  readonly #owners: readonly number[];
  /** The connection with the index i goes to the node with the index i, counted in a circle. */
  readonly #connections = new Map<number, Promise<Session<C, Address>>>();
  #runs = 0;

  constructor(host: RaceHost<C, Address>, command: RaceCommand) {
    this.#host = host;
    this.#command = command;
    this.#commands = command.race.sessions.flat();
    this.#owners = listOwners(command.race);
  }

  /** Returns one result, or with `copies` one for each distinct reply to the read. */
  async runAtOnce(): Promise<readonly RaceRun[]> {
    const { sessions, setup } = this.#command.race;
    // The sessions change their connections and their starting order, because a server may serve two on one thread.
    const shift = this.#runs++;
    const own = await Promise.all(sessions.map((_, session) => this.#connectionOf(session + shift)));
    const acceptedSetup = await this.#reset(setup);
    const turns = new Turns(sessions.keys());
    const replies: (readonly Reply[])[] = [];
    const spans: [number, number][] = [];
    let tick = 0;
    const play = async (session: number): Promise<void> => {
      for (const index of this.#owners.keys().filter((one) => this.#owners[one] === session)) {
        let sentAt = tick++;
        let steps = 0;
        replies[index] = await this.#sendCopies(own[session]!, index, async (position) => {
          await turns.wait(session, position);
          if (steps++ === 0) sentAt = tick++;
        });
        spans[index] = [sentAt, tick++];
      }
    };
    const starts = sessions.map((_, index) => (index + (shift >> 1)) % sessions.length);
    const playing = starts.map((session) => play(session).finally(() => turns.leave(session)));
    // A session must not go on sending after the call has ended with another session's error.
    await Promise.allSettled(playing);
    await Promise.all(playing);
    this.isScheduled = turns.isUsed;
    const { dump, data, isSettled } = await this.#settle();
    const accepted = [...acceptedSetup, ...this.#commands.filter((_, index) => !isRefusal(replies[index]![0]!))];
    const problem = isSettled
      ? await this.#host.hooks.check?.((await this.#connect(0)).client, dump, accepted)
      : unsettled;
    const others = replies.slice(0, -1).map(([reply]) => reply!);
    return replies.at(-1)!.map((last) => ({ replies: [...others, last], spans, data, ...(problem && { problem }) }));
  }

  async runSerially(serial: Serial): Promise<SerialRun> {
    const { race } = this.#command;
    const setup = serial.start === undefined ? race.setup : this.#host.hooks.restore?.(race, serial.start);
    const isRestored = setup !== undefined && (await this.#reset(setup)).length === setup.length;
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

  /** Closes all connections. The next run opens new ones, which the server may assign to other threads. */
  async disconnect(): Promise<void> {
    const closing = [...this.#connections.values()].map(async (one) => await this.#host.close((await one).client));
    this.#connections.clear();
    await Promise.allSettled(closing);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.disconnect();
  }

  #connect(index: number): Promise<Session<C, Address>> {
    const { nodes, open } = this.#host;
    return this.#connections.getOrInsertComputed(index, () => open(nodes[index % nodes.length]!));
  }

  #connectionOf(session: number): Promise<Session<C, Address>> {
    return this.#connect(session % Math.max(this.#command.race.sessions.length, this.#host.nodes.length));
  }

  /** Returns the commands of `setup` that the store has accepted. */
  async #reset(setup: readonly Json[]): Promise<readonly Json[]> {
    const session = await this.#connect(0);
    await this.#host.hooks.reset(session.client, session.address);
    this.hasStarted = true;
    const accepted: Json[] = [];
    for (const command of setup) if (!isRefusal(await this.#send(session, command, noTurn))) accepted.push(command);
    if (this.#command.settlesForMs > 0) await this.#requireSettled();
    return accepted;
  }

  /** A redirected command has had no effect, so it goes on to the node that has accepted the reset. */
  async #send({ client, address }: Session<C, Address>, command: Json, turn: Turn): Promise<Reply> {
    const { hooks, toReply, nodes, open, close } = this.#host;
    const reply = await toReply(hooks.run(client, command, address, turn), command);
    if (reply !== null) return reply;
    const home = await open(nodes[0]!);
    const second = await toReply(hooks.run(home.client, command, home.address, turn), command).finally(() =>
      close(home.client),
    );
    if (second === null) throw new Error(`${nodes[0]} accepted the reset, but then redirected a command`);
    return second;
  }

  /** Returns the distinct replies. */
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
    const { hooks, nodes, toData } = this.#host;
    const { settlesForMs } = this.#command;
    const sessions = await Promise.all(nodes.map((_, index) => this.#connect(index)));
    const end = performance.now() + settling.maxMs + settlesForMs;
    for (let previous: RaceData[] = []; ; await sleep(Math.max(settlesForMs, settling.minPauseMs))) {
      const dumps = await Promise.all(sessions.map(({ client, address }) => hooks.dump(client, address)));
      const given = dumps.filter((dump) => dump !== null);
      const all = given.map(toData);
      const [data = {}, ...others] = [...all, ...previous];
      const isSettled =
        others.every((other) => listChanges(data, other).length === 0) && (settlesForMs === 0 || previous.length > 0);
      if (isSettled || performance.now() > end) return { dump: given[0] ?? {}, data, isSettled };
      previous = settlesForMs === 0 ? [] : all;
    }
  }
}
