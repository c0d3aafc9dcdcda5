/**
 * Removes a node from the system's configuration and adds it again, or transfers the leadership to it. Like an
 * operator, it sends the request to any node, which may name another one to ask. The request is repeated until a node
 * reports success. The proof is what the leader reports afterwards (membership-goal.ts).
 */
import type { NodeId } from '../core/ids.ts';
import { isLeading } from '../core/inspection.ts';
import type { Cancel, Instant } from '../core/time.ts';
import { milliseconds, plus, seconds } from '../core/time.ts';
import type { AnyProtocolSystem, System } from '../protocol/system.ts';
import { classOf, codes } from '../protocol/outcomes.ts';
import type { ClientId, ErrorBody, ResponseBody } from '../protocol/wire.ts';
import type { ClientConnection, World } from './environment.ts';
import type { Result, Done, Fault, Faults } from './faults.ts';
import { type Leader, type MembershipGoal, changeGoal, transferGoal } from './membership-goal.ts';

export interface MembershipParts {
  readonly system: System;
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Pick<Faults, 'inspect'>;
}

type MembershipFault = Extract<Fault, { kind: 'membership' }>;

type Able = NonNullable<AnyProtocolSystem['membership']>;

/** Other faults may prevent a majority for a while, at most until all of them have ended. */
const timeout = seconds(20);
const attemptTimeout = seconds(1);
const pause = milliseconds(100);
/** Timeout until the leader reports the change, before the request is repeated. */
const showTimeout = seconds(1);
/** Added to `timeout`, it must stay below the time for which a schedule waits. */
const passOn = seconds(4);
/** The pauses between the looks of a hasty operator at the leader, after each request. */
const glances = [1, 4, 16, 64].map(milliseconds);

export class Membership {
  readonly #parts: MembershipParts;
  /** By node: the number of active faults that change whether it is a member. */
  readonly #changing = new Map<NodeId, number>();
  #changes = 0;

  constructor(parts: MembershipParts) {
    this.#parts = parts;
  }

  /**
   * Answers within about twenty seconds. A change that is already in effect is not an error, except if the node already
   * leads.
   */
  inject({ node, leads, hasty, adds }: MembershipFault, done: Done<string>): void {
    if (leads === true)
      return this.#transfer(node, hasty === true ? plus(this.#parts.world.now(), passOn) : null, done);
    this.#changing.set(node, (this.#changing.get(node) ?? 0) + 1);
    this.#ask((able) => changeGoal(able, adds === true ? 'add' : 'remove', node), done, hasty === true);
  }

  /** Answers within about twenty seconds. */
  heal({ node, leads }: MembershipFault, done: Done<string>): void {
    if (leads === true) return done({ ok: true, value: 'nothing to undo: who leads from now on is up to the system' });
    const left = (this.#changing.get(node) ?? 1) - 1;
    this.#changing.set(node, left);
    if (left > 0) done({ ok: true, value: `${node} stays under another fault` });
    else this.#ask((able) => changeGoal(able, 'add', node), done);
  }

  /** Other faults may make the heir the leader first. Until `until`, it is then asked to hand over to the next node. */
  #transfer(heir: NodeId, until: Instant | null, done: Done<string>): void {
    const { nodes, world } = this.#parts;
    const next = nodes[(nodes.indexOf(heir) + 1) % nodes.length] ?? heir;
    this.#ask(
      (able) => transferGoal(able, heir),
      (answer) =>
        answer.ok || until === null || world.now() > until ? done(answer) : this.#transfer(next, until, done),
    );
  }

  #ask(goal: (able: Able) => MembershipGoal, done: Done<string>, isHasty = false): void {
    const { system } = this.#parts;
    const able = system.kind === 'protocol' ? system.membership : undefined;
    if (able === undefined) return done({ ok: false, error: `${system.name} cannot change its membership` });
    new Operator(this.#parts, able, goal(able), `members-${++this.#changes}` as ClientId, done).begin(isHasty);
  }
}

/** Sends one request until its goal is reached. */
class Operator {
  readonly #parts: MembershipParts;
  readonly #able: Able;
  readonly #goal: MembershipGoal;
  readonly #done: Done<string>;
  readonly #deadline: Instant;
  readonly #connection: ClientConnection;
  #attempt = 0;
  #target: NodeId | undefined;
  /** The index of the next node to ask when there is no hint. Hints do not change it. */
  #turn = 0;
  /** Number of hints that were followed without a pause. It is limited, because nodes may point at each other. */
  #hints = 0;
  #lastError = 'nobody answered';
  /** Whether some node may have started to carry out the request. */
  #mayBeUnderWay = false;
  #isHasty = false;
  #cancel: Cancel = () => {};

  constructor(parts: MembershipParts, able: Able, goal: MembershipGoal, client: ClientId, done: Done<string>) {
    this.#parts = parts;
    this.#able = able;
    this.#goal = goal;
    this.#done = done;
    this.#deadline = plus(parts.world.now(), timeout);
    this.#connection = parts.world.connect(client, {
      reply: (attempt, body) => {
        if (attempt === this.#attempt) this.#answered(body);
      },
      undeliverable: (attempt, when, why) => {
        if (attempt === this.#attempt) this.#rest(why, when === 'before');
      },
    });
  }

  /** Asks the leader first, because only it can carry out the request. */
  begin(isHasty: boolean): void {
    this.#isHasty = isHasty;
    this.#look((leader) => {
      const hopeless = this.#goal.begin(leader);
      if (hopeless !== null) return this.#end({ ok: false, error: hopeless });
      this.#target = leader?.node ?? this.#parts.nodes[0];
      this.#ask();
    });
  }

  #ask(): void {
    const { nodes, world } = this.#parts;
    const target = this.#target ?? nodes[0];
    if (world.now() >= this.#deadline || target === undefined) return this.#verify(world.now());
    this.#attempt++;
    this.#cancel = world.after(attemptTimeout, () => this.#rest(`${target} did not answer`, false));
    this.#connection.request(this.#attempt, target, this.#goal.request);
    if (this.#isHasty) this.#glance(this.#attempt, 0);
  }

  /** Ends without an answer if the leader begins to show the change. What it showed before the request does not count. */
  #glance(attempt: number, count: number): void {
    this.#look((leader) => {
      if (attempt !== this.#attempt) return;
      const [answer, wait] = [this.#goal.judge(leader, true), glances[count]];
      if (answer === null && wait !== undefined) this.#parts.world.after(wait, () => this.#glance(attempt, count + 1));
      if (answer === null || count === 0 || leader?.node !== this.#target) return;
      this.#attempt++;
      this.#cancel();
      this.#end(answer);
    });
  }

  #answered(body: ResponseBody): void {
    if (body.type !== 'error') {
      this.#mayBeUnderWay = true;
      return this.#verify(plus(this.#parts.world.now(), showTimeout));
    }
    const { code, text, leader } = body as ErrorBody & { readonly leader?: unknown };
    const hint = this.#parts.nodes.find((node) => node === leader && node !== this.#target);
    if (code !== codes.temporarilyUnavailable || hint === undefined || this.#hints >= this.#parts.nodes.length)
      return this.#rest(`${this.#target}: ${text}`, classOf(code) !== 'indefinite');
    this.#hints++;
    this.#target = hint;
    this.#cancel();
    this.#ask();
  }

  /** Gives up the current attempt, and asks the next node after a pause. */
  #rest(error: string, isDefinitelyNot: boolean): void {
    const { nodes, world } = this.#parts;
    if (!isDefinitelyNot) this.#mayBeUnderWay = true;
    this.#attempt++;
    this.#lastError = error;
    this.#hints = 0;
    this.#cancel();
    this.#target = nodes[++this.#turn % nodes.length];
    this.#cancel = world.after(pause, () => this.#askUnlessDone());
  }

  /** If the request must not be repeated, first checks whether its goal has been reached. */
  #askUnlessDone(): void {
    if (!this.#goal.isOnce) return this.#ask();
    this.#look((leader) => {
      const answer = this.#goal.judge(leader, this.#mayBeUnderWay);
      if (answer !== null) this.#end(answer);
      else this.#ask();
    });
  }

  /**
   * Checks the leader after a node has reported success, or when the time is over. For a moment there may be no leader.
   */
  #verify(until: Instant): void {
    this.#attempt++;
    this.#cancel();
    this.#look((leader) => {
      const { world } = this.#parts;
      const answer = this.#goal.judge(leader, this.#mayBeUnderWay);
      if (answer !== null) return this.#end(answer);
      if (world.now() >= this.#deadline)
        return this.#end({ ok: false, error: `${this.#goal.failure} within ${timeout / 1e9} s: ${this.#lastError}` });
      if (world.now() >= until) this.#rest('A node reported success, but no leader confirms it', false);
      else this.#cancel = world.after(pause, () => this.#verify(until));
    });
  }

  #end(answer: Result<string>): void {
    this.#connection.close();
    this.#done(answer);
  }

  /** Finds the node with the highest term that claims to lead, and the members that it reports. */
  #look(done: (leader: Leader | null) => void): void {
    const seen: Leader[] = [];
    let open = this.#parts.nodes.length;
    for (const node of this.#parts.nodes)
      this.#parts.faults.inspect(node, (answer) => {
        if (answer.ok && isLeading(answer.value))
          seen.push({ node, term: answer.value.term ?? 0, members: this.#able.members(answer.value) });
        if (--open > 0) return;
        done(seen.toSorted((one, other) => other.term - one.term)[0] ?? null);
      });
  }
}
