/**
 * Membership faults for protocol systems: removes a node from the configuration and adds it back, or transfers
 * leadership to it. Like a human operator, the fault sends its request to a node, follows redirects, and retries until
 * a node reports success. It then confirms the change by inspecting the leader.
 */
import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { isLeading } from '../core/inspection.ts';
import { type Cancel, type Instant, milliseconds, plus, seconds } from '../core/time.ts';
import { classifyCode, codes } from '../protocol/outcomes.ts';
import type { AnyProtocolSystem, System } from '../protocol/system.ts';
import type { ClientId, ErrorBody, ResponseBody, RequestBody } from '../protocol/wire.ts';
import type { ClientConnection, World } from './environment.ts';
import type { Result, Done, Faults, MembershipFault } from './faults.ts';

export interface MembershipParts {
  readonly system: System;
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Pick<Faults, 'inspect'>;
}

type MembershipApi = NonNullable<AnyProtocolSystem['membership']>;

/** The deadline for one change. It is long because other faults may prevent a quorum until they are healed. */
const timeout = seconds(20);
const attemptTimeout = seconds(1);
const backoff = milliseconds(100);
/** How long to wait for the leader to report an acknowledged change before retrying. */
const confirmTimeout = seconds(1);
/**
 * How long a `hasty` leadership transfer keeps trying other targets. The sum of this window and `timeout` must be less
 * than the time that the fault scheduler waits for a result.
 */
const retargetWindow = seconds(4);
/** The delays between inspections of the leader after each request of a `hasty` fault. */
const pollDelays = [1, 4, 16, 64].map(milliseconds);

export class Membership {
  readonly #parts: MembershipParts;
  /** The number of active faults that change each node's membership. */
  readonly #changing = new Map<NodeId, number>();
  #changes = 0;

  constructor(parts: MembershipParts) {
    this.#parts = parts;
  }

  /**
   * Calls `done` within about 20 s. Requesting a membership change that is already in effect succeeds, but requesting a
   * leadership transfer to the current leader fails.
   */
  inject({ node, leads, hasty, adds }: MembershipFault, done: Done<string>): void {
    if (leads === true)
      return this.#transfer(node, hasty === true ? plus(this.#parts.world.now(), retargetWindow) : null, done);
    this.#changing.set(node, (this.#changing.get(node) ?? 0) + 1);
    this.#request((api) => changeGoal(api, adds === true ? 'add' : 'remove', node), done, hasty === true);
  }

  /** Calls `done` within about 20 s. */
  heal({ node, leads }: MembershipFault, done: Done<string>): void {
    if (leads === true) return done({ ok: true, value: 'nothing to undo after a leadership transfer' });
    const left = (this.#changing.get(node) ?? 1) - 1;
    this.#changing.set(node, left);
    if (left > 0) done({ ok: true, value: `${node} is still affected by another fault` });
    else this.#request((api) => changeGoal(api, 'add', node), done);
  }

  /**
   * Transfers leadership to `target`. The transfer fails if other faults cause the target to be elected first. A failed
   * transfer is therefore retried with the next node as the target, up to the deadline `until`.
   */
  #transfer(target: NodeId, until: Instant | null, done: Done<string>): void {
    const { nodes, world } = this.#parts;
    const next = nodes[(nodes.indexOf(target) + 1) % nodes.length] ?? target;
    this.#request(
      (api) => transferGoal(api, target),
      (result) =>
        result.ok || until === null || world.now() > until ? done(result) : this.#transfer(next, until, done),
    );
  }

  #request(goal: (api: MembershipApi) => MembershipGoal, done: Done<string>, isHasty = false): void {
    const { system } = this.#parts;
    const api = system.kind === 'protocol' ? system.membership : undefined;
    if (api === undefined) return done({ ok: false, error: `${system.name} does not support membership changes` });
    new Operator(this.#parts, api, goal(api), `members-${++this.#changes}` as ClientId, done).start(isHasty);
  }
}

/** Sends one request and retries it until its `MembershipGoal` is reached. */
class Operator {
  readonly #parts: MembershipParts;
  readonly #api: MembershipApi;
  readonly #goal: MembershipGoal;
  readonly #done: Done<string>;
  readonly #deadline: Instant;
  readonly #connection: ClientConnection;
  #attempt = 0;
  #target: NodeId | undefined;
  /** The index of the node to try when there is no leader hint. Following a hint does not change this index. */
  #nextIndex = 0;
  /**
   * Number of consecutive leader hints that were followed without a backoff. The number is limited, because nodes may
   * redirect to each other in a loop.
   */
  #hints = 0;
  #lastError = 'no node responded';
  /** Whether some node may have started to execute the request. */
  #mayHaveStarted = false;
  #isHasty = false;
  #cancel: Cancel = () => {};

  constructor(parts: MembershipParts, api: MembershipApi, goal: MembershipGoal, client: ClientId, done: Done<string>) {
    this.#parts = parts;
    this.#api = api;
    this.#goal = goal;
    this.#done = done;
    this.#deadline = plus(parts.world.now(), timeout);
    this.#connection = parts.world.connect(client, {
      reply: (attempt, body) => {
        if (attempt === this.#attempt) this.#onReply(body);
      },
      undeliverable: (attempt, when, why) => {
        if (attempt === this.#attempt) this.#retryLater(why, when === 'before');
      },
    });
  }

  /** Sends the first request to the leader, because only the leader can execute it. */
  start(isHasty: boolean): void {
    this.#isHasty = isHasty;
    this.#findLeader((leader) => {
      const error = this.#goal.start(leader);
      if (error !== null) return this.#finish({ ok: false, error: error });
      this.#target = leader?.node ?? this.#parts.nodes[0];
      this.#request();
    });
  }

  #request(): void {
    const { nodes, world } = this.#parts;
    const target = this.#target ?? nodes[0];
    if (world.now() >= this.#deadline || target === undefined) return this.#verify(world.now());
    this.#attempt++;
    this.#cancel = world.after(attemptTimeout, () => this.#retryLater(`${target} did not respond`, false));
    this.#connection.request(this.#attempt, target, this.#goal.request);
    if (this.#isHasty) this.#pollForChange(this.#attempt, 0);
  }

  /**
   * Polls the leader, and finishes as soon as the leader reports the change, without waiting for the reply to the
   * request. The first poll never counts as confirmation, because it may show the state from before the request.
   */
  #pollForChange(attempt: number, count: number): void {
    this.#findLeader((leader) => {
      if (attempt !== this.#attempt) return;
      const result = this.#goal.check(leader, true);
      const wait = pollDelays[count];
      if (result === null && wait !== undefined)
        this.#parts.world.after(wait, () => this.#pollForChange(attempt, count + 1));
      if (result === null || count === 0 || leader?.node !== this.#target) return;
      this.#attempt++;
      this.#cancel();
      this.#finish(result);
    });
  }

  #onReply(body: ResponseBody): void {
    if (body.type !== 'error') {
      this.#mayHaveStarted = true;
      return this.#verify(plus(this.#parts.world.now(), confirmTimeout));
    }
    const { code, text, leader } = body as ErrorBody & { readonly leader?: unknown };
    const hint = this.#parts.nodes.find((node) => node === leader && node !== this.#target);
    if (code !== codes.temporarilyUnavailable || hint === undefined || this.#hints >= this.#parts.nodes.length)
      return this.#retryLater(`${this.#target}: ${text}`, classifyCode(code) !== 'indefinite');
    this.#hints++;
    this.#target = hint;
    this.#cancel();
    this.#request();
  }

  /** Abandons the current attempt and tries the next node after a backoff. */
  #retryLater(error: string, isDefiniteFailure: boolean): void {
    const { nodes, world } = this.#parts;
    if (!isDefiniteFailure) this.#mayHaveStarted = true;
    this.#attempt++;
    this.#lastError = error;
    this.#hints = 0;
    this.#cancel();
    this.#target = nodes[++this.#nextIndex % nodes.length];
    this.#cancel = world.after(backoff, () => this.#retryUnlessDone());
  }

  /**
   * Retries the request. If the request must not be repeated, first checks whether the goal has already been reached.
   */
  #retryUnlessDone(): void {
    if (!this.#goal.isOnce) return this.#request();
    this.#findLeader((leader) => {
      const result = this.#goal.check(leader, this.#mayHaveStarted);
      if (result !== null) this.#finish(result);
      else this.#request();
    });
  }

  /**
   * Confirms the change by inspecting the leader. Called after a node has reported success or the request has timed
   * out. The cluster may briefly have no leader, so polling continues up to the deadline `until`.
   */
  #verify(until: Instant): void {
    this.#attempt++;
    this.#cancel();
    this.#findLeader((leader) => {
      const { world } = this.#parts;
      const result = this.#goal.check(leader, this.#mayHaveStarted);
      if (result !== null) return this.#finish(result);
      if (world.now() >= this.#deadline)
        return this.#finish({
          ok: false,
          error: `${this.#goal.failure} within ${timeout / 1e9} s: ${this.#lastError}`,
        });
      if (world.now() >= until) this.#retryLater('a node reported success, but no leader confirmed it', false);
      else this.#cancel = world.after(backoff, () => this.#verify(until));
    });
  }

  #finish(result: Result<string>): void {
    this.#connection.close();
    this.#done(result);
  }

  /**
   * Finds the leader and the members that it reports. If several nodes claim to lead, takes the node with the highest
   * term.
   */
  #findLeader(done: (leader: Leader | null) => void): void {
    const seen: Leader[] = [];
    let open = this.#parts.nodes.length;
    for (const node of this.#parts.nodes)
      this.#parts.faults.inspect(node, (result) => {
        if (result.ok && isLeading(result.value))
          seen.push({ node, term: result.value.term ?? 0, members: this.#api.members(result.value) });
        if (--open > 0) return;
        done(seen.toSorted((one, other) => other.term - one.term)[0] ?? null);
      });
  }
}

/** The leader with the highest term, and the members that it reports. */
interface Leader {
  readonly node: NodeId;
  readonly term: number;
  readonly members: readonly NodeId[];
}

/** A request to change the members or the leader, and a way to check that it took effect. */
interface MembershipGoal {
  readonly request: RequestBody;
  /** Whether the request must not be retried once the goal has been reached. */
  readonly isOnce: boolean;
  /** The error message for a timeout. The caller appends the duration. */
  readonly failure: string;
  /** Must be called with the current leader before the first request. Returns an error if there is nothing to do. */
  start(leader: Leader | null): string | null;
  /** Returns the result once the goal is reached or has become unreachable, and null until then. */
  check(leader: Leader | null, mayHaveStarted: boolean): Result<string> | null;
}

/** Returns the goal of adding or removing a member. The request is sent even if it would change nothing. */
function changeGoal(api: MembershipApi, type: 'add' | 'remove', node: NodeId): MembershipGoal {
  const action = type === 'add' ? 'added' : 'removed';
  return {
    request: api.change({ type, node }),
    isOnce: false,
    failure: `${node} was not ${action}`,
    start: () => null,
    check(leader) {
      if (leader === null || leader.members.includes(node) !== (type === 'add')) return null;
      return {
        ok: true,
        value: `${node} was ${action}: leader ${leader.node} reports members ${leader.members.join(' ')}`,
      };
    },
  };
}

/**
 * Returns the goal of transferring leadership to a node. The goal fails if the node wins an election before any node
 * can have started the transfer, because the election was then not caused by the request.
 */
function transferGoal(api: MembershipApi, node: NodeId): MembershipGoal {
  let before: Leader | null = null;
  invariant(api.transfer !== undefined, () => 'the system does not support leadership transfer');
  return {
    request: api.transfer(node),
    isOnce: true,
    failure: `leadership was not transferred to ${node}`,
    start(leader) {
      before = leader;
      return leader?.node === node ? `${node} is already the leader, so no transfer was requested` : null;
    },
    check(leader, mayBeUnderWay) {
      if (leader?.node !== node || leader.term <= (before?.term ?? -1)) return null;
      if (!mayBeUnderWay) return { ok: false, error: `${node} became leader before the transfer started` };
      const former = before === null ? '' : ` from ${before.node} (term ${before.term})`;
      return { ok: true, value: `leadership was transferred${former} to ${node} (term ${leader.term})` };
    },
  };
}
