/** Starts the services of a Compose project in the order of `depends_on`. */
import type { Observation } from '../../core/observed/observations.ts';
import { waitingFor } from '../../core/waits.ts';
import { redact } from '../../core/secrets.ts';
import type { ComposeService } from '../../protocol/compose-project.ts';
import { type Dependency, isJob } from '../../protocol/members.ts';

export interface ServiceRunner {
  /** Starts a service that is not a node. */
  start(service: ComposeService): void | Promise<void>;
  /** Resolves to null once the condition holds, or to a message after the start timeout. */
  reach(dependency: Dependency): Promise<string | null>;
  /** Turns a message of `reach` into the error of the service that waited. */
  toError(late: string, dependency: Dependency): Error;
}

const goals = {
  service_started: 'to start',
  service_healthy: 'to pass its health check',
  service_completed_successfully: 'to finish',
} as const;

export class StartOrder {
  /** The jobs that were still running when the test started. */
  readonly unfinished: Observation[] = [];
  readonly #services: readonly ComposeService[];
  readonly #runner: ServiceRunner;
  #others: Promise<unknown> | undefined;

  constructor(services: readonly ComposeService[], runner: ServiceRunner) {
    this.#services = services;
    this.#runner = runner;
  }

  /** Calls `start` once the node's dependencies are met. Also starts the other services, and waits for the jobs. */
  async startNode(service: ComposeService, start: () => Promise<void>): Promise<void> {
    this.#others ??= Promise.all(this.#services.flatMap((other) => (other.node === null ? this.#start(other) : [])));
    await Promise.all([this.#awaitDependencies(service).then(start), this.#others]);
  }

  async #start(service: ComposeService): Promise<void> {
    await this.#awaitDependencies(service);
    await this.#runner.start(service);
    if (!isJob(service, this.#services)) return;
    // Some jobs idle after their work. That is an error only for a service that waits for their completion.
    const late = await this.#reach({ service: service.name, condition: 'service_completed_successfully' });
    if (late !== null) this.unfinished.push({ kind: 'unfinished-job', state: redact(late.replace(/\n.*/s, '')) });
  }

  async #reach(dependency: Dependency): Promise<string | null> {
    using _ = waitingFor(`${dependency.service} ${goals[dependency.condition]}`);
    return await this.#runner.reach(dependency);
  }

  async #awaitDependencies({ dependencies }: ComposeService): Promise<void> {
    for (const dependency of dependencies) {
      const late = await this.#reach(dependency);
      if (late !== null) throw this.#runner.toError(late, dependency);
    }
  }
}
