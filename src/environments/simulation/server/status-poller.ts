/**
 * Polls the status of simulated servers. An inspection must not send a status request, because the request would affect
 * the run and scripts do not record inspections. The polls therefore follow their own schedule, and an inspection
 * returns the last result.
 */
import { messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Inspection, hasLeadership, isLeading } from '../../../core/inspection.ts';
import { milliseconds } from '../../../core/time.ts';
import type { Timeline } from '../runtime/timeline.ts';
import { type Result, failure, success } from '../../faults.ts';
import type { Control } from '../../stores/control.ts';

/**
 * The polling intervals. A poll costs as much CPU time as an operation, so polls are frequent only while a change of
 * leader is likely. A stateless service has no leader, so its polls become rare once all nodes have responded for one
 * `calm` period. They would otherwise be most of the cost of waiting for a lease or a deadline.
 */
const periods = {
  settled: milliseconds(500),
  unsettled: milliseconds(200),
  follower: milliseconds(2_000),
  calm: milliseconds(3_000),
};
const tickInterval = milliseconds(100);
/**
 * A client may also throw `Refused` if its connection is dead. It is therefore replaced after this many refusals in a row, or
 * after the first if its node has just started.
 */
const refusalsPerConnection = 10;

interface Polled {
  result: Result<Inspection>;
  /** When the last poll started. Infinity while it is in progress. */
  polledAt: number;
  /** The number of consecutive polls that have failed. */
  failures: number;
}

interface PollSettings {
  readonly isStateless: boolean;
  readonly hasFaults: () => boolean;
}

export class StatusPoller {
  readonly #timeline: Timeline;
  readonly #control: Control;
  readonly #onResult: (node: NodeId) => void;
  /** The nodes that are running. */
  readonly #nodes = new Map<NodeId, Polled>();
  /** The nodes whose last response had a role, such as leader or follower. */
  readonly #withRoles = new Set<NodeId>();
  readonly #settings: PollSettings;
  #unsettledAt = 0;

  constructor(timeline: Timeline, control: Control, settings: PollSettings, onResult: (node: NodeId) => void) {
    this.#settings = settings;
    this.#timeline = timeline;
    this.#control = control;
    this.#onResult = onResult;
  }

  start(): void {
    this.#tick();
  }

  /** Must be called whenever a node starts, stops, pauses or resumes. Discards the result of the node's last poll. */
  follow(node: NodeId, isRunning: boolean): void {
    if (!isRunning) this.#nodes.delete(node);
    else if (!this.#nodes.has(node))
      this.#nodes.set(node, { result: noResponse(node), polledAt: -Infinity, failures: 0 });
  }

  status(node: NodeId): Result<Inspection> {
    return this.#nodes.get(node)?.result ?? noResponse(node);
  }

  #tick(): void {
    const now = this.#timeline.now();
    const { isStateless, hasFaults } = this.#settings;
    const results = [...this.#nodes.values()].map(({ result }) => result);
    const leaders = results.filter((result) => result.ok && isLeading(result.value)).length;
    const isSettled = this.#withRoles.size > 0 ? leaders === 1 : results.every(({ ok }) => ok);
    if (!isSettled) this.#unsettledAt = now;
    const isCalm = isStateless && now - this.#unsettledAt >= periods.calm;
    const period = periods[isCalm ? 'calm' : isSettled ? 'settled' : 'unsettled'];
    // Without faults, the leader learns of any new term. So while all nodes agree on the term, followers are polled less often.
    const terms = new Set(results.map((result) => (result.ok ? result.value.term : undefined)));
    const sparesFollowers = leaders === 1 && terms.size === 1 && !terms.has(undefined) && !hasFaults();
    for (const [node, polled] of this.#nodes) {
      const isSpared = sparesFollowers && polled.result.ok && !isLeading(polled.result.value);
      if (now - polled.polledAt >= (isSpared ? periods.follower : period)) void this.#poll(node, polled);
    }
    this.#timeline.after(tickInterval, () => this.#tick());
  }

  async #poll(node: NodeId, polled: Polled): Promise<void> {
    const startedAt = this.#timeline.now();
    polled.polledAt = Infinity;
    const keepsConnection = polled.result.ok || polled.failures % refusalsPerConnection > 0;
    polled.result = await this.#control
      .inspect(node, keepsConnection)
      .then(success, (error: unknown) => failure(messageOf(error)));
    polled.polledAt = startedAt;
    polled.failures = polled.result.ok ? 0 : polled.failures + 1;
    if (polled.result.ok) this.#withRoles[hasLeadership(polled.result.value) ? 'add' : 'delete'](node);
    if (this.#nodes.get(node) === polled) this.#onResult(node);
  }
}

const noResponse = (node: NodeId): Result<Inspection> => failure(`${node} has not responded yet`);
