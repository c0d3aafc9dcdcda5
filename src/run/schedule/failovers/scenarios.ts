/**
 * The scenarios of `--fault-pattern failovers` and `recoveries`. Each starts with whatever nodes the previous one has left sidelined, so
 * that their combinations cover more than the scenarios do alone. None knows anything about the store's protocol. All
 * times are multiples of the pace, which is the time that the store takes to fail over.
 */
import { type CallProblem, describeCallProblem } from '../../../core/observed/disk-calls.ts';
import type { NodeId } from '../../../core/ids.ts';
import { logUniform } from '../../../core/random.ts';
import { type Instant, nanoseconds, seconds } from '../../../core/time.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { type FaultId, type Link, crashOf, isThreadStall } from '../../../environments/faults.ts';
import { others } from '../../../nemesis/grudge.ts';
import type { PlannedFault } from '../../../nemesis/nemesis.ts';
import { describeNodes } from '../../../nemesis/targets.ts';
import { shortFaultVariant } from '../fault-record.ts';
import { paces } from '../fault-rotation.ts';
import { type NemesisSelection, callsAdmin, changesMembers } from '../selection.ts';
import type { FailoverCluster } from './cluster.ts';
import { type FailoverPlan, findDiskNemesis } from './plan.ts';
import { type Steps, type Wait, awaitWrite, fillLog, waitBetween } from './waits.ts';

export type Scenario = (cluster: FailoverCluster) => Steps;

export interface Scenarios {
  /** The scenarios that start the run, so that even a short run uses the nemeses that have a scenario of their own. */
  readonly opening: readonly Scenario[];
  /** The scenarios to draw from afterward. Each is repeated according to its weight. */
  readonly weighted: readonly Scenario[];
  /** The scenarios of both patterns. A script does not say which pattern its scenarios came from. */
  readonly playable: readonly Scenario[];
}

/** Scripts store these names, so never change one. */
export const scenariosByName: ReadonlyMap<string, Scenario> = new Map<string, Scenario>([
  ['change-members', changeMembers],
  ['fail-write-under-load', failWriteUnderLoad],
  ['slow-down-follower', slowDownFollower],
  ['maintain-cluster', maintainCluster],
  ['interrupt-recovery', interruptRecovery],
  ['depose-leader', deposeLeader],
  ['move-fault', moveFault],
  ['catch-up', catchUp],
  ['interrupt-elections', interruptElections],
  ['depend-on-follower', dependOnFollower],
  ['resume-slowly', resumeSlowly],
  ['set-clock-back', setClockBack],
  ['interrupt-replica', interruptReplica],
  ['catch-up-replica', catchUpReplica],
]);

/** Returns the scenarios that the selected nemeses allow. */
export function listScenarios(plan: FailoverPlan): Scenarios {
  const { selections, hasThreadStalls } = plan;
  const has = (name: string): boolean => selections.some(({ nemesis }) => nemesis.name === name);
  const hasSlowDisk = findDiskNemesis(plan, 'disk:slow') !== undefined;
  const special = [
    { scenario: changeMembers, weight: 18, isSelected: selections.some(changesMembers) },
    { scenario: failWriteUnderLoad, weight: 36, isSelected: findDiskNemesis(plan, 'disk:call') !== undefined },
    { scenario: slowDownFollower, weight: 36, isSelected: hasSlowDisk },
    { scenario: maintainCluster, weight: 9, isSelected: selections.some(callsAdmin) },
    { scenario: setClockBack, weight: 6, isSelected: has('clock') },
    { scenario: resumeSlowly, weight: 54, isSelected: has('pause') && has('packets'), only: 'failovers' },
    { scenario: interruptRecovery, weight: 6, isSelected: selections.some(canCrash), only: 'failovers' },
    { scenario: interruptReplica, weight: 6, isSelected: selections.some(canCrash), only: 'recoveries' },
  ].filter(({ isSelected }) => isSelected);
  const general = [
    // Most thread stalls occur during elections, so cause many elections.
    { scenario: deposeLeader, weight: hasThreadStalls ? 36 : 1, only: 'failovers' },
    { scenario: moveFault, weight: 2 },
    { scenario: catchUp, weight: 3, only: 'failovers' },
    { scenario: catchUpReplica, weight: 3, only: 'recoveries' },
    { scenario: interruptElections, weight: 3, only: 'failovers' },
    { scenario: dependOnFollower, weight: 1, only: 'failovers' },
  ];
  const pattern = plan.needsNoElection === true ? 'recoveries' : 'failovers';
  const fits = ({ only = pattern }: { readonly only?: string | undefined }): boolean => only === pattern;
  // `slowDownFollower` calls the admin functions too.
  const opening = special.filter((row) => fits(row) && (row.scenario !== maintainCluster || !hasSlowDisk));
  return {
    opening: (opening.length > 0 ? opening : general.filter(fits).slice(0, 1)).map(({ scenario }) => scenario),
    weighted: [...special, ...general]
      .filter(fits)
      .flatMap(({ scenario, weight }) => Array.from({ length: weight }, () => scenario)),
    playable: [...special, ...general].map(({ scenario }) => scenario),
  };
}

/** The most writes that a scenario other than `deposeLeader` sends at once. */
const maxBurst = 24;

const canCrash = ({ nemesis }: NemesisSelection): boolean => nemesis.churn?.restart !== undefined;

/** Sidelines a minority for 0.25 to 9 paces. It avoids the nodes that have just returned, so that the quorum needs them. */
function* moveFault(cluster: FailoverCluster): Steps {
  const { random } = cluster;
  if (random.chance(0.6)) yield* reunite(cluster);
  const leader = cluster.findLeader();
  const first = random.chance(0.3) ? [leader] : [];
  cluster.sideline(cluster.pickNodes(drawSize(cluster), first, [leader, ...listReturning(cluster)]));
  cluster.sendWrites(leader, random.below(Math.min(8, cluster.plan.clientsPerNode) + 1));
  yield waitBetween(cluster, 0.25, 9);
}

/**
 * Cuts off the leader, and floods it with writes that it appends to its log but cannot commit. The others get fewer
 * writes, and time to compact their logs. The old leader then has the longer log, and may need a snapshot that ends
 * before that log does.
 */
function* deposeLeader(cluster: FailoverCluster, leader: NodeId = cluster.findLeader()): Steps {
  const { random } = cluster;
  cluster.sideline(cluster.pickNodes(drawSize(cluster), [leader], listReturning(cluster)), cluster.partition);
  const flood = Math.ceil(cluster.plan.clientsPerNode * (0.6 + 0.4 * random.unit()));
  cluster.sendWrites(leader, flood);
  if (!(yield* awaitWrite(cluster))) return;
  yield* fillLog(cluster, flood * (0.1 + 0.5 * random.unit()), cluster.after(4));
  yield waitBetween(cluster, 0.2, 1.2);
}

/**
 * Lets a bare majority acknowledge writes, and then sidelines all of that majority except one follower. The next leader
 * can get those writes only from that follower, and nothing has had time to repair it. With `crashProbability`, the
 * follower also restarts at that instant, so that only its disk counts.
 */
function* dependOnFollower(cluster: FailoverCluster, crashProbability = 0.4): Steps {
  const { random, maxSidelined } = cluster;
  yield* reunite(cluster);
  const spared = [cluster.findLeader(), ...cluster.lagging];
  cluster.sideline(cluster.pickNodes(maxSidelined, [], spared));
  if (!(yield* awaitWrite(cluster))) return;
  cluster.setClientsPaused(true);
  const leader = cluster.findLeader();
  const followers = others(cluster.present, [leader]);
  // Another scheduler may have removed the only follower meanwhile.
  if (followers.length === 0) return;
  let follower = followers.find((node) => spared.includes(node)) ?? random.pick(followers);
  if (random.chance(0.7)) {
    // The clients are paused, so a follower that writes to its disk now does something unusual, such as truncate its log.
    yield { until: cluster.after(0.05) };
    follower =
      (yield { until: cluster.after(1.2), diskCalls: { kind: 'write', nodes: followers, count: 1 } }) ?? follower;
  }
  const keys = cluster.writtenKeys;
  // Later writes go to new keys, where they cannot hide a lost write.
  cluster.moment.effects.replaceKeys?.();
  cluster.sideline(cluster.pickNodes(maxSidelined, [leader], [follower, ...cluster.sidelined]));
  const crash = random.chance(crashProbability) ? planCrash(cluster, follower) : null;
  if (crash !== null) cluster.heal(cluster.inject(crash.nemesis, 'restart', crash.planned));
  if (!(yield* awaitWrite(cluster))) return;
  for (const key of keys) cluster.moment.effects.readKey?.(cluster.findLeader(), key);
  yield waitBetween(cluster, 0.05, 0.3);
}

/**
 * Cuts off one new leader after another before it has repaired the logs: either before its first entry has left it, or
 * after the followers have stored a few entries.
 */
function* interruptElections(cluster: FailoverCluster): Steps {
  const { random } = cluster;
  cluster.setClientsPaused(true);
  let leader = cluster.findLeader();
  for (let left = 3 + random.below(3); left > 0; left--) {
    // Only the first leader has committed writes. Send it more, which a later leader must replicate or overwrite.
    const hasServed = cluster.hasWritten;
    cluster.sideline(cluster.pickNodes(drawSize(cluster), [leader], cluster.sidelined), cluster.partition);
    if (hasServed) cluster.sendWrites(leader, Math.min(cluster.plan.clientsPerNode, maxBurst));
    cluster.moment.effects.replaceKeys?.();
    leader = (yield* awaitElection(cluster)) ?? cluster.findLeader();
    if (random.chance(0.5)) yield awaitSyncs(cluster, others(cluster.present, [leader]), 1 + random.below(6), 0.3);
  }
}

/**
 * Returns the winner of the next election as soon as it stores its first entry, or null if there is none. A poll of
 * `status` would come too late, so this follows the syncs instead: a candidate saves its vote, then a voter does, and
 * then the candidate syncs again.
 */
function* awaitElection(cluster: FailoverCluster): Steps<NodeId | null> {
  // Let the syncs of earlier writes pass.
  yield { until: cluster.after(0.05) };
  const candidate = yield awaitSyncs(cluster, cluster.present, 1, 2.5);
  if (candidate === null || (yield awaitSyncs(cluster, others(cluster.present, [candidate]), 1, 1)) === null)
    return null;
  return yield awaitSyncs(cluster, [candidate], 1, 1);
}

const awaitSyncs = (cluster: FailoverCluster, nodes: readonly NodeId[], count: number, maxPaces: number): Wait => ({
  until: cluster.after(maxPaces),
  diskCalls: { kind: 'sync', nodes, count },
});

/** Lets a follower fall behind, then makes the quorum need it while it catches up and delayed messages still arrive. */
function* catchUp(cluster: FailoverCluster, dependOn: Scenario = dependOnFollower): Steps {
  const nodes = cluster.pickNodes(1, [], [cluster.findLeader()]);
  cluster.sideline(nodes);
  if (!(yield* awaitWrite(cluster))) return;
  yield waitBetween(cluster, 1, 4);
  yield* awaitRecovery(cluster);
  yield* dependOn(cluster);
}

function* catchUpReplica(cluster: FailoverCluster): Steps {
  yield* catchUp(cluster, dependOnReplica);
}

/** Makes the leader need the lagging node for its writes. Unlike `dependOnFollower`, this needs no election. */
function* dependOnReplica(cluster: FailoverCluster): Steps {
  yield* leaveBareMajority(cluster, cluster.findLeader());
  if (yield* awaitWrite(cluster)) yield waitBetween(cluster, 0.05, 1);
}

/**
 * Lets a follower fall far behind, and crashes it at one of the disk calls with which it catches up. Sometimes it crashes
 * again while it restarts. The cluster then depends on that follower.
 */
function* interruptRecovery(cluster: FailoverCluster, dependOn: Scenario = (own) => dependOnFollower(own, 0.8)): Steps {
  const { random } = cluster;
  const node = cluster.pickNodes(1, [], [cluster.findLeader()])[0] as NodeId;
  cluster.sideline([node]);
  if (!(yield* awaitWrite(cluster))) return;
  yield* fillLog(cluster, logUniform(15, 80, random), cluster.after(3));
  yield waitBetween(cluster, 0.2, 1.2);
  // Watching disk calls costs CPU time, so the fault starts only when the node starts to write.
  yield* awaitRecovery(cluster);
  for (let left = random.chance(0.3) ? 2 : 1; left > 0; left--) {
    const { nemesis, planned } = planCrash(cluster, node) as Crash;
    const effect = crashOf(planned.fault) === 'kill' ? 'kill' : random.pick(['power', 'power-data'] as const);
    // A change to several files, such as installing a snapshot, is most fragile between its renames and removals.
    const choice = random.chance(0.6)
      ? { occurrence: 1 + random.below(4), changesNames: true as const }
      : { occurrence: 1 + random.below(8) };
    const id = injectAtCall(cluster, nemesis, node, { type: 'call', effect, ...choice });
    while (!cluster.hasStarted(id)) {
      cluster.sendWrites(cluster.findLeader(), 1);
      yield { until: cluster.after(0.3), isOver: () => cluster.hasStarted(id) };
    }
    cluster.heal(id);
  }
  yield* dependOn(cluster);
}

function* interruptReplica(cluster: FailoverCluster): Steps {
  yield* interruptRecovery(cluster, dependOnReplica);
}

/**
 * Pauses the leader until another has taken over, and then lets it catch up at the pace at which its peers sent their
 * messages. After a plain pause, it would read the whole backlog at once, and learn of the new term before it could do harm.
 * Usually its messages to one follower are delayed first, so that the backlog has repeated requests and late replies.
 */
function* resumeSlowly(cluster: FailoverCluster): Steps {
  const { random } = cluster;
  cluster.bringBack();
  if (!(yield* awaitWrite(cluster))) return;
  const leader = cluster.findLeader();
  const peers = random.shuffle(others(cluster.members, [leader]));
  const follower = peers[0] as NodeId;
  const lag = 0.15 + 0.45 * random.unit();
  const slow = random.chance(0.85) ? [delayLink(cluster, [leader, follower], lag)] : [];
  // Calls that waited at the paused leader would keep its clients busy, and could not show anything stale.
  cluster.setClientsPaused(true);
  yield { until: cluster.after(2 * lag) };
  if (random.chance(0.7)) cluster.moment.effects.sendRequest(follower, 'read');
  else cluster.sendWrites(follower, 1);
  yield waitBetween(cluster, 0.03, 0.3);
  const length = 2 + random.unit();
  const backlog = peers.map((peer) => delayLink(cluster, [peer, leader], length + 0.02 + 0.1 * random.unit()));
  const resumeAt = cluster.after(length);
  cluster.sideline([leader], cluster.findNemesis('pause'));
  for (const id of slow) cluster.heal(id);
  while (cluster.now < resumeAt) {
    cluster.sendWrites(random.pick(cluster.present), 1);
    yield { until: Math.min(resumeAt, cluster.after(0.4)) as Instant };
  }
  for (const key of cluster.writtenKeys) cluster.moment.effects.readKey?.(leader, key);
  cluster.sendWrites(leader, random.below(3));
  cluster.bringBack();
  yield waitBetween(cluster, 0.8, 1.2);
  for (const id of backlog) cluster.heal(id);
  // TCP delivers later messages only after the delayed ones.
  yield { until: cluster.after(length) };
  // The clients are still paused. Without this read, a run whose earlier reads were rightly rejected would be inconclusive.
  cluster.moment.effects.sendRequest(leader, 'read');
}

function delayLink(cluster: FailoverCluster, [from, to]: Link, length: number): FaultId {
  const delay = paces(length, cluster.plan);
  const weather = { type: 'delay', delay, jitter: nanoseconds(0) } as const;
  const targets = `from ${from} to ${to}: delayed by ${formatElapsed(delay)}`;
  return cluster.inject('packets', 'delay', {
    fault: { kind: 'packets', links: [[from, to]], weather },
    targets,
    nodes: [from, to],
  });
}

/** Longer than any recovery time that a search derives, so that a timer which waits out the step misses its deadline. */
const clockStep = seconds(3600);

/**
 * Sets clocks back for good, just after a follower has restarted or just before the leader fails. The clocks first step
 * forward, and healing that fault is the step back. The clocks end up correct, but timers that were set in between fire an hour late.
 */
function* setClockBack(cluster: FailoverCluster): Steps {
  const { random } = cluster;
  cluster.bringBack();
  if (!(yield* awaitWrite(cluster))) return;
  const leader = cluster.findLeader();
  const nodes = random.chance(0.5) ? cluster.members : [leader];
  const id = cluster.inject('clock', 'bump', {
    fault: { kind: 'clock', nodes, skew: { type: 'bump', by: clockStep } },
    targets: `${describeNodes(nodes, cluster.moment.view)} by 1 h`,
    nodes,
  });
  cluster.setClientsPaused(false);
  yield waitBetween(cluster, 0.2, 1);
  const crash = random.chance(0.7) ? planCrash(cluster, random.pick(others(cluster.members, [leader]))) : null;
  if (crash !== null) {
    const restart = cluster.inject(crash.nemesis, 'restart', crash.planned);
    cluster.heal(restart);
    yield { until: cluster.after(10), isOver: () => cluster.hasEnded(restart) };
    yield waitBetween(cluster, 0.1, 1.5);
  }
  cluster.heal(id);
  yield waitBetween(cluster, 0.1, 1);
  // A seed needs a partition to be conclusive. After a restart, keep it brief, so that it does not reset the delayed timer.
  cluster.sideline(cluster.pickNodes(1, crash === null ? [leader] : [], [leader]), cluster.partition);
  if (crash !== null) cluster.bringBack();
  yield waitBetween(cluster, 1, 3);
}

/** Brings back the sidelined nodes, and waits until one of them writes to its disk. */
function* awaitRecovery(cluster: FailoverCluster): Steps {
  const nodes = cluster.sidelined;
  cluster.bringBack();
  yield { until: cluster.after(3), diskCalls: { kind: 'write', nodes, count: 1 } };
}

/**
 * Fails one disk call of a node during a burst of writes, so that later entries are already on their way. The node is
 * restarted soon afterward, before a snapshot can cover the damage.
 */
function* failWriteUnderLoad(cluster: FailoverCluster): Steps {
  const { random, plan } = cluster;
  cluster.bringBack();
  if (!(yield* awaitWrite(cluster))) return;
  // A node may stay down after a disk error, so all errors hit the same node.
  const node = random.fork('failing disk').pick(cluster.members);
  const nemesis = findDiskNemesis(plan, 'disk:call') as string;
  const leader = cluster.findLeader();
  const id = injectAtCall(cluster, nemesis, node, { type: 'call', occurrence: 1 + random.below(3), effect: 'eio' });
  for (let sent = 0; sent < Math.min(plan.clientsPerNode, maxBurst); sent++) {
    cluster.sendWrites(leader, 1);
    yield waitBetween(cluster, 0.0002, 0.005);
  }
  yield waitBetween(cluster, 0.01, 0.2);
  cluster.heal(id);
  yield { until: cluster.after(10), isOver: () => cluster.hasEnded(id) };
}

/**
 * Removes a member and adds it again. Most removals are requested just after a partition has started, so that the two
 * sides disagree on the members. While the node is removed, the faults continue in a cluster whose size may be even.
 */
function* changeMembers(cluster: FailoverCluster): Steps {
  const { random, plan } = cluster;
  cluster.bringBack();
  if (!(yield* awaitWrite(cluster))) return;
  const leader = cluster.findLeader();
  if (random.chance(0.75)) {
    const first = random.chance(0.7) ? [leader] : [];
    cluster.sideline(cluster.pickNodes(cluster.maxSidelined, first, [leader]), cluster.partition);
    yield waitBetween(cluster, 0.005, 0.2);
  }
  const node = random.chance(0.25) ? leader : random.pick(others(cluster.members, [leader]));
  const nemesis = plan.selections.find(changesMembers)?.nemesis.name as string;
  const targets = describeNodes([node], cluster.moment.view);
  const id = cluster.inject(nemesis, shortFaultVariant, {
    fault: { kind: 'membership', node },
    targets,
    nodes: [node],
  });
  // Both sides get writes, because both may believe that they are a majority.
  for (let left = 8; left > 0; left--) {
    yield waitBetween(cluster, 0.02, 0.5);
    cluster.sendWrites(leader, 1);
    cluster.sendWrites(random.pick(cluster.present), 1);
  }
  cluster.moment.effects.replaceKeys?.();
  cluster.bringBack();
  yield { until: cluster.after(maxRequestPaces), isOver: () => cluster.hasStarted(id) };
  if (cluster.maxSidelined > 0) yield* random.pick([deposeLeader, dependOnFollower])(cluster);
  cluster.heal(id);
  yield waitBetween(cluster, 0.05, 2);
  cluster.bringBack();
  yield { until: cluster.after(maxRequestPaces), isOver: () => cluster.hasEnded(id) };
}

/** The environment answers a membership change or an admin call within its own deadline, so this limit is only a backstop. */
const maxRequestPaces = 500;

/**
 * Slows down the disk of a follower that the leader then needs for a quorum. The follower still answers heartbeats, so
 * the leader stays in power while its writes and admin calls time out.
 */
function* slowDownFollower(cluster: FailoverCluster): Steps {
  const { random, plan } = cluster;
  cluster.bringBack();
  if (!(yield* awaitWrite(cluster))) return;
  const nodes = cluster.pickNodes(1, [], [cluster.findLeader()]);
  const trouble = { type: 'slow', sync: paces(logUniform(0.5, 1, random), plan) } as const;
  const targets = `${describeNodes(nodes, cluster.moment.view)}: ${formatElapsed(trouble.sync)} per sync`;
  const nemesis = findDiskNemesis(plan, 'disk:slow') as string;
  const id = cluster.inject(nemesis, 'slow', { fault: { kind: 'disk', nodes, trouble }, targets, nodes });
  cluster.lagging = nodes;
  const leader = cluster.findLeader();
  yield* leaveBareMajority(cluster, leader);
  const timedOut = plan.selections.some(callsAdmin) ? yield* callAdminFunctions(cluster, leader) : null;
  cluster.heal(id);
  if (timedOut !== null) yield* repeatAdminCall(cluster, leader, timedOut);
}

/** Calls the admin functions on a few nodes in turn, usually while a follower is sidelined. */
function* maintainCluster(cluster: FailoverCluster): Steps {
  const { random } = cluster;
  let node = cluster.findLeader();
  // Some functions succeed only with all nodes.
  if (random.chance(0.2)) cluster.bringBack();
  else yield* leaveBareMajority(cluster, node);
  for (let left = 1 + random.below(4); left > 0; left--) {
    const timedOut = yield* callAdminFunctions(cluster, node);
    if (timedOut !== null) {
      yield* repeatAdminCall(cluster, node, timedOut);
      return;
    }
    // Move on to another node, because a call may have moved the leadership there.
    const rest = others(cluster.present, [node]);
    if (rest.length > 0) node = random.pick(rest);
  }
}

/** Sidelines followers so that the leader needs the lagging nodes for a quorum, and often gives it a few writes. */
function* leaveBareMajority(cluster: FailoverCluster, leader: NodeId): Steps {
  cluster.sideline(cluster.pickNodes(cluster.maxSidelined, [], [leader, ...listReturning(cluster)]));
  for (let left = cluster.random.pick([0, 2, 3, 4]); left > 0; left--) {
    cluster.sendWrites(leader, 1);
    yield waitBetween(cluster, 0.01, 0.05);
  }
}

/** An admin call that fails after more than this many paces is taken to have timed out. */
const slowCallPaces = 0.2;

/** Calls each admin function on the node. Stops at a call that times out, and returns the name of its function. */
function* callAdminFunctions(cluster: FailoverCluster, node: NodeId): Steps<string | null> {
  for (const { name } of cluster.random.shuffle(cluster.plan.selections.find(callsAdmin)?.variants ?? [])) {
    const slowFrom = cluster.after(slowCallPaces);
    yield startAdminCall(cluster, node, name);
    const hasTimedOut = cluster.lastEnded?.confirmation?.ok === false && cluster.now > slowFrom;
    yield waitBetween(cluster, 0.02, 0.08);
    if (hasTimedOut) return name;
  }
  return null;
}

/**
 * Repeats a call that has timed out, as an operator would do, because the store may not have cleaned up after it. The node
 * is often deposed during the repetition, with that work unfinished.
 */
function* repeatAdminCall(cluster: FailoverCluster, node: NodeId, name: string): Steps {
  const { random } = cluster;
  if (random.chance(0.25)) yield startAdminCall(cluster, node, name);
  const completion = startAdminCall(cluster, node, name);
  if (random.chance(0.65)) yield* deposeLeader(cluster, node);
  yield completion;
}

/** Returns the wait for the call's result. */
function startAdminCall(cluster: FailoverCluster, node: NodeId, name: string): Wait {
  const { nemesis } = cluster.plan.selections.find(callsAdmin) as NemesisSelection;
  const fault = { kind: 'admin', nodes: [node], name } as const;
  const id = cluster.inject(nemesis.name, name, { fault, targets: `${name} on ${node}`, nodes: [node] });
  cluster.heal(id);
  return { until: cluster.after(maxRequestPaces), isOver: () => cluster.hasEnded(id) };
}

/** Runs while a thread is stalled. Brings back the sidelined nodes, so that a quorum exists without the stalled node. */
export function* awaitThread(cluster: FailoverCluster, stalled: readonly NodeId[]): Steps {
  cluster.bringBack();
  cluster.lagging = stalled;
  cluster.setClientsPaused(false);
  while (cluster.moment.view.active.some(({ fault }) => isThreadStall(fault))) yield { until: cluster.after(0.2) };
}

/** The nodes that are sidelined now, or else those that have returned last. */
const listReturning = ({ sidelined, lagging }: FailoverCluster): readonly NodeId[] =>
  sidelined.length > 0 ? sidelined : lagging;

/** Usually leaves only a bare majority. */
const drawSize = ({ maxSidelined, random }: FailoverCluster): number =>
  random.chance(0.75) ? maxSidelined : Math.ceil(maxSidelined * random.unit());

/** Brings back the sidelined nodes, and gives them a short time, often too short to catch up. */
function* reunite(cluster: FailoverCluster): Steps {
  if (cluster.sidelined.length === 0) return;
  cluster.bringBack();
  yield waitBetween(cluster, 0.1, 1.5);
}

interface Crash {
  readonly nemesis: string;
  readonly planned: PlannedFault;
}

/** Plans a kill or a power loss of the node. Returns null if neither is selected. */
function planCrash({ plan, random, moment }: FailoverCluster, node: NodeId): Crash | null {
  const able = plan.selections.filter(canCrash);
  if (able.length === 0) return null;
  const { nemesis, variants } = random.pick(able);
  const planned = nemesis.churn?.restart?.([node], moment.view, { pace: plan.pace, variants, ...plan.style.context });
  return planned ? { nemesis: nemesis.name, planned } : null;
}

function injectAtCall(cluster: FailoverCluster, nemesis: string, node: NodeId, trouble: CallProblem): FaultId {
  const targets = `${describeNodes([node], cluster.moment.view)}: ${describeCallProblem(trouble)}`;
  return cluster.inject(nemesis, 'call', { fault: { kind: 'disk', nodes: [node], trouble }, targets, nodes: [node] });
}
