/**
 * Faults at single disk calls, and disks with little space left. Such a fault is confirmed when it has affected a call.
 * Healing lifts it and restarts the affected nodes, because a store may disable its storage for good after an error.
 */
import { assertSimulation } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { type Cancel, nanoseconds, seconds } from '../../../core/time.ts';
import { type CallEffect, hangTime, isCrashEffect } from '../../../core/observed/disk-calls.ts';
import { type NodeExit, summarizeExit } from '../../../core/observed/exits.ts';
import { type DiskProblem, type Done, type Fault, type FaultId, failure, success } from '../../faults.ts';
import type { NodeDisks } from '../disk/server-disk.ts';
import type { NodeFaults } from './node-faults.ts';
import { type SimulatedParts, getNode } from './parts.ts';
import { interveneAtCall, limitSpace } from './call-interventions.ts';
import { type PowerLossStyle, describePowerLosses, listDataLosses } from '../disk/power-loss.ts';
import type { FaultEffect } from '../../../core/observed/fault-effects.ts';

export type CallFault = Extract<Fault, { kind: 'disk' }> & {
  readonly trouble: Extract<DiskProblem, { type: 'call' | 'nearly-full' }>;
};

export const isCallFault = (fault: Fault): fault is CallFault =>
  fault.kind === 'disk' && (fault.trouble.type === 'call' || fault.trouble.type === 'nearly-full');

/** How long a fault waits for a call: `site` if it targets one call site, and otherwise `any`. */
const timeouts = { site: seconds(5), any: seconds(1) };

const lossStyles: { readonly [Effect in CallEffect]?: PowerLossStyle } = { 'power-data': 'data', 'power-torn': 'tear' };

/** The provisional id of a fault that is armed for the first start. The schedule assigns the real id later. */
const startId: FaultId = -1;

interface ArmedFault {
  id: FaultId;
  /** What the fault has done to each node so far. */
  readonly evidence: Map<NodeId, string>;
  /** How the nodes have ended after the error. */
  readonly exits: Map<NodeId, NodeExit>;
  readonly losses: FaultEffect[];
  readonly cancels: Cancel[];
  /** For each node whose sync hangs, the function that cuts its power. */
  readonly hangs: Set<() => void>;
  onFired: () => void;
}

export class CallFaults {
  readonly #parts: SimulatedParts;
  readonly #disks: NodeDisks;
  readonly #nodes: NodeFaults;
  readonly #onError: (id: FaultId, node: NodeId) => void;
  readonly #armed = new Map<FaultId, ArmedFault>();
  /** The faults that were armed before the nodes first started, keyed by their JSON. */
  readonly #early = new Map<string, ArmedFault>();

  /** `onError` is called the first time that a fault makes one of a node's calls fail. */
  constructor(
    parts: SimulatedParts,
    disks: NodeDisks,
    nodes: NodeFaults,
    onError: (id: FaultId, node: NodeId) => void,
  ) {
    this.#parts = parts;
    this.#disks = disks;
    this.#nodes = nodes;
    this.#onError = onError;
    for (const fault of (parts.startFaults ?? []).filter(isCallFault))
      this.#early.set(JSON.stringify(fault), this.#arm(startId, fault));
  }

  /** The nodes that a fault has affected during the first start. */
  get affectedAtStart(): readonly NodeId[] {
    return [...this.#early.values()].flatMap(({ evidence }) => [...evidence.keys()]);
  }

  inject(id: FaultId, fault: CallFault, done: Done<string>): void {
    const { nodes, trouble } = fault;
    const early = this.#early.get(JSON.stringify(fault));
    const armed = early ?? this.#arm(id, fault);
    armed.id = id;
    for (const stop of early?.cancels ?? []) stop();
    this.#armed.set(id, armed);
    const hasSite = trouble.type === 'call' && trouble.site !== undefined;
    const hang = trouble.type === 'call' && trouble.effect === 'power-hung' ? hangTime : 0;
    const timeout = nanoseconds((hasSite ? timeouts.site : timeouts.any) + hang);
    let cancel: Cancel | undefined;
    const report = (): void => {
      armed.onFired = () => {};
      cancel?.();
      const missed = nodes.filter((node) => !armed.evidence.has(node)).join(', ');
      const when = early === undefined ? `within ${formatElapsed(timeout)}` : 'during the start';
      const silence = missed === '' ? [] : [`${missed} made no such call ${when}`];
      const text = [...armed.evidence.values(), ...silence].join('; ');
      const calls = Array.from(armed.evidence.keys(), (node) => ({ kind: 'affected-call', node }) as const);
      if (calls.length > 0) return done(success(text, [...calls, ...armed.losses]));
      // No call was affected. A fault without a site still counts as confirmed, because it stays armed for the next
      // call, like a full disk.
      done(hasSite ? failure(text) : success(`the fault is set, but ${text}`));
    };
    if (early !== undefined) return report();
    cancel = this.#parts.timeline.after(timeout, report);
    armed.onFired = () => armed.evidence.size === nodes.length && report();
  }

  heal(id: FaultId, { trouble }: CallFault, done: Done<string>): void {
    const armed = this.#armed.get(id);
    assertSimulation(armed !== undefined, () => `fault ${id} is healed, but is not active`);
    const { evidence, exits, cancels } = armed;
    for (const losePower of armed.hangs) losePower();
    this.#armed.delete(id);
    for (const cancel of cancels) cancel();
    const nodes = [...evidence.keys()];
    if (nodes.length === 0) return done(success('no call was affected'));
    const isCrash = trouble.type === 'call' && isCrashEffect(trouble.effect);
    const reactions = (isCrash ? [] : nodes).flatMap((node) => {
      const exit = exits.get(node);
      const reaction = exit ? summarizeExit(exit) : getNode(this.#parts, node).running ? 'kept running' : 'was down';
      this.#nodes.kill(id, node);
      return [`${node} ${reaction}`, this.#disks.disk(node).dropCache() ?? []].flat();
    });
    this.#nodes.release(id, nodes, () =>
      this.#nodes.confirmResponding(nodes, 'restarted', (result) =>
        done(result.ok ? success([...reactions, result.value].join('; ')) : result),
      ),
    );
  }

  /** Must be called when a node has exited after an error. */
  exited(node: NodeId, exit: NodeExit): void {
    for (const { evidence, exits } of [...this.#armed.values(), ...this.#early.values()])
      if (evidence.has(node) && !exits.has(node)) exits.set(node, exit);
  }

  #arm(id: FaultId, { nodes, trouble }: CallFault): ArmedFault {
    const { timeline } = this.#parts;
    const armed: ArmedFault = {
      id,
      evidence: new Map(),
      exits: new Map(),
      losses: [],
      cancels: [],
      hangs: new Set(),
      onFired: () => {},
    };
    const overdueAt = timeline.now() + timeouts.any / 2;
    const effect = trouble.type === 'call' ? trouble.effect : 'enospc';
    for (const node of nodes) {
      const onFired = (evidence: string): void => {
        if (!isCrashEffect(effect)) {
          armed.evidence.set(node, evidence);
          this.#onError(armed.id, node);
        }
        // This callback runs in the middle of the node's step, so crash the node and confirm the fault in a separate
        // event.
        const finish = (): void => {
          if (effect === 'power-hung' && !armed.hangs.delete(finish)) return;
          if (isCrashEffect(effect)) armed.evidence.set(node, this.#crash(armed, node, effect, evidence));
          armed.onFired();
        };
        if (effect === 'power-hung') armed.hangs.add(finish);
        timeline.after(effect === 'power-hung' ? hangTime : nanoseconds(0), finish);
      };
      const watcher =
        trouble.type === 'call'
          ? interveneAtCall(node, trouble, () => timeline.now() >= overdueAt, onFired)
          : limitSpace(node, trouble.bytes, onFired);
      armed.cancels.push(this.#disks.disk(node).watchCalls(watcher));
    }
    return armed;
  }

  #crash({ id, losses }: ArmedFault, node: NodeId, effect: CallEffect, when: string): string {
    if (effect !== 'kill') this.#disks.powerOff?.(node);
    this.#nodes.kill(id, node);
    const loss = effect === 'kill' ? null : this.#disks.disk(node).losePower(lossStyles[effect] ?? 'all');
    // Healing normally restarts the node. If the fault is not active, restart the node here instead. That happens if
    // the fault hit the node's first start, or was healed during the call.
    if (!this.#armed.has(id)) this.#nodes.release(id, [node], () => {});
    const own = when.replace(`${node}'s`, 'its');
    if (loss === null) return `${node} was killed ${own}`;
    losses.push(...listDataLosses([loss]));
    return `${node} lost power ${own}; ${describePowerLosses([loss])}`;
  }
}
