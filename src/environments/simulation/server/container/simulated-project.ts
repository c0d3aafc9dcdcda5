/** Creates the simulated containers of a Compose project, and runs the services that are not nodes. */
import type { Observation } from '../../../../core/observed/observations.ts';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { StartupError, UnsupportedError, UsageError } from '../../../../core/errors.ts';
import type { NodeId } from '../../../../core/ids.ts';
import type { Random } from '../../../../core/random.ts';
import { type Duration, inSeconds, milliseconds, seconds } from '../../../../core/time.ts';
import type { ComposeProject, ComposeService } from '../../../../protocol/compose-project.ts';
import { type Dependency, isJob } from '../../../../protocol/members.ts';
import type { Executable } from '../../../environment.ts';
import type { AssertionLog } from '../../../assertions/assertion-log.ts';
import type { ProgramEnd } from '../../../program-process.ts';
import { StartOrder } from '../../../stores/compose-order.ts';
import { Restarts, policyCircumstances } from '../../../stores/compose-restarts.ts';
import { type Activity, CrashLoopError, type CrashLoops } from '../../../stores/crash-loops.ts';
import { StoreStartError, addStuckServices } from '../../../stores/store-start.ts';
import { type StartFailure, isTimeout } from '../../../stores/start-failure.ts';
import type { Timeline } from '../../runtime/timeline.ts';
import { type FolderSnapshot, restoreSnapshot, takeSnapshot } from '../../disk/folder-snapshot.ts';
import type { PreparedFolders } from '../prepared-folders.ts';
import { explainServerEnd, toFailure } from '../server-end.ts';
import type { StreamHost } from '../host-links.ts';
import type { Streams } from '../streams.ts';
import { AuxiliaryService } from './auxiliary-service.ts';
import type { Container } from './container.ts';
import { findMountUse } from './shared-volumes.ts';

export interface ProjectOptions {
  readonly project: ComposeProject;
  /** These two lists are in the order of the services. */
  readonly hosts: readonly StreamHost[];
  readonly containers: readonly (Container | undefined)[];
  /** An empty folder in the run's folder, for the volumes that several services mount. */
  readonly sharedFolder: string;
  readonly prepared: PreparedFolders | undefined;
  readonly streams: Streams;
  readonly timeline: Timeline;
  readonly random: Random;
  readonly startTimeout: Duration;
  readonly loops: CrashLoops;
  readonly isStartDisturbed: () => boolean;
  readonly logService: ((name: string, line: string) => void) | undefined;
  readonly assertions: AssertionLog | null | undefined;
  readonly onRefusal: (name: string, call: string) => void;
  readonly onFailure: (failure: Observation) => void;
  readonly onExit: (exit: Observation) => void;
}

interface Member {
  readonly service: ComposeService;
  readonly host: StreamHost;
  readonly container: Container;
  readonly restarts: Restarts;
  startedAt: number | null;
  /** Whether the service is a node that has answered a client. */
  isReady: boolean;
}

const pollInterval = milliseconds(100);
/**
 * A service counts as healthy after this time at the latest. Its real health check may ask for less than harness does,
 * for example if a node answers clients only once the nodes that wait for it have formed a quorum.
 */
export const maxHealthWait: Duration = seconds(10);

const skipAdvice = (name: string): string => `If the store does not need ${name}, list it in skipServices.`;

export function requireSupport({ name, node, sharingSettings, engineMounts = [] }: ComposeService): void {
  const unsupported = engineMounts.map(({ type, target }) => `has a mount of type ${type} at ${target}`);
  if (sharingSettings.length > 0)
    unsupported.push(`shares resources with another service through ${sharingSettings.join(' and ')}`);
  if (unsupported.length === 0) return;
  const text = `${name} ${unsupported.join(' and ')}, which the simulation does not support. Test on real time with --env docker.`;
  throw new UnsupportedError(node === null ? `${text} ${skipAdvice(name)}` : text);
}

export class SimulatedProject {
  readonly #options: ProjectOptions;
  readonly #members: readonly Member[];
  readonly #auxiliaries = new Map<Member, AuxiliaryService>();
  /** The services that have exited successfully, in that order. */
  readonly #finished: Member[] = [];
  /** The services that were assumed to be healthy. */
  readonly #unchecked = new Set<string>();
  readonly #order: StartOrder;
  /** The prepared contents of the shared volumes that no container has created yet. */
  readonly #unrestored: Map<string, FolderSnapshot>;
  /** Whether all nodes have become ready. */
  isReady = false;

  constructor(options: ProjectOptions) {
    this.#options = options;
    this.#unrestored = new Map(options.prepared?.sharedVolumes);
    this.#members = options.project.services.map((service, index) => ({
      service,
      host: options.hosts[index] as StreamHost,
      container: options.containers[index] as Container,
      restarts: new Restarts(service.restart, options.startTimeout),
      startedAt: null,
      isReady: false,
    }));
    this.#order = new StartOrder(options.project.services, {
      start: ({ name }) => this.#startAuxiliary(this.#named(name)),
      reach: ({ service, condition }) => this.#await(this.#named(service), condition),
      toError: (late, { service }) => new StartupError(`${late} ${skipAdvice(service)}`),
    });
  }

  /** Calls `start` once the node's dependencies are met. Resolves when the node is ready and no job is awaited. */
  async startNode(node: NodeId, start: () => Promise<void>): Promise<void> {
    for (const { service } of this.#members) requireSupport(service);
    const member = this.#node(node);
    await this.#order.startNode(member.service, async () => {
      await this.#create(member).then(start);
      member.isReady = true;
    });
    if (this.#members.some(({ isReady, host }) => !isReady && host.isNode)) return;
    this.isReady = true;
    this.#options.loops[Symbol.dispose]();
  }

  /** Must be called whenever a node's program has exited. */
  onExit(node: NodeId, failure: StartFailure): void {
    this.#recordExit(this.#node(node), failure);
  }

  /** @throws CrashLoopError if a crash loop has lasted too long. */
  requireNoCrashLoop(): void {
    this.#options.loops.requireNoneOverdue();
  }

  #recordExit({ service: { name } }: Member, { problem, log }: StartFailure): void {
    const { loops, isStartDisturbed } = this.#options;
    // If a fault has hit the first start, stop detecting crash loops. After such a fault, a failed start counts as a
    // finding, so the store must get its whole start timeout. A detected crash loop would cut that time short.
    if (isStartDisturbed()) loops[Symbol.dispose]();
    if (!isTimeout(problem) && loops.record(name, { ...problem, log: log ?? '' }))
      loops.judge(
        name,
        this.#members.map((member) => this.#activityOf(member)),
      );
  }

  #activityOf(member: Member): Activity {
    if (member.startedAt === null || this.#finished.includes(member)) return { kind: 'down' };
    // Ignore listeners on loopback addresses, because a database may listen there while it is still initializing.
    const isReachable = this.#options.streams.listeners(member.host).some((one) => !/^(?:127\.|\[::1\])/.test(one));
    if (isReachable) return { kind: 'listening' };
    const words = [...(member.service.entrypoint ?? []), ...(member.service.command ?? [])];
    return { kind: 'silent', processes: words.length === 0 ? [] : [words.join(' ')] };
  }

  /** Adds the stuck services and the skipped health checks to the error, as possible causes. */
  explainFailedStart(cause: unknown): unknown {
    if (!(cause instanceof UsageError) || cause instanceof UnsupportedError) return cause;
    const error = this.#options.loops.explain(cause);
    if (error instanceof CrashLoopError) return error;
    const stuck = [...this.#auxiliaries].flatMap(([member, auxiliary]) => {
      const state = this.#describeStuck(member, auxiliary);
      return state === null ? [] : [{ name: member.service.name, text: auxiliary.describe(state) }];
    });
    addStuckServices(error, stuck);
    error.message = [error.message, ...this.#describeUnchecked()].join('\n');
    return error;
  }

  mountedFolders(): readonly Executable[] {
    const hashes = new Map(this.#members.flatMap(({ container }) => [...container.folderHashes]));
    return Array.from(hashes, ([path, sha256]) => ({ path, sha256 }));
  }

  /** Copies the shared volumes for a prepared run. All services must be down. */
  saveSharedVolumes(): PreparedFolders['sharedVolumes'] {
    const { sharedFolder } = this.#options;
    return new Map(readdirSync(sharedFolder).map((name) => [name, takeSnapshot(join(sharedFolder, name), () => null)]));
  }

  service(node: NodeId): ComposeService {
    return this.#node(node).service;
  }

  onStart(node: NodeId): void {
    this.#node(node).restarts.onStart();
  }

  /** Returns the delay after which the node's policy restarts it, or null. */
  restartDelay(node: NodeId, isSuccess: boolean, hasFaults: boolean): Duration | null {
    const isExpected = hasFaults || !this.isReady;
    return this.#node(node).restarts.decide({ at: this.#options.timeline.now(), isSuccess, isExpected });
  }

  finalObservations(): readonly Observation[] {
    const services = this.#options.project.skipped.map(({ name }) => name);
    return [
      ...(services.length === 0 ? [] : [{ kind: 'skipped-services', services } as const]),
      ...this.#order.unfinished,
    ];
  }

  get isLooping(): boolean {
    return this.#members.some(({ restarts }) => restarts.isLooping(this.#options.timeline.now()));
  }

  stop(): void {
    this.#options.loops[Symbol.dispose]();
    for (const auxiliary of this.#auxiliaries.values()) auxiliary.stop();
  }

  #node(node: NodeId): Member {
    return this.#members.find(({ service }) => service.node === node) as Member;
  }

  #named(name: string): Member {
    return this.#members.find(({ service }) => service.name === name) as Member;
  }

  async #create(member: Member): Promise<void> {
    member.container.create(member.service, (mount) =>
      findMountUse(this.#options.project, member.service, mount, this.#options.sharedFolder),
    );
    for (const [name, snapshot] of this.#unrestored) {
      const volume = join(this.#options.sharedFolder, name);
      if (existsSync(volume) && this.#unrestored.delete(name)) restoreSnapshot(snapshot, volume, () => {});
    }
    member.startedAt = this.#options.timeline.now();
  }

  /** Resolves to null once the condition holds, or to a message if a job does not finish in time. */
  async #await(member: Member, condition: Dependency['condition']): Promise<string | null> {
    const { timeline, streams, startTimeout } = this.#options;
    const { host } = member;
    for (;;) {
      await new Promise<void>((resume) => void timeline.after(pollInterval, resume));
      this.requireNoCrashLoop();
      if (member.startedAt === null) continue;
      const uptime = timeline.now() - member.startedAt;
      const isDone = condition === 'service_started' || this.#finished.includes(member);
      if (condition === 'service_healthy') {
        const isListening = host.isNode ? member.isReady : streams.listeners(host).length > 0;
        if (isDone || isListening || uptime >= maxHealthWait) return (this.#unchecked.add(member.service.name), null);
      } else if (isDone) return null;
      else if (uptime >= startTimeout)
        return `${host.name} did not finish within ${inSeconds(startTimeout)} s (startWithin).`;
    }
  }

  async #startAuxiliary(member: Member): Promise<void> {
    const { streams, timeline, random, logService, assertions, onRefusal } = this.#options;
    const { service, host, container } = member;
    await this.#create(member).catch((error: unknown) => {
      if (!(error instanceof StoreStartError)) throw error;
      throw new UsageError(`${error.message} ${skipAdvice(service.name)}`, { cause: error });
    });
    const auxiliary: AuxiliaryService = new AuxiliaryService({
      host,
      container,
      streams,
      timeline,
      random: random.fork(`service ${service.name}`),
      log: logService && ((line) => logService(service.name, line)),
      assertions,
      onRefusal: (call) => onRefusal(service.name, call),
      onEnd: (end, output) => this.#onEnd(member, auxiliary, end, output),
    });
    this.#auxiliaries.set(member, auxiliary);
    auxiliary.start(service);
  }

  /** A service that fails for good makes the run inconclusive, because the nodes or the clients may need it. */
  #onEnd(member: Member, auxiliary: AuxiliaryService, end: ProgramEnd, output: string): void {
    const { service, restarts } = member;
    const { timeline, onFailure, onExit } = this.#options;
    const { kind, message: text, exit } = explainServerEnd(service.name as NodeId, end, output, true);
    const failure = toFailure(service.name as NodeId, end, output, true);
    if (failure !== null) this.#recordExit(member, failure);
    const isSuccess = end.kind === 'exit' && end.code === 0;
    const mayRestart = end.kind === 'exit' && !(isSuccess && this.#isJob(member));
    const at = timeline.now();
    const circumstances = policyCircumstances(false, this.isReady);
    const delay = mayRestart ? restarts.decide({ at, isSuccess, isExpected: isSuccess }) : null;
    if (delay !== null && exit !== undefined) {
      onExit({ kind: 'exit', node: service.name, at, text, exit: { ...exit, circumstances } });
      timeline.after(delay, () => auxiliary.start(service));
    } else if (isSuccess) this.#finished.push(member);
    else {
      const lines = [text, ...this.#describeUnchecked(), skipAdvice(service.name)];
      const message = lines.join('\n');
      onFailure(kind === 'spin' ? { kind, node: service.name, message } : { kind: 'environment-error', message });
    }
  }

  /** Returns null if the service has finished or seems to work. */
  #describeStuck(member: Member, auxiliary: AuxiliaryService): string | null {
    const { name, ports } = member.service;
    if (this.#finished.includes(member)) return null;
    if (this.#isJob(member)) return `The job ${name} has not finished`;
    if (!auxiliary.isRunning) return `The service ${name} has exited`;
    const isSilent = this.#options.streams.listeners(member.host).length === 0;
    return isSilent && ports.length > 0 ? `The service ${name} listens on no port` : null;
  }

  #describeUnchecked(): readonly string[] {
    if (this.#unchecked.size === 0 || this.isReady) return [];
    return [
      `The simulation does not run health checks, so ${[...this.#unchecked].join(' and ')} may not have been ready. Make the dependent services retry, or test with --env docker.`,
    ];
  }

  #isJob({ service }: Member): boolean {
    return service.node === null && isJob(service, this.#options.project.services);
  }
}
