/** Decides from observations of a running project which services are nodes, or whether to keep waiting. */
import { groupBy } from '../../core/group-by.ts';
import { nodeNames } from '../../core/ids.ts';
import type { Candidate } from '../../protocol/members.ts';
import { type MemberEntry, defaultRole, formatEntry } from '../../protocol/member-entries.ts';
import { type PermanentError, describePermanentError } from '../stores/permanent-errors.ts';
import { isIdle, programsOf } from '../stores/processes.ts';
import { adviseJob } from '../stores/store-start.ts';

export interface ObservedMember {
  readonly name: string;
  /** The name of the service in the Compose file. All replicas of a service share it. */
  readonly service: string;
  /** Identifies the image, so that services with the same image can be recognized. */
  readonly software: string;
  /** The service's entry point and command, as written in the Compose file. */
  readonly command: string;
  readonly dependsOn: readonly string[];
  /** The entry that describes the service as a possible node. Undefined if the service cannot be a node. */
  readonly candidate: Candidate | undefined;
  readonly declaresPorts: boolean;
  /** Whether the service is restarted even after it has exited with code 0, which shows that it is not a job. */
  readonly restartsAlways?: boolean;
  readonly state: 'waiting' | 'running' | 'finished' | 'failed';
  /** Whether the service is in a crash loop. Once the loop has lasted too long, `state` becomes `failed`. */
  readonly isLooping?: boolean;
  /** The service's last exit, as a phrase that follows its name, such as `exited with code 1`. */
  readonly exit?: string | undefined;
  /** The command lines of its processes. */
  readonly processes: readonly string[];
  /** Its listening ports, the likeliest client port first. */
  readonly listening: readonly number[];
  /** The services to which it has opened a connection. */
  readonly connectsTo: readonly string[];
  /** Its ports to which other services have opened a connection, each with the name of such a service. */
  readonly accepted: readonly { readonly port: number; readonly from: string }[];
  /** The port on which the store's client works. A service that has such a port is said to answer. */
  readonly port: number | undefined;
  /** Whether the service listens on a port on which the client has not been tried yet. */
  readonly hasUntriedPorts: boolean;
  /**
   * Why the service does not answer, or does not return a marker. A marker is a value that discovery writes through one
   * service and looks for at the others.
   */
  readonly problem: string | undefined;
  /** The errors on its ports that waiting does not fix. */
  readonly permanent: readonly { readonly port: number; readonly error: PermanentError }[];
}

export interface Survey {
  readonly services: readonly ObservedMember[];
  /** Whether the user has listed the nodes. */
  readonly isListed: boolean;
  /** The disjoint groups of services that hold the same data. Null until markers have been tried. */
  readonly groups: readonly (readonly string[])[] | null;
  /**
   * The time of the last change, in seconds since discovery started. A change is a service reaching a state for the
   * first time, for example when it starts, listens, answers or exits.
   */
  readonly changedAt: number;
  /** The number of seconds since the last change. */
  readonly quietFor: number;
  readonly startWithin: number;
  /** Whether messages may suggest adding a Compose job that forms the cluster. Default: true. */
  readonly mayLackJob?: boolean;
}

export type Decision =
  /** `needsMarkers` is set once no further service is expected to answer. */
  | { readonly kind: 'wait'; readonly reason: string; readonly details: string[]; readonly needsMarkers: boolean }
  /** `failed` names a service whose exit is the cause. */
  | { readonly kind: 'error'; readonly message: string; readonly failed?: string | undefined }
  | { readonly kind: 'found'; readonly entries: readonly MemberEntry[]; readonly reasons: readonly string[] };

/**
 * How long to wait for a service that does not answer, in seconds since the last change of any service. The stronger
 * the evidence that the service is a node, the longer the wait.
 */
const timeouts = { weak: 5, some: 15, strong: 30 };

export function decide(survey: Survey): Decision {
  const { services, isListed, quietFor } = survey;
  const answering = services.filter(({ port }) => port !== undefined);
  const failed = services.find((one) => one.state === 'failed' && isFatal(one, answering, survey));
  if (failed !== undefined) return { kind: 'error', message: `${failed.name} has exited.`, failed: failed.name };
  if (answering.length === 0 && services.some(({ candidate }) => candidate?.isOpen)) return awaitFirstAnswer(survey);
  const silent = services.filter((one) => !answering.includes(one));
  const awaited = silent.filter((one) => quietFor < timeoutOf(one, answering, survey));
  const advice = quietFor > timeouts.strong && !isListed ? [`To test without waiting, use ${asFlag(answering)}`] : [];
  if (awaited.length > 0) return awaitServices(awaited, false, advice);
  const missing = silent.filter((one) => isReplica(one, answering, isListed));
  if (missing.length > 0) return missingReplicas(missing, answering, survey);
  if (isListed) return completeList(survey);
  return answering.length === 1 ? classify(answering, survey) : chooseGroup(answering, survey);
}

const names = (services: readonly { readonly name: string }[]): string => services.map(({ name }) => name).join(', ');
const asEntry = ({ name, port }: ObservedMember): MemberEntry => ({ name, use: 'operations', port });
const asFlag = (services: readonly ObservedMember[]): string =>
  `--services ${services.map(asEntry).map(formatEntry).join()}`;

const findLooping = (services: readonly ObservedMember[]): string | undefined =>
  services.find(({ isLooping }) => isLooping === true)?.name;

export function describe({ name, state, listening, problem, candidate, isLooping, exit }: ObservedMember): string {
  if (isLooping === true) return `${name} keeps exiting`;
  if (state === 'waiting') return `${name} waits for its dependencies`;
  if (state !== 'running') return `${name} ${exit ?? 'has exited'}`;
  if (candidate === undefined) return `${name} is still running`;
  if (listening.length === 0) return `${name} listens on no port that other containers can reach`;
  return `${name} listens on ${listening.join(', ')}${problem === undefined ? '' : ` (${problem.replace(/\n.*/s, '')})`}`;
}

function summarize({ state, listening, problem, candidate, isLooping }: ObservedMember): string {
  if (isLooping === true) return 'crash loop';
  if (state !== 'running') return state === 'waiting' ? 'not started' : 'exited';
  if (candidate === undefined) return 'still running';
  return listening.length === 0 ? 'no reachable port' : problem === undefined ? 'listening' : 'client error';
}

/** Groups the services by their state. Services with an error come first. */
function awaitServices(services: readonly ObservedMember[], needsMarkers: boolean, advice: string[] = []): Decision {
  const failing = services.filter(({ problem, state }) => problem !== undefined || state === 'failed');
  const groups = [...groupBy([...new Set([...failing, ...services])], summarize)];
  const reason = groups.map(([state, same]) => `${names(same)} (${state})`).join('; ');
  return { kind: 'wait', reason, details: [...failing.map(describe), ...advice], needsMarkers };
}

const mayAnswer = (one: ObservedMember): boolean =>
  one.candidate?.isOpen === true && one.state === 'running' && !isIdle(one);

function isFatal(one: ObservedMember, answering: readonly ObservedMember[], survey: Survey): boolean {
  const { services, isListed, quietFor } = survey;
  const candidates = services.filter(({ candidate }) => candidate !== undefined);
  if (isListed && one.candidate !== undefined) return true;
  if (answering.length > 0)
    return answering.some((other) => areAlike(one, other, 'image') || other.dependsOn.includes(one.name));
  // No service answers yet. A crash loop is not fatal while another candidate may still answer, because the looping
  // service may be unrelated to the store, such as a metrics exporter. However, a candidate that already listens gets
  // only a limited time to answer. It is often just the database of the looping application, and the client will never
  // work on that database.
  if (one.isLooping === true)
    return candidates.every(
      (other) =>
        !mayAnswer(other) ||
        other.dependsOn.includes(one.name) ||
        (other.listening.length > 0 && quietFor >= 2 * timeouts.strong),
    );
  return quietFor >= timeouts.strong || candidates.every(({ state }) => state === 'failed' || state === 'finished');
}

function awaitFirstAnswer(survey: Survey): Decision {
  const { services, quietFor, startWithin } = survey;
  const candidates = services.filter(({ candidate }) => candidate !== undefined);
  const permanent = explainPermanent(candidates.filter((one) => one.state === 'running' && !isIdle(one)));
  if (permanent !== null) return { kind: 'error', message: permanent };
  const hasHope = candidates.some(({ state }) => state === 'waiting' || state === 'running');
  const shown = services.filter((one) => one.candidate !== undefined || one.state === 'running');
  const listening = candidates.filter((one) => one.listening.length > 0);
  const mayNeedJob =
    findLooping(services) === undefined && quietFor > timeouts.strong && suggestJob(listening, survey) !== '';
  const hint = mayNeedJob ? ['If a manual step forms the cluster, add it as a job (docs/guides/compose.md)'] : [];
  if (hasHope && quietFor < startWithin) return awaitServices(shown, false, hint);
  const lines = shown.map((one) => `  ${describe(one)}.\n`).join('');
  const advice = hasHope
    ? 'Fix the errors above, or check the client. A read of a missing key must return null.'
    : 'A node must keep running in the foreground. Check the commands of the services.';
  return {
    kind: 'error',
    failed: findLooping(candidates),
    message: `The client works on no service${hasHope ? ` after ${startWithin} s (startWithin)` : ''}:\n${lines}${advice}${suggestJob(listening, survey)}`,
  };
}

/**
 * Returns an error message if waiting longer cannot make the client work, and null otherwise. A rejected login on one
 * service is enough to give up. A wrong protocol is enough only if every running service speaks the protocol of a
 * different store. The reason is that a node's client port may open late, long after its HTTP port or the port of its
 * coordination server.
 */
function explainPermanent(running: readonly ObservedMember[]): string | null {
  const errors = running.flatMap(({ name, permanent }) => permanent.map((one) => ({ name, ...one })));
  const stores = errors.filter(({ error }) => error.kind === 'protocol' && error.client !== undefined);
  const areAllStores = running.every((one) => stores.some(({ name }) => name === one.name));
  const first = errors.find(({ error }) => error.kind === 'login') ?? (areAllStores ? stores[0] : undefined);
  return first === undefined ? null : describePermanentError(`${first.name}:${first.port}`, first.error);
}

/**
 * Returns advice to add a Compose job that forms the cluster, to be appended to an error message. Returns '' if
 * `mayLackJob` is false, `nodes` is empty, or a job has already finished.
 */
const suggestJob = (nodes: readonly ObservedMember[], { services, mayLackJob = true }: Survey): string =>
  !mayLackJob || nodes.length === 0 || listJobs(services).length > 0
    ? ''
    : `\n${adviseJob(nodes.map(({ service }) => service))}`;

/** Whether the service may be a job: it is running and not idle, but listens on no port. */
export const mayBeJob = (one: ObservedMember): boolean =>
  one.state === 'running' && one.listening.length === 0 && !isIdle(one);

type Trait = 'image' | 'command' | 'program' | 'port';

/** Services with these traits in common have the same role. */
const roleTraits: readonly Trait[] = ['image', 'program', 'port'];

/** Whether two services have all the given traits in common. One common program or listening port is enough. */
function areAlike(one: ObservedMember, other: ObservedMember, ...traits: readonly Trait[]): boolean {
  const own = programsOf(one);
  const theirs = programsOf(other);
  const image = one.software === other.software;
  const common = {
    image,
    command: one.command === other.command,
    // One image may hold several programs, so the image counts only if the processes are unknown.
    program: own.length === 0 || theirs.length === 0 ? image : own.some((name) => theirs.includes(name)),
    port: one.listening.some((port) => other.listening.includes(port)),
  };
  return traits.every((trait) => common[trait]);
}

/** Whether a service outside `members` appears to be another replica, and so should be a node too. */
function isReplica(one: ObservedMember, members: readonly ObservedMember[], isListed = false): boolean {
  if (one.state !== 'running' || one.candidate?.isOpen !== true) return false;
  if (one.listening.length === 0)
    return isListed || (!isIdle(one) && members.some((other) => areAlike(one, other, 'image', 'command')));
  return members.some((other) => areAlike(one, other, 'image', 'port'));
}

/** Returns how many seconds without a change to wait for a service that does not answer. */
function timeoutOf(one: ObservedMember, answering: readonly ObservedMember[], survey: Survey): number {
  const { services, isListed, startWithin } = survey;
  if (one.state === 'waiting') return Infinity;
  if (one.state !== 'running' || one.candidate?.isOpen === false) return 0;
  if (isReplica(one, answering, isListed)) return startWithin;
  if (one.hasUntriedPorts) return timeouts.strong;
  if (isIdle(one)) return 0;
  if (findWorkers(answering, services).includes(one)) return timeouts.weak;
  const resemblesNode = (...traits: Trait[]): boolean => answering.some((other) => areAlike(one, other, ...traits));
  // The service may be a job that is about to exit.
  if (one.candidate === undefined) return timeouts.weak;
  if (one.listening.length === 0 && (resemblesNode('image') || one.declaresPorts)) return startWithin;
  if (one.listening.length === 0) return resemblesNode('program') ? timeouts.strong : timeouts.some;
  if (resemblesNode('program', 'port')) return timeouts.strong;
  const needed = findNeeded(answering, services);
  const hasPeer = services.some((other) => other !== one && areAlike(one, other, 'image', 'command'));
  // Managers such as Sentinel take a few seconds to find each other.
  if (!needed.includes(one) && (resemblesNode('image') || hasPeer)) return hasPeer ? timeouts.some : timeouts.weak;
  return resemblesNode('program') ? timeouts.weak : 0;
}

function missingReplicas(
  missing: readonly ObservedMember[],
  members: readonly ObservedMember[],
  survey: Survey,
): Decision {
  const lines = missing.map((one) => `  ${describe(one)}.\n`).join('');
  return {
    kind: 'error',
    failed: findLooping(missing),
    message: `The client works on ${names(members)}, but not on similar services within ${Math.round(survey.quietFor)} s:\n${lines}If they are slow, raise startWithin. To test without them, add ${asFlag(members)}.`,
  };
}

const listJobs = (services: readonly ObservedMember[]): readonly MemberEntry[] =>
  services.filter(({ state }) => state === 'finished').map(({ name }) => ({ name, use: 'job' }));

/**
 * Returns the entry of a service that gets only faults. Its port shows when the service is ready, so it should be the
 * port for the service's clients: one to which another kind of service among `nodes` has connected. Other ports may open
 * much earlier, as that of Erlang's port mapper does in RabbitMQ.
 */
function asFaultsOnly(one: ObservedMember, nodes: readonly ObservedMember[]): MemberEntry {
  const { name, listening, accepted, candidate } = one;
  const clients = nodes.filter((other) => !areAlike(one, other, ...roleTraits)).map((other) => other.name);
  const isUsed = (port: number): boolean => accepted.some((use) => use.port === port && clients.includes(use.from));
  return {
    name,
    use: 'faults',
    port: listening.find((port) => port === candidate?.port || isUsed(port)) ?? listening[0],
  };
}

/** Returns the line `NAMES: text.` for the services, or no line if `services` is empty. */
const explain = (services: readonly { readonly name: string }[], text: string): readonly string[] =>
  services.length === 0 ? [] : [`${names(services)}: ${text}.`];

const jobReason = 'awaited before the test (exited with code 0)';

function completeList({ services }: Survey): Decision {
  const open = services.filter(({ candidate }) => candidate?.isOpen === true);
  const answering = open.filter(({ port }) => port !== undefined);
  const silent = open.filter(({ port }) => port === undefined);
  const nodes = services.flatMap((one) => {
    if (!open.includes(one)) return one.candidate ?? [];
    return answering.includes(one) ? asEntry(one) : asFaultsOnly(one, services);
  });
  const jobs = listJobs(services.filter(({ candidate }) => candidate === undefined));
  const reasons = [
    ...explain(answering, 'operations and faults (the client works there)'),
    ...explain(silent, 'faults only (the client works on no port)'),
    ...explain(jobs, jobReason),
  ];
  return { kind: 'found', entries: [...nodes, ...jobs], reasons };
}

const uses = (one: ObservedMember, { name }: ObservedMember): boolean =>
  one.connectsTo.includes(name) || one.dependsOn.includes(name);

const awaitMarkers = (reason: string): Decision => ({ kind: 'wait', reason, details: [], needsMarkers: true });

function chooseGroup(answering: readonly ObservedMember[], survey: Survey): Decision {
  const { quietFor, changedAt, startWithin } = survey;
  if (survey.groups === null) return awaitMarkers(`a marker is being written to ${names(answering)}`);
  const groups = survey.groups
    .map((group) => answering.filter(({ name }) => group.includes(name)))
    .filter((group) => group.length > 0)
    .toSorted(
      (a, b) =>
        b.length - a.length || answering.indexOf(a[0] as ObservedMember) - answering.indexOf(b[0] as ObservedMember),
    );
  const [members = [], ...others] = groups;
  const outside = answering.filter((one) => !members.includes(one));
  // If the project was slow to start, its nodes may also be slow to form a cluster, so wait longer.
  const longTimeout = Math.min(startWithin, Math.max(timeouts.strong, changedAt));
  const stuck = outside.filter((one) => !groups.flat().includes(one));
  const late = members.length === 0 ? stuck : stuck.filter((one) => isReplica(one, members));
  if (late.length > 0 && quietFor < longTimeout) return awaitServices(late, true);
  if (members.length === 0) {
    const lines = late.map((one) => `  ${describe(one)}.\n`).join('');
    const message = `No service returns a value that was written to it:\n${lines}Check the client, or list the nodes with ${asFlag(late)}.${suggestJob(late, survey)}`;
    return { kind: 'error', message };
  }
  if (late.length > 0) return missingReplicas(late, members, survey);
  const rest = others.flat();
  const isRelated = (one: ObservedMember): boolean =>
    members.some(
      (other) =>
        areAlike(one, other, 'image', 'command') ||
        (areAlike(one, other, 'program') && one.connectsTo.includes(other.name)),
    );
  const isAmbiguous = others.some((group) => group.length > 1 || members.length === 1) || rest.some(isRelated);
  const timeout = isAmbiguous ? longTimeout : Math.min(startWithin, timeouts.some);
  if (rest.length > 0 && quietFor < timeout)
    return awaitMarkers(`a value written to ${names(members)} has not reached ${names(rest)}`);
  if (isAmbiguous) {
    const lines = groups.map((group) => `  ${asFlag(group)}\n`).join('');
    const message = `The client works on ${groups.length} groups of services that do not share their data. Choose one:\n${lines}If they are one store, which is sharded or fails to replicate, add ${asFlag(answering.filter((one) => !stuck.includes(one)))}.${members.length === 1 ? suggestJob(answering, survey) : ''}`;
    return { kind: 'error', message };
  }
  const unclear = stuck.filter((one) => quietFor < timeoutOf(one, members, survey));
  return unclear.length > 0 ? awaitServices(unclear, true) : classify(members, survey);
}

/**
 * Whether the service is a proxy for the group. A proxy connects to members of the group, but those members neither
 * connect back to it nor run its program.
 */
function isProxy(one: ObservedMember, group: readonly ObservedMember[]): boolean {
  const targets = group.filter((other) => uses(one, other));
  return targets.length > 0 && targets.every((other) => !areAlike(one, other, 'program') && !uses(other, one));
}

/**
 * Returns the servers that the nodes need: their managers, their direct and indirect dependencies, and the peers of
 * those servers. A manager, such as Redis Sentinel, is a server that connects to a node and meets at least one of two
 * conditions:
 *
 * - It has a connection with another server that runs the same program.
 * - It has the same image and program as a node.
 */
function findNeeded(nodes: readonly ObservedMember[], services: readonly ObservedMember[]): readonly ObservedMember[] {
  const servers = services.filter((one) => one.state === 'running' && one.listening.length > 0 && !nodes.includes(one));
  const arePeers = (one: ObservedMember, other: ObservedMember): boolean =>
    areAlike(one, other, 'program') && (one.connectsTo.includes(other.name) || other.connectsTo.includes(one.name));
  const isManager = (one: ObservedMember): boolean =>
    nodes.some(({ name }) => one.connectsTo.includes(name)) &&
    (servers.some((other) => arePeers(one, other)) || nodes.some((node) => areAlike(one, node, 'image', 'program')));
  const needed = new Set([...nodes, ...servers.filter(isManager)]);
  // The loop also visits the services that it adds.
  for (const one of needed)
    for (const other of servers)
      if (uses(one, other) || (!nodes.includes(one) && (arePeers(one, other) || areAlike(one, other, ...roleTraits))))
        needed.add(other);
  return servers.filter((one) => needed.has(one));
}

/**
 * Returns the workers of an application: its background services that are always restarted. The restart policy
 * distinguishes a worker from a database migration, which looks the same while it runs, but must not be restarted or
 * blamed for its exit.
 */
const findWorkers = (
  nodes: readonly ObservedMember[],
  services: readonly ObservedMember[],
): readonly ObservedMember[] =>
  findBackgroundServices(nodes, services).filter(({ restartsAlways }) => restartsAlways === true);

/**
 * If all nodes have the same image and command, they are taken to be replicas of the user's application. This function
 * then returns the application's background services: those that listen on no port, but connect to a server that the
 * nodes need, such as their database.
 */
function findBackgroundServices(
  nodes: readonly ObservedMember[],
  services: readonly ObservedMember[],
): readonly ObservedMember[] {
  const [first] = nodes;
  if (first === undefined || !nodes.every((one) => areAlike(one, first, 'image', 'command'))) return [];
  const servers = findNeeded(nodes, services);
  const isStartingReplica = (one: ObservedMember): boolean =>
    one.service === first.service || (nodes.length > 1 && areAlike(one, first, 'image', 'command'));
  return services.filter(
    (one) => mayBeJob(one) && !isStartingReplica(one) && servers.some(({ name }) => one.connectsTo.includes(name)),
  );
}

/**
 * Assigns one role to each group of services that run the same program. The role is named after the common prefix of
 * their names.
 */
function assignRoles(services: readonly ObservedMember[], nodes: readonly ObservedMember[]): readonly MemberEntry[] {
  const kinds = groupBy(services, (one) => services.find((other) => areAlike(one, other, ...roleTraits)) ?? one);
  const taken = new Set<string>();
  return [...kinds].flatMap(([first, members]) => {
    let prefix = first.name;
    while (!members.every(({ name }) => name.startsWith(prefix))) prefix = prefix.slice(0, -1);
    const role = [defaultRole(prefix), defaultRole(first.name)].find((name) => name !== '' && !taken.has(name));
    taken.add(role ?? first.name);
    return members.map((one) => ({ ...asFaultsOnly(one, nodes), role: role ?? first.name }));
  });
}

/** Orders the services so that a service with a node's name becomes that node: the service `n2` comes second. */
function alignNames(nodes: readonly ObservedMember[]): readonly ObservedMember[] {
  const namesakes = nodeNames(nodes.length).map((node) => nodes.find(({ name }) => name === node));
  const others = nodes.filter((one) => !namesakes.includes(one));
  return namesakes.flatMap((one) => one ?? others.splice(0, 1));
}

function classify(group: readonly ObservedMember[], { services }: Survey): Decision {
  const proxies = group.filter((one) => isProxy(one, group));
  const nodes = group.filter((one) => !proxies.includes(one));
  const others = services.filter((one) => !group.includes(one));
  const needed = findNeeded(nodes, others);
  const workers = findWorkers(nodes, others);
  const background = findBackgroundServices(nodes, others);
  const rest = others.filter((one) => !needed.includes(one) && !background.includes(one) && one.state !== 'finished');
  const jobs = listJobs(others);
  const all = [...nodes, ...needed, ...background];
  const reasons = [
    ...explain(nodes, `operations and faults (${group.length === 1 ? 'the client works there' : 'same data'})`),
    ...explain(needed, 'faults only (used by the nodes, or managing them)'),
    ...explain(workers, "faults only (a worker, which uses the nodes' database)"),
    ...explain(
      background.filter((one) => !workers.includes(one)),
      'left alone (it may be a job; a worker gets faults if it has restart: always)',
    ),
    ...explain(proxies, 'left alone (a proxy: another program that connects to the nodes and returns their data)'),
    ...explain(
      rest.filter(({ port }) => port !== undefined),
      "left alone (the client connects, but does not find the nodes' data)",
    ),
    ...explain(
      rest.filter(({ port, state }) => port === undefined && state !== 'failed'),
      'left alone (the client does not work there)',
    ),
    ...explain(
      rest.filter(({ state }) => state === 'failed'),
      'left alone (exited with an error)',
    ),
    ...explain(jobs, jobReason),
  ];
  return {
    kind: 'found',
    entries: [
      ...alignNames(nodes).map(asEntry),
      ...assignRoles(needed, all),
      ...workers.map((one) => asFaultsOnly(one, all)),
      ...jobs,
    ],
    reasons,
  };
}
