/** Starts the services of a Compose project in a sandbox (see enclosure.ts), in the order of their dependencies. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { StartupError, ignoreErrors } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Duration, inMilliseconds, milliseconds } from '../../../core/time.ts';
import type { ComposeProject, ComposeService } from '../../../protocol/compose-project.ts';
import { type Dependency, isJob } from '../../../protocol/members.ts';
import { parseSockets } from '../../discovery/sockets.ts';
import { poll } from '../../os/timeouts.ts';
import type { Incarnation } from '../../real/real-node.ts';
import { maxHealthWait, requireSupport } from '../../simulation/server/container/simulated-project.ts';
import { StartOrder } from '../../stores/compose-order.ts';
import { Restarts } from '../../stores/compose-restarts.ts';
import type { ProcessLauncher } from '../process-launcher.ts';

interface Started {
  readonly at: number;
  /** Set for a service that is not a node. */
  readonly launcher?: ProcessLauncher;
  /** For a node, whether it has answered a client. For any other service, whether it has exited successfully. */
  isDone: boolean;
}

const readSockets = (pid: number | null): string =>
  ['tcp', 'tcp6'].map((name) => ignoreErrors(() => readFileSync(`/proc/${pid}/net/${name}`, 'utf8')) ?? '').join('');

export class IsolatedProject {
  readonly #project: ComposeProject;
  readonly #startTimeout: Duration;
  readonly #order: StartOrder;
  readonly #started = new Map<string, Started>();
  /** The running processes of the services that are not nodes. */
  readonly #running = new Set<Incarnation>();
  #isClosed = false;

  /** `createLauncher` is called for each service that is not a node. */
  constructor(
    project: ComposeProject,
    startTimeout: Duration,
    createLauncher: (service: ComposeService) => ProcessLauncher,
  ) {
    this.#project = project;
    this.#startTimeout = startTimeout;
    this.#order = new StartOrder(project.services, {
      start: (service) => this.#startService(service, createLauncher(service)),
      reach: (dependency) => this.#reach(dependency),
      toError: (late) => new StartupError(late),
    });
  }

  async startInOrder(node: NodeId, start: () => Promise<void>): Promise<void> {
    for (const one of this.#project.services) requireSupport(one);
    const service = this.#project.services.find((one) => one.node === node) as ComposeService;
    await this.#order.startNode(service, async () => {
      const started = { at: performance.now(), isDone: false };
      this.#started.set(service.name, started);
      await start();
      started.isDone = true;
    });
  }

  async isStarting(): Promise<boolean> {
    const { services } = this.#project;
    return services.some(
      (one) => (one.node !== null || isJob(one, services)) && this.#started.get(one.name)?.isDone !== true,
    );
  }

  explainFailedStart(error: Error): Error {
    return error;
  }

  /** Does nothing. Compose's restart policy is not applied to nodes here, so a node's first exit is reported. */
  async awaitRestarts(): Promise<void> {}

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const incarnation of this.#running) incarnation.kill();
    await Promise.all(Array.from(this.#running, ({ exited }) => exited));
  }

  #startService(service: ComposeService, launcher: ProcessLauncher): void {
    const started = { at: performance.now(), launcher, isDone: false };
    const restarts = new Restarts(service.restart, this.#startTimeout);
    const launch = (number: number): void => {
      if (this.#isClosed) return;
      restarts.onStart();
      const incarnation = launcher.launch(number);
      this.#running.add(incarnation);
      void incarnation.exited.then(async ({ code }) => {
        this.#running.delete(incarnation);
        const isSuccess = code === 0;
        started.isDone = isSuccess;
        if (isSuccess && isJob(service, this.#project.services)) return;
        const delay = restarts.decide({ at: milliseconds(performance.now()), isSuccess, isExpected: isSuccess });
        if (delay !== null) await sleep(inMilliseconds(delay)).then(() => launch(number + 1));
      });
    };
    this.#started.set(service.name, started);
    launch(1);
  }

  /** As in the simulation, a service counts as healthy once it listens, because its health check is not run. */
  async #reach({ service, condition }: Dependency): Promise<string | null> {
    const holds = ({ at, launcher, isDone }: Started): boolean => {
      if (isDone || condition === 'service_started') return true;
      if (condition !== 'service_healthy') return false;
      const isListening = launcher !== undefined && parseSockets(readSockets(launcher.pid)).listening.length > 0;
      return isListening || performance.now() - at >= inMilliseconds(maxHealthWait);
    };
    const isReached = await poll(inMilliseconds(this.#startTimeout), () => {
      const started = this.#started.get(service);
      return this.#isClosed || (started !== undefined && holds(started)) ? true : null;
    });
    return isReached ? null : `${service} did not reach the condition ${condition} in time.`;
  }
}
