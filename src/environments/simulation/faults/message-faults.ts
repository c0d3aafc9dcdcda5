/**
 * Injects faults that target a single message between the services of a store. Such a fault is confirmed once it has
 * affected a message. A node that exits afterward is restarted, so that the run can still check the data.
 */
import type { NodeId } from '../../../core/ids.ts';
import { allConnections, describeMessageProblem, isTarget } from '../../../core/observed/messages.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { nanoseconds, seconds } from '../../../core/time.ts';
import { type Done, type FaultId, type MessageFault, failure, success } from '../../faults.ts';
import type { NodeFaults } from './node-faults.ts';
import type { FaultHandler } from './parts.ts';
import type { Timeline } from '../runtime/timeline.ts';
import type { Servers } from '../server/servers.ts';

/** How long a fault waits for its message. */
const timeout = seconds(5);

/** The body is empty, so that the reply is valid for every method, including HEAD. */
const gatewayTimeout = Buffer.from('HTTP/1.1 504 Gateway Timeout\r\nContent-Length: 0\r\nConnection: close\r\n\r\n');

export class MessageFaults implements FaultHandler<MessageFault> {
  readonly #timeline: Timeline;
  readonly #servers: Servers;
  readonly #nodes: NodeFaults;
  /** The healing function of each active fault that killed a node or held a message. Resets need no healing. */
  readonly #healings = new Map<FaultId, (done: Done<string>) => void>();
  /** The last fault that has affected a message. */
  last: FaultId | undefined;

  constructor(timeline: Timeline, servers: Servers, nodes: NodeFaults) {
    this.#timeline = timeline;
    this.#servers = servers;
    this.#nodes = nodes;
  }

  inject(id: FaultId, { links, weather: problem }: MessageFault, done: Done<string>): void {
    const timeline = this.#timeline;
    const servers = this.#servers;
    const { site, effect } = problem;
    const confirm = (node: NodeId, details: string): void => {
      this.last = id;
      done(success(`${describeMessageProblem(problem)} (${details})`, [{ kind: 'affected-call', node }]));
    };
    if (site.id === allConnections.id)
      return confirm(links[0]?.[0] as NodeId, `${servers.faults.resetAllConnections()} of them`);
    const cancel = timeline.after(timeout, () => {
      stop();
      done(failure(`no such message was sent within ${formatElapsed(timeout)}`));
    });
    const stop = servers.faults.watchMessages(({ sites, link, from, to }, send) => {
      if (!sites.some((one) => isTarget(one, problem)) || !links.some((one) => one.join() === link?.join()))
        return 'send';
      stop();
      cancel();
      const [, node] = link as NonNullable<typeof link>;
      // This callback runs in the middle of the sender's step, so apply and confirm the fault in a separate event.
      timeline.after(nanoseconds(0), () => {
        if (effect === 'kill') this.#kill(id, node);
        if (effect === 'hold') this.#hold(id, send);
        confirm(node, `from ${from} to ${to}`);
      });
      return effect === 'kill' ? 'send' : effect === 'gateway' ? { replacement: gatewayTimeout } : effect;
    });
  }

  heal(id: FaultId, _fault: MessageFault, done: Done<string>): void {
    const healing = this.#healings.get(id) ?? (() => done(success('the service was free to reconnect')));
    this.#healings.delete(id);
    healing(done);
  }

  #kill(id: FaultId, node: NodeId): void {
    this.#nodes.kill(id, node);
    this.#healings.set(id, (done) =>
      this.#nodes.release(id, [node], () => this.#nodes.confirmResponding([node], 'restarted', done)),
    );
  }

  #hold(id: FaultId, send: () => void): void {
    const since = this.#timeline.now();
    this.#healings.set(id, (done) => {
      send();
      done(success(`the message was released after ${formatElapsed(this.#timeline.now() - since)}`));
    });
  }
}
