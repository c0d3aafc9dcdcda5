/** Starts the services of a Compose project in the order of their dependencies, and runs those that are not nodes. */
import { UsageError } from '../../../../core/errors.ts';
import type { NodeId } from '../../../../core/ids.ts';
import type { Random } from '../../../../core/random.ts';
import { type Duration, inSeconds, milliseconds, seconds } from '../../../../core/time.ts';
import {
  type ComposeDependency,
  type ComposeMount,
  type ComposeProject,
  type ComposeService,
  isJob,
} from '../../../../protocol/compose-project.ts';
import type { ProgramEnd } from '../../../program-process.ts';
import type { Timeline } from '../../runtime/timeline.ts';
import { explainServerEnd } from '../server-end.ts';
import type { StreamHost, Streams } from '../streams.ts';
import { AuxiliaryService } from './auxiliary-service.ts';
import type { Container, MountUse } from './container.ts';
import { Restarts } from './restarts.ts';

export interface ProjectOptions {
  readonly project: ComposeProject;
  /** These two lists are in the order of the services. */
  readonly hosts: readonly StreamHost[];
  readonly containers: readonly (Container | undefined)[];
  readonly streams: Streams;
  readonly timeline: Timeline;
  readonly random: Random;
  readonly startTimeout: Duration;
  readonly logService: ((name: string, line: string) => void) | undefined;
  readonly onRefusal: (name: string, call: string) => void;
  readonly onFailure: (text: string) => void;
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
const maxHealthWait = seconds(10);

const skipAdvice = (name: string): string => `If the store does not need ${name}, list it in skipServices.`;

export class SimulatedProject {
  readonly #options: ProjectOptions;
  readonly #members: readonly Member[];
  readonly #auxiliaries: AuxiliaryService[] = [];
  /** The services that have exited successfully, in that order. */
  readonly #finished: Member[] = [];
  #auxiliariesStarted: Promise<unknown> | undefined;
  #readyAt = Infinity;

  constructor(options: ProjectOptions) {
    this.#options = options;
    this.#members = options.project.services.map((service, index) => ({
      service,
      host: options.hosts[index] as StreamHost,
      container: options.containers[index] as Container,
      restarts: new Restarts(service.restart),
      startedAt: null,
      isReady: false,
    }));
  }

  /** Calls `start` once the node's dependencies are met. Resolves when the node is ready and all jobs have finished. */
  async startNode(node: NodeId, start: () => Promise<void>): Promise<void> {
    const others = this.#members.filter(({ service }) => service.node === null);
    this.#auxiliariesStarted ??= Promise.all(others.map((other) => this.#startAuxiliary(other)));
    const member = this.#node(node);
    const ready = this.#create(member)
      .then(start)
      .then(() => (member.isReady = true));
    await Promise.all([ready, this.#auxiliariesStarted]);
    if (this.#members.every((one) => one.isReady || others.includes(one))) this.#readyAt = this.#options.timeline.now();
  }

  service(node: NodeId): ComposeService {
    return this.#node(node).service;
  }

  /** Returns the delay after which the node's policy restarts it, or null. */
  restartDelay(node: NodeId, exit: { isSuccess: boolean; hasFaults: boolean; text: string }): Duration | null {
    const isExpected = exit.hasFaults || this.#readyAt === Infinity;
    return this.#node(node).restarts.decide({ ...exit, at: this.#options.timeline.now(), isExpected });
  }

  warnings(): readonly string[] {
    const skipped = this.#options.project.skipped.map(({ name }) => name).join(', ');
    return [
      ...(skipped === '' ? [] : [`The simulation left out ${skipped} (skipServices).`]),
      ...this.#members.flatMap(({ host, restarts }) => restarts.describe(host.name, this.#readyAt)),
    ];
  }

  coverageGaps(): readonly string[] {
    return this.#members
      .filter(({ restarts }) => restarts.isLooping(this.#options.timeline.now()))
      .map(
        ({ host }) =>
          `${host.name} kept exiting and restarting until the end of the run, so it may never recover. Read its log.`,
      );
  }

  stop(): void {
    for (const auxiliary of this.#auxiliaries) auxiliary.stop();
  }

  #node(node: NodeId): Member {
    return this.#members.find(({ service }) => service.node === node) as Member;
  }

  #named(name: string): Member {
    return this.#members.find(({ service }) => service.name === name) as Member;
  }

  async #create(member: Member): Promise<void> {
    for (const { service, condition } of member.service.dependencies)
      await this.#await(this.#named(service), condition);
    member.container.create(member.service, (mount) => this.#findUse(member, mount));
    member.startedAt = this.#options.timeline.now();
  }

  async #await(member: Member, condition: ComposeDependency['condition']): Promise<void> {
    const { timeline, streams, startTimeout } = this.#options;
    const { host } = member;
    for (;;) {
      await new Promise<void>((resume) => void timeline.after(pollInterval, resume));
      if (member.startedAt === null) continue;
      const uptime = timeline.now() - member.startedAt;
      if (condition === 'service_started' || this.#finished.includes(member)) return;
      if (condition === 'service_healthy') {
        if (uptime >= maxHealthWait || (host.isNode ? member.isReady : streams.listeners(host).length > 0)) return;
      } else if (uptime >= startTimeout)
        throw new UsageError(
          `${host.name} did not finish within ${inSeconds(startTimeout)} s (startWithin). ${skipAdvice(host.name)}`,
        );
    }
  }

  async #startAuxiliary(member: Member): Promise<void> {
    const { streams, timeline, random, logService, onRefusal } = this.#options;
    const { service, host, container } = member;
    await this.#create(member).catch((error: unknown) => {
      if (!(error instanceof UsageError) || !error.message.startsWith(`${service.name} `)) throw error;
      throw new UsageError(`${error.message} ${skipAdvice(service.name)}`, { cause: error });
    });
    const auxiliary: AuxiliaryService = new AuxiliaryService({
      host,
      container,
      streams,
      timeline,
      random: random.fork(`service ${service.name}`),
      log: logService && ((line) => logService(service.name, line)),
      onRefusal: (call) => onRefusal(service.name, call),
      onEnd: (end, output) => this.#onEnd(member, auxiliary, end, output),
    });
    this.#auxiliaries.push(auxiliary);
    auxiliary.start(service);
    if (this.#isJob(member)) await this.#await(member, 'service_completed_successfully');
  }

  /** A service that fails for good makes the run inconclusive, because the nodes or the clients may need it. */
  #onEnd(member: Member, auxiliary: AuxiliaryService, end: ProgramEnd, output: string): void {
    const [{ service, restarts }, { timeline, onFailure }] = [member, this.#options];
    const { message: text } = explainServerEnd(service.name as NodeId, end, output, true);
    const isSuccess = end.kind === 'exit' && end.code === 0;
    const mayRestart = end.kind === 'exit' && !(isSuccess && this.#isJob(member));
    const delay = mayRestart ? restarts.decide({ at: timeline.now(), isSuccess, isExpected: isSuccess, text }) : null;
    if (delay !== null) timeline.after(delay, () => auxiliary.start(service));
    else if (isSuccess) this.#finished.push(member);
    else onFailure(`${text}\n${skipAdvice(service.name)}`);
  }

  #isJob({ service }: Member): boolean {
    return service.node === null && isJob(service, this.#options.project.services);
  }

  /** Each service has its own copy of a volume. A job passes its copy on to the services that start after it. */
  #findUse(member: Member, mount: ComposeMount): MountUse {
    const key = sharingKey(mount);
    const findTarget = ({ service }: Member): string | undefined =>
      service.mounts.find((other) => key !== null && sharingKey(other) === key)?.target;
    const others = this.#members.filter((other) => other !== member && findTarget(other) !== undefined);
    const job = this.#finished.findLast((other) => others.includes(other));
    const missesChanges = (other: Member): boolean =>
      this.#isJob(member) ? !this.#finished.includes(other) && !this.#waitsFor(other, member) : !this.#isJob(other);
    return { source: job?.container.root.locate(findTarget(job) ?? ''), isShared: others.some(missesChanges) };
  }

  /** Whether a service starts only after the job has finished. Compose has rejected cyclic dependencies. */
  #waitsFor({ service }: Member, job: Member): boolean {
    return service.dependencies.some(({ service: name, condition }) =>
      name === job.service.name
        ? condition === 'service_completed_successfully'
        : this.#waitsFor(this.#named(name), job),
    );
  }
}

/** Identifies a named volume or the source of a bind mount. Returns null for a mount that cannot be shared. */
const sharingKey = (mount: ComposeMount): string | null =>
  mount.kind === 'volume' ? mount.name : mount.kind === 'bind' ? mount.source : null;
