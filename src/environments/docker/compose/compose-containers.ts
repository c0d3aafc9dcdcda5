/**
 * The containers of a Compose project. Compose creates them, and the harness starts them, so that it sees all their
 * output and every exit.
 */
import { once, setMaxListeners } from 'node:events';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { ignoreErrors } from '../../../core/errors.ts';
import { type NodeId, serviceLabel } from '../../../core/ids.ts';
import { inMilliseconds } from '../../../core/time.ts';
import { waitingFor } from '../../../core/waits.ts';
import { type Observation, type ObservationOf, environmentError } from '../../../core/observed/observations.ts';
import type { ComposeProject, ComposeService } from '../../../protocol/compose-project.ts';
import { isJob } from '../../../protocol/members.ts';
import { portsOf } from '../../../protocol/store-accessors.ts';
import type { NodePorts } from '../../../protocol/store-node.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import { maxCrashLength } from '../../crash-excerpt.ts';
import { realClock } from '../../os/clock.ts';
import { withOutput } from '../../program-error.ts';
import { readExit } from '../../read-exit.ts';
import { LogFollower } from '../../real/node-log.ts';
import { identify } from '../../real/process-table.ts';
import type { NodeLauncher } from '../../real/real-node.ts';
import { StartOrder } from '../../stores/compose-order.ts';
import { Restarts, policyCircumstances } from '../../stores/compose-restarts.ts';
import { CrashLoopError, CrashLoops, type StartExit } from '../../stores/crash-loops.ts';
import { Roster, type StoreRoster } from '../../stores/store-membership.ts';
import { StoreStartError, addStuckServices, startTimeoutOf } from '../../stores/store-start.ts';
import { requireNoSockets } from '../container-confinement.ts';
import type { ContainerOptions } from '../container-launcher.ts';
import { createSidecar } from '../create-sidecar.ts';
import type { LauncherOptions, NodeContainers, RunContext, SidecarSettings } from '../node-containers.ts';
import { type DataFolder, listVolumes } from '../save-data.ts';
import type { Sidecar } from '../sidecar/sidecar.ts';
import { storeImage } from '../images/store-image.ts';
import { writeText } from './copies.ts';
import { projectImages } from './images.ts';
import { projectModel } from './model.ts';
import { createMounts, listWrittenFiles } from './mounts.ts';
import { findOldImage } from './old-image.ts';
import { runGenerated } from './program.ts';
import { type RunResources, containerName, runModel, serviceAddress, sidecarSettings } from './run-model.ts';
import { ServiceContainer, now } from './service-container.ts';

/** The host names, published ports and subnets of this process's runs, each with the end of the run that has it. */
const reserved = new Map<string, AbortSignal>();

export class ComposeContainers implements NodeContainers {
  readonly linkPorts = null;
  readonly members: StoreRoster;
  readonly loops: CrashLoops;
  /**
   * In a confined run, the services that are not nodes have sidecars too. The rules that cut a service off are in its
   * network namespace, and a restart would otherwise give it a new one.
   */
  readonly serviceSidecars: Map<string, Sidecar> = new Map();
  readonly #context: RunContext;
  readonly #system: StoreSystem;
  readonly #project: ComposeProject;
  readonly #isDiscovery: boolean;
  /** The services that are not nodes. */
  readonly #others: readonly ComposeService[];
  readonly #containers = new Map<string, ServiceContainer>();
  readonly #stopped = new AbortController();
  readonly #order: StartOrder;
  #images: ReadonlyMap<string, string> = new Map();
  #created: Promise<RunResources> | null = null;
  readonly #roster: Roster;
  #oldImage: string | undefined;
  /** The nodes whose container has the old image. */
  readonly #outdated = new Set<NodeId>();
  /** Whether all nodes have become ready. */
  #isReady = false;
  /** The exits that a restart policy has covered. */
  readonly #exits: ObservationOf<'exit'>[] = [];
  readonly #started = new Set<NodeId>();
  readonly #sidecars = new Map<string, LauncherOptions['sidecar']>();
  #failStart: (error: unknown) => void = () => {};
  /** Rejects when a service has been in a crash loop for too long, which aborts the start of the project. */
  readonly #failedStart = new Promise<never>((_resolve, reject) => (this.#failStart = reject));

  constructor(context: RunContext, system: StoreSystem, project: ComposeProject, isDiscovery: boolean) {
    const { deployment, parts, closed, folder } = context;
    this.#context = context;
    this.#system = system;
    this.#project = project;
    this.#isDiscovery = isDiscovery;
    this.#others = project.services.filter(({ node }) => node === null);
    this.loops = new CrashLoops(system, { start: deployment.timing?.current.start, now, isDiscovery });
    this.#failedStart.catch(() => null);
    const { signal } = this.#stopped;
    setMaxListeners(0, signal);
    this.#order = new StartOrder(project.services, {
      start: async (service) => {
        signal.throwIfAborted();
        await this.container(service).launch(1).started;
      },
      reach: ({ service: name, condition }) =>
        this.container({ name }).reach(condition, inMilliseconds(startTimeoutOf(system)), signal),
      toError: (late, { service }) => new StoreStartError(service, late),
    });
    const describe = (name: NodeId) => {
      const client = `${serviceAddress(context, project, this.#service(name))}:${this.portsOf(name).clients}`;
      return { name, client, peer: client };
    };
    this.#roster = new Roster(deployment.nodes, deployment.upgradeFrom);
    this.members = { roster: this.#roster, all: () => deployment.nodes.map(describe) };
    for (const service of this.#others)
      this.#add(service, {
        docker: parts.engine.docker,
        folder: join(deployment.directory ?? folder, `service-${service.name}`),
        closed,
        isBuiltIn: false,
        memory: null,
        isSidecarRunning: async () => true,
        prepare: async () => '',
      });
  }

  portsOf(node: NodeId): NodePorts {
    return portsOf(this.#system, node);
  }

  async prepare(signal: AbortSignal): ReturnType<NodeContainers['prepare']> {
    const { parts, deployment } = this.#context;
    if (deployment.blocked !== undefined) this.#project.services.forEach(requireNoSockets);
    await this.#reserveNames(signal);
    this.#images = await projectImages(parts.engine, this.#project, { ...parts, signal });
    this.#oldImage = findOldImage(deployment, this.#system, this.#project, this.#images);
    if (this.#oldImage !== undefined)
      await storeImage(parts.engine, { image: this.#oldImage, packages: [] }, { ...parts, signal });
    const networks = Object.values(projectModel(this.#project).networks ?? {});
    const declared = networks.flatMap(({ ipam }) => ipam?.config ?? []);
    const { subnet: range, gateway } = declared.find(({ subnet }) => subnet === this.#project.subnet) ?? {};
    return {
      internal: networks.length > 0 && networks.every(({ internal }) => internal === true),
      ...(range === undefined ? {} : { subnet: { range, gateway } }),
    };
  }

  /**
   * Waits until no other run of this process uses one of the project's names. `fetch` and `http` pool connections by
   * host name across the process, so the clients of one run would otherwise reach the nodes of the other.
   */
  async #reserveNames(signal: AbortSignal): Promise<void> {
    const { services, subnet } = this.#project;
    const names = [
      subnet ?? [],
      ...services.flatMap(({ aliases, published }) => [aliases, Object.keys(published)]),
    ].flat();
    const findOwner = () => names.map((name) => reserved.get(name)).find((closed) => closed?.aborted === false);
    for (let owner = findOwner(); owner !== undefined; owner = findOwner()) await once(owner, 'abort', { signal });
    for (const name of names) reserved.set(name, this.#context.closed);
  }

  async prepareSidecar(node: NodeId): Promise<SidecarSettings> {
    return sidecarSettings(this.#context, this.#project, this.#service(node));
  }

  /** The first call creates the containers of all services. */
  async create(_node: NodeId, sidecars: ReadonlyMap<NodeId, Promise<Sidecar>>): Promise<void> {
    await (this.#created ??= this.#createAll(sidecars));
  }

  async #createAll(pending: ReadonlyMap<NodeId, Promise<Sidecar>>): Promise<RunResources> {
    using _ = waitingFor('the containers to be created');
    const mounts = await createMounts(this.#context, this.#project);
    if (this.#context.deployment.blocked !== undefined)
      for (const service of this.#others.filter(({ hasNoAddress }) => hasNoAddress !== true)) {
        const settings = sidecarSettings(this.#context, this.#project, service);
        const sidecar = await createSidecar(this.#context, `service-${service.name}`, settings);
        this.serviceSidecars.set(service.name, sidecar);
        this.#sidecars.set(service.name, () => sidecar);
        await sidecar.start();
      }
    const sidecars = new Map([...this.serviceSidecars].map(([name, { id }]) => [name, id]));
    for (const [node, sidecar] of pending) sidecars.set(this.#service(node).name, (await sidecar).id);
    const resources = { images: this.#images, mounts, sidecars };
    const images = new Map(this.#images);
    for (const { node, name } of this.#project.services)
      if (node !== null && this.#oldImage !== undefined) {
        images.set(name, this.#oldImage);
        this.#outdated.add(node);
      }
    await this.#createContainers({ ...resources, images });
    return resources;
  }

  /** Replaces the container of an upgraded node. Compose keeps its volumes, including the anonymous ones. */
  async #replaceIfOutdated(node: NodeId): Promise<void> {
    if (this.#roster.oldVersion(node) !== undefined || !this.#outdated.delete(node)) return;
    await this.#createContainers((await this.#created) as RunResources, this.#service(node));
  }

  async #createContainers(resources: RunResources, only?: ComposeService): Promise<void> {
    const { parts, run, janitor, assertions } = this.#context;
    const model = runModel(this.#context, this.#project, resources);
    // The command is never aborted, because the engine would finish creating its containers after the cleanup.
    await runGenerated(`harness-${run}`, model, {
      words: only === undefined ? ['create'] : ['create', '--force-recreate', only.name],
      failure: 'Compose could not create the containers',
      engine: parts.engine,
      onSpawn: (pid) => {
        const process = identify(pid);
        if (process !== null) janitor.register('compose', { kind: 'process', process });
      },
    });
    for (const service of only === undefined ? this.#project.services : [only]) {
      const container = this.#engineContainer(service);
      for (const file of listWrittenFiles(service)) await writeText(container, '/', file);
      await assertions?.lookForNativeLibrary(service.node ?? service.name, container);
    }
  }

  createLauncher(node: NodeId, options: LauncherOptions): NodeLauncher {
    const prepare = async (): Promise<string> => {
      options.sidecar();
      await this.#replaceIfOutdated(node);
      return '';
    };
    this.#sidecars.set(this.#service(node).name, options.sidecar);
    return this.#add(this.#service(node), { ...options, prepare });
  }

  async startInOrder(node: NodeId, start: () => Promise<void>): Promise<void> {
    await Promise.race([this.#order.startNode(this.#service(node), start), this.#failedStart]).catch(
      (error: unknown) => {
        if (error instanceof CrashLoopError) throw error;
        // If a dependency has failed, throw its error instead. It explains more than the error of the waiting node.
        for (const service of this.#others) if (this.#isNeeded(service)) this.container(service).requireNoFailure();
        throw error;
      },
    );
    if (this.#started.add(node).size < this.#context.deployment.nodes.length) return;
    this.#isReady = true;
    // Stop watching for crash loops once all nodes have started. Discovery keeps watching, because its nodes have only
    // been launched at this point, and may not be ready.
    if (!this.#isDiscovery) this.loops[Symbol.dispose]();
  }

  async #onExit(name: string, exit: StartExit): Promise<void> {
    if (!this.loops.record(name, exit)) return;
    const reading = this.#project.services.map(
      async (one) => await this.container(one).readActivity(this.#sidecars.get(one.name)?.()),
    );
    // If the engine does not answer, skip this check. The crash loop is checked again at the next exit.
    const activities = await Promise.all(reading).catch(() => null);
    if (activities === null) return;
    this.loops.judge(name, activities);
    this.loops.requireNoneOverdue();
  }

  async isStarting(): Promise<boolean> {
    const { services } = this.#project;
    const pending = services.map(async (one) => await this.container(one).isPending(isJob(one, services)));
    return (await Promise.all(pending)).includes(true);
  }

  explainFailedStart(cause: Error): Error {
    const error = this.loops.explain(cause);
    if (error instanceof CrashLoopError) return error;
    const stuck = this.#others.flatMap((service) => {
      const text = this.container(service).describeStuck(isJob(service, this.#project.services));
      return text === null ? [] : [{ name: service.name, text }];
    });
    addStuckServices(error, stuck);
    return error;
  }

  async awaitRestarts(node: NodeId): Promise<void> {
    const hasExited = this.#exits.some((one) => one.node === node && !one.exit.circumstances.includes('first-start'));
    if (hasExited) await this.container(this.#service(node)).awaitRestarts();
  }

  observations(): readonly Observation[] {
    return !this.#isReady
      ? []
      : this.#failuresOf(this.#others.filter((service) => this.#isNeeded(service))).map(environmentError);
  }

  finalObservations(): readonly Observation[] {
    return [
      ...this.#others
        .filter((service) => this.#isNeeded(service) && !isJob(service, this.#project.services))
        .map(({ name }) => ({ kind: 'spared-dependency', service: name }) as const),
      ...this.#order.unfinished,
      ...this.#failuresOf(this.#others.filter((service) => !this.#isNeeded(service))).map(
        (exit) => ({ kind: 'failed-service', exit }) as const,
      ),
      ...this.#exits,
    ];
  }

  /** A config or secret may be in a volume, and is as new as the run, but the node has not written it. */
  isData(node: NodeId, path: string): boolean {
    return !this.#service(node).mounts.some(({ kind, target }) => kind === 'text' && target === path);
  }

  dataFolders(node: NodeId): Promise<readonly DataFolder[]> {
    return listVolumes(node, this.#engineContainer(this.#service(node)));
  }

  stop(): void {
    this.#stopped.abort();
    this.loops[Symbol.dispose]();
    for (const service of this.#others) this.container(service).kill();
  }

  #isNeeded({ name }: ComposeService): boolean {
    return this.#project.services.some(
      ({ node, dependencies }) => node !== null && dependencies.some(({ service }) => service === name),
    );
  }

  #failuresOf(services: readonly ComposeService[]): readonly string[] {
    return this.#stopped.signal.aborted ? [] : services.flatMap((service) => this.container(service).failure ?? []);
  }

  #add(service: ComposeService, options: Omit<ContainerOptions, 'container'>): ServiceContainer {
    const { name, node } = service;
    const title = node === null || this.#isDiscovery ? name : `${node} (${serviceLabel(name)})`;
    // Read only the output since the previous exit, so that an earlier crash report is not taken for this exit's.
    const log = new LogFollower(options.folder);
    const record = ({ code, how }: StartExit): void => {
      const output = (ignoreErrors(() => log.readLines()) ?? []).join('\n').slice(-maxCrashLength);
      const exit = { ...readExit(code, output), circumstances: policyCircumstances(node !== null, this.#isReady) };
      const at = realClock(this.#context.epoch).monotonic();
      const text = withOutput(`${title} ${how}`, output);
      this.#exits.push({ kind: 'exit', node: node ?? name, at, text, exit });
    };
    const container = new ServiceContainer(
      title,
      { ...options, container: () => this.#engineContainer(service) },
      new Restarts(service.restart, startTimeoutOf(this.#system)),
      (exit) => {
        if (exit.isFinal !== true) record(exit);
        void this.#onExit(name, exit).catch(this.#failStart);
      },
    );
    this.#containers.set(name, container);
    return container;
  }

  #engineContainer(service: ComposeService): Docker.Container {
    return this.#context.parts.engine.docker.getContainer(containerName(this.#context, service));
  }

  container({ name }: Pick<ComposeService, 'name'>): ServiceContainer {
    return this.#containers.get(name) as ServiceContainer;
  }

  #service(node: NodeId): ComposeService {
    return this.#project.services.find((service) => service.node === node) as ComposeService;
  }
}
