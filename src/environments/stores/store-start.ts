/**
 * The startup steps that are specific to stores: mapping addresses, running the setup, querying the version and
 * explaining a failed start.
 */
import { HarnessError, UsageError, clauseOf, messageOf } from '../../core/errors.ts';
import { uncapitalize } from '../../core/format.ts';
import { type NodeId, serviceLabel } from '../../core/ids.ts';
import { findMissingProgram } from '../../core/logs/log-lines.ts';
import { unknownName } from '../../core/suggest.ts';
import { type Duration, inMilliseconds, inSeconds, milliseconds, seconds } from '../../core/time.ts';
import { type WaitStatus, waitingFor } from '../../core/waits.ts';
import { isJob } from '../../protocol/members.ts';
import { hasMembers } from '../../protocol/origin.ts';
import { memberNameOf, packagesOf, projectOf } from '../../protocol/store-accessors.ts';
import {
  type AddressMap,
  type ConnectionContext,
  type NodeAddresses,
  unknownVersion,
} from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { Address } from '../os/address.ts';
import type { StoreFacts, World } from '../environment.ts';
import type { Control } from './control.ts';
import { requireTcp } from './store-channel.ts';
import { NodeStartError, type StartFailure, describeLikelyCause, describeProblem, isTimeout } from './start-failure.ts';

/** The maximum number of attempts to query a node's version and remarks. A busy node may miss one deadline. */
const queryAttempts = 3;

const minSetUpTimeoutMs = 30_000;
const statusInterval = milliseconds(200);

export const startTimeoutOf = ({ startWithin = seconds(30) }: StoreSystem): Duration => startWithin;

export type NodeLocations = Required<Pick<ConnectionContext, 'nodes' | 'addresses'>>;

/** Adds the endpoints at which clients reach the nodes. */
export function locateNodes(
  nodes: readonly NodeAddresses[],
  addressOf: (node: NodeId) => Address,
  aliases: AddressMap = {},
): NodeLocations {
  const located = nodes.map((node) => {
    const { host, port } = requireTcp(addressOf(node.name));
    return { ...node, host, port };
  });
  const addresses = Object.fromEntries(located.map(({ client, host, port }) => [client, { host, port }]));
  return { nodes: located, addresses: { ...aliases, ...addresses } };
}

/** The nodes were ready, but the store's setup or the first status request to `node` has failed. */
export class SetupError extends UsageError {
  readonly node: NodeId;

  constructor(node: NodeId, message: string, options?: ErrorOptions) {
    super(message, options);
    this.node = node;
  }
}

/** The container of a Compose service did not start, or did not reach the state that a dependent service waits for. */
export class StoreStartError extends UsageError {
  readonly service: string;

  constructor(service: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.service = service;
  }
}

export interface StoreStart {
  readonly system: StoreSystem;
  readonly nodes: readonly NodeId[];
  /** The nodes that start first, one at a time, before all other nodes. */
  readonly first: readonly string[];
  /** Whether the setup is skipped, because the nodes' data already has its effects. */
  readonly isRestart?: boolean;
  readonly control: Pick<Control, 'setUp' | 'inspect' | 'unready'>;
  readonly world: Pick<World, 'now' | 'after' | 'timing'>;
  /** Starts a node, and resolves when it is ready. */
  readonly startNode: (node: NodeId) => Promise<void>;
  /**
   * Whether a node or the environment has failed. If so, the remaining steps are skipped, and the run reports the
   * failure.
   */
  readonly hasFailed?: () => boolean;
  /** Called before the store's setup, once the nodes that need no setup are ready. A rejection aborts the start. */
  readonly beforeSetUp?: (() => Promise<void>) | undefined;
}

/** Starts the nodes, runs the setup once they are ready, and then waits until each of them reports its status. */
export async function startStore(start: StoreStart, signal: AbortSignal): Promise<void> {
  const { system, nodes, first, control, world } = start;
  const startedAt = world.now();
  const startNode = async (node: NodeId): Promise<void> => {
    using _ = waitingFor(() => describeWait(system, node, 'to become ready', control.unready.get(node)));
    await start.startNode(node);
  };
  for (const node of first as readonly NodeId[]) {
    if (!nodes.includes(node)) throw unknownName('node in startFirst', node, nodes);
    await startNode(node);
  }
  const starts = new Map(nodes.filter((node) => !first.includes(node)).map((node) => [node, startNode(node)]));
  const early = nodes.filter((node) => system.needsSetUp?.(node) !== true);
  const prepared = Promise.all(early.flatMap((node) => starts.get(node) ?? [])).then(async () => {
    await start.beforeSetUp?.();
    await setUp(start, early[0]);
  });
  await Promise.all([prepared, ...starts.values()]);
  world.timing?.record('start', world.now() - startedAt);
  if (system.inspectsAfterSetUp === true) for (const node of nodes) await awaitStatus(start, node, signal);
}

const maxReasonLength = 400;

export function titleOf(system: StoreSystem, node: string): string {
  const member = memberNameOf(system, node);
  return member === undefined ? node : `${node} (${serviceLabel(member)})`;
}

/**
 * Describes the wait for a node in a progress message. `why` is the error of the node's last check. Returns null if no
 * check has failed yet, because the node may still be waiting for a dependency.
 */
function describeWait(system: StoreSystem, node: NodeId, goal: string, why?: string | null): WaitStatus | null {
  const details = [`${titleOf(system, node)}: ${why?.replace(/\n.*/s, '').slice(0, maxReasonLength)}`];
  return why ? { subject: node, text: goal, details } : null;
}

async function setUp({ system, control, isRestart, hasFailed }: StoreStart, node: NodeId | undefined): Promise<void> {
  if (system.setUp === undefined || node === undefined || isRestart === true || hasFailed?.() === true) return;
  using _ = waitingFor("the store's setup function");
  try {
    await control.setUp(node, Math.max(minSetUpTimeoutMs, inMilliseconds(startTimeoutOf(system))));
  } catch (error) {
    throw new SetupError(node, `The store's setup function failed: ${clauseOf(error)}.`, { cause: error });
  }
}

async function awaitStatus(start: StoreStart, node: NodeId, signal: AbortSignal): Promise<void> {
  const { system, control, world } = start;
  const within = startTimeoutOf(system);
  const deadline = world.now() + within;
  let why: string | null = null;
  using _ = waitingFor(() => describeWait(system, node, 'to report its status', why));
  while (start.hasFailed?.() !== true) {
    signal.throwIfAborted();
    why = await control.inspect(node).then(() => null, clauseOf);
    if (why === null) return;
    if (world.now() >= deadline)
      throw new SetupError(node, `${node} reported no status within ${inSeconds(within)} s of the setup: ${why}.`);
    await new Promise<void>((resume) => void world.after(statusInterval, resume));
  }
}

/**
 * Queries the store's version and remarks. Every node is asked, because a cluster may run mixed versions. A failed
 * query produces a warning and does not end the run.
 */
export async function queryStore(
  system: StoreSystem,
  control: Pick<Control, 'version' | 'remarks'>,
  nodes: readonly NodeId[],
  signal: AbortSignal,
): Promise<StoreFacts> {
  const warnings: string[] = [];
  const asked = nodes.filter((node) => !hasMembers(system.origin) || system.servesClients?.(node) !== false);
  async function askAll<T>(name: string, query: (node: NodeId) => Promise<T>, fallback: T): Promise<readonly T[]> {
    const ask = async (node: NodeId, attempt = 1): Promise<T> =>
      await query(node).catch(async (error: unknown) => {
        if (attempt < queryAttempts && !signal.aborted) return await ask(node, attempt + 1);
        throw new HarnessError(`The store's ${name} function failed on ${node}: ${clauseOf(error)}.`);
      });
    const answers = await Promise.allSettled(asked.map((node) => ask(node)));
    const failure = answers.find((answer) => answer.status === 'rejected');
    if (failure !== undefined) warnings.push(messageOf(failure.reason));
    return answers.map((answer) => (answer.status === 'fulfilled' ? answer.value : fallback));
  }
  const versions = system.version ? await askAll('version', (node) => control.version(node), unknownVersion) : [];
  const remarks = system.nodeRemarks ? await askAll('remarks', (node) => control.remarks(node), []) : [];
  return {
    version: versions.every((version) => version === unknownVersion) ? null : [...new Set(versions)].join(', '),
    remarks: [...new Set(remarks.flat())],
    warnings,
  };
}

/** A Compose service that is not a node, and that may keep the nodes from becoming ready. */
export interface StuckService {
  readonly name: string;
  /** A sentence such as `The job init has not finished.`, followed by the end of its log. */
  readonly text: string;
}

/**
 * Adds the stuck services to the error of a failed start. If a node did not respond or the setup failed, the message
 * starts with the stuck services, because the node may be healthy and merely waiting for them.
 */
export function addStuckServices(error: Error, stuck: readonly StuckService[]): void {
  // An error about the service itself already quotes its log.
  const others = stuck.filter(({ name }) => !(error instanceof StoreStartError && error.service === name));
  if (others.length === 0) return;
  const texts = others.map(({ name, text }) => `${text}\nIts log goes to nodes/service-${name}.`).join('\n');
  const mayBeWaiting = [error, error.cause].some(
    (one) => one instanceof SetupError || (one instanceof NodeStartError && isTimeout(one.failure.problem)),
  );
  error.message = mayBeWaiting
    ? `The project did not start. ${texts}\nThat may be why ${uncapitalize(error.message)}`
    : `${error.message}\n${texts}`;
}

/** Returns the message for a store's node that did not start, with its likely cause or advice. */
export function explainStartFailure(
  failure: StartFailure,
  address: Address,
  system: StoreSystem,
  isSimulated = false,
): string {
  const { name } = system;
  const packages = packagesOf(system);
  const project = projectOf(system);
  const { node, problem, log } = failure;
  if (packages !== undefined && problem.kind === 'program-missing') {
    const program = findMissingProgram(log ?? '');
    const missing = program === null ? '' : `: the program ${program} was not found`;
    return `${name} is not installed here${missing}. On Debian, run: apt-get install ${packages.join(' ')}. Or use --env docker to run it in containers.`;
  }
  const endpoint = address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
  const title = titleOf(system, node);
  const cause = describeLikelyCause(title, failure, {
    isCompose: project !== undefined,
    address: endpoint,
    isSimulated,
  });
  // In simulation, an exit during the start is reported like any later exit, without "did not start".
  const isPlainExit = isSimulated && !isTimeout(problem);
  if (cause !== null) return `${cause}\n${describeProblem(isPlainExit ? node : 'It', failure)}`;
  const message = describeProblem(isPlainExit ? title : `${title} did not start: it`, failure);
  // Omit the advice if the store is built in, or if the node has exited, because the log then shows the cause. Omit it
  // in simulation too, where the simulation itself may be the reason why the server does not respond.
  if (isSimulated || packages !== undefined || !isTimeout(problem)) return message;
  const expected = `harness expects this node to accept clients at ${endpoint}. If its log shows no cause, check ${project === undefined ? 'command' : 'services'}, ports and client in the store's definition. A read of a missing key must return null.`;
  const services = project?.services ?? [];
  const nodes = services.filter((one) => one.node !== null).map(({ service }) => service);
  const hasJob = services.some((one) => isJob(one, services));
  return [message, expected, ...(nodes.length === 0 || hasJob ? [] : [adviseJob(nodes)])].join('\n');
}

/** Returns the advice for Compose services that run, but may be waiting for a command that forms their cluster. */
export const adviseJob = (services: readonly string[]): string =>
  [
    'If the nodes form a cluster only after a manual step, such as rs.initiate() with docker exec, add that step as a job in a second file (--compose compose.yaml,init.yaml). If you use --services, add init:job to it.',
    '  services:',
    '    init:',
    '      image: IMAGE # any image that has the command',
    `      depends_on: [${[...new Set(services)].join(', ')}]`,
    '      restart: on-failure',
    `      entrypoint: [sh, -c, COMMAND] # connects to ${services[0]}, not to localhost`,
  ].join('\n');
