import { chosenStream } from '../../core/choices.ts';
import {
  HarnessError,
  Interruption,
  StartupError,
  UnsupportedError,
  UsageError,
  messageOf,
} from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { RoleChange } from '../../core/inspection.ts';
import { merge } from '../../core/merge.ts';
import { describeObservation } from '../../core/observation-text.ts';
import { type Observation, type ObservationOf, ofKind } from '../../core/observations.ts';
import { type Random, seeded } from '../../core/random.ts';
import { type Duration, type Instant, milliseconds } from '../../core/time.ts';
import { type Encoded, type Encoder, encodeAsCopy, encodeAsText } from '../../protocol/encoding.ts';
import { ProtocolRules } from '../../protocol/protocol-rules.ts';
import type { Crash } from '../../protocol/host.ts';
import { isClient } from '../../protocol/maelstrom/envelope.ts';
import { asProtocol } from '../../protocol/system.ts';
import { type ClientId, type MessageCounters, decodeFrame, messageType } from '../../protocol/wire.ts';
import { crashDetails } from '../crash-format.ts';
import { ProgramError } from '../program-error.ts';
import { wakeTimer } from './program/program-node.ts';
import { SimulatedClients } from './runtime/clients.ts';
import { Interruptions } from './runtime/interruptions.ts';
import type { Transit } from './runtime/message-observer.ts';
import { type TransportHooks, defaultProfile, reliableProfile, SimulatedNetwork } from './runtime/network.ts';
import { SimulatedNode } from './runtime/node.ts';
import { RealTime } from './runtime/real-time.ts';
import { type StepObserver, Timeline } from './runtime/timeline.ts';
import type {
  Cluster,
  Deployment,
  Diagnostics,
  Executable,
  Finding,
  NetworkProfile,
  Simulation,
  StoreCluster,
  StoreFacts,
  VirtualTime,
  World,
} from '../environment.ts';
import { Membership } from '../membership.ts';
import type { ServersOptions } from './server/server-parts.ts';
import { TriggerDetector } from './triggers.ts';
import { StaleMessages } from './stale-messages.ts';
import { Echoes, ScriptedEchoes } from './echoes.ts';
import { SimulatedFaults } from './faults/faults.ts';
import { InputCount } from './input-count.ts';
import { InputWaiter } from './input-waiter.ts';
import { MessageLog } from './message-log.ts';
import { NodeLogs } from './node-logs.ts';
import { type StepWatcher, withWatchers } from './node-step.ts';
import { type ProgramLauncher, Programs, type ProgramsOptions } from './program/programs.ts';
import { RoleLog } from './role-log.ts';
import { RunawayDetector } from './runaway.ts';
import { provideImages } from './server/container/store-images.ts';
import { type PreparedFolders, provideFolders } from './server/prepared-folders.ts';
import { Servers } from './server/servers.ts';
import { StormDetector } from './storm.ts';
import { SetupError } from '../stores/store-start.ts';

/** Settings of the event loop. On virtual time, they do not affect the simulated events. */
export type LoopOptions = { readonly launcher: ProgramLauncher } & (VirtualLoop | { readonly kind: 'real' });

interface VirtualLoop {
  readonly kind: 'virtual';
  readonly yieldEvery: number;
  readonly stormLimit: number;
  readonly stepLimitMs: number;
  readonly isHashed: boolean;
  readonly observe?: StepObserver | undefined;
  readonly abandon?: AbortSignal | undefined;
  readonly cutOff?: AbortSignal | undefined;
}

type StoreFiles = Pick<ServersOptions, 'images' | 'prepared'>;

/** A cluster on the simulated network. Its event loop runs on virtual time or, for node programs, also on real time. */
export class SimulatedCluster implements Cluster, Diagnostics, Simulation {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: SimulatedFaults;
  readonly store: StoreCluster | undefined;
  readonly diagnostics: Diagnostics = this;
  readonly simulation: Simulation = this;
  readonly virtualTime: VirtualTime | undefined;
  hasFailedStart = false;
  readonly #loop: RealTime | (VirtualLoop & { readonly storm: StormDetector });
  /**
   * Detects endless steps. Undefined unless the system is a protocol, because the supervisor enforces the limits for
   * programs and servers.
   */
  readonly #runaways: RunawayDetector | undefined;
  /** Whether a finding has ended the run. */
  #isAborted = false;
  readonly #timeline: Timeline;
  readonly #encode: Encoder;
  readonly #network: SimulatedNetwork;
  readonly #clients: SimulatedClients;
  readonly #inputs = new InputCount();
  readonly #roles: RoleLog;
  readonly #sent: MessageCounters = { serverMessages: 0, clientMessages: 0 };
  readonly #findings: Finding[] = [];
  readonly #observations: Observation[] = [];
  /** The first failure of the simulation itself. */
  #failure: Observation | undefined;
  /** Undefined unless the deployment sets `checksRules`. */
  readonly #rules: ProtocolRules | undefined;
  readonly #triggers: TriggerDetector;
  readonly #interruptions: Interruptions | undefined;
  readonly #nodes: ReadonlyMap<NodeId, SimulatedNode>;
  /** Undefined unless the system is a node program. */
  readonly #programs: Programs | undefined;
  /** Undefined unless the system is a store. */
  readonly #servers: Servers | undefined;
  #storeFacts: StoreFacts | null = null;
  /** Null if the deployment has no directory. */
  readonly #logs: NodeLogs | null;
  readonly #messages: MessageLog | undefined;

  /** Starts the nodes. Rejects with a UsageError if a node program or a store does not complete its setup. */
  static async deploy(deployment: Deployment, options: LoopOptions, signal: AbortSignal): Promise<SimulatedCluster> {
    const { system } = deployment;
    const images = system.kind === 'store' ? await provideImages(system, deployment, signal) : new Map();
    const prepared =
      deployment.prepared && (await provideFolders(deployment, (first) => this.#prepare(first, options, signal)));
    const cluster = new SimulatedCluster(deployment, options, { images, prepared });
    try {
      if (cluster.#programs !== undefined) await cluster.#awaitSetup(cluster.#programs, deployment, signal);
      if (cluster.#servers !== undefined) await cluster.#startServers(cluster.#servers, signal);
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw explainRefusedStart(
        error,
        ofKind(cluster.#observations, 'refused-call'),
        images.size > 0 ? 'docker' : 'local',
      );
    }
  }

  /**
   * Builds the data folders from which later runs start, so that they can skip the store's installation. It starts the
   * store, and then stops it gracefully, so that those runs need not start with a crash recovery.
   */
  static async #prepare(first: Deployment, options: LoopOptions, signal: AbortSignal): Promise<PreparedFolders> {
    const unobserved = { ...options, observe: undefined, cutOff: undefined };
    await using cluster = await this.deploy(first, unobserved, signal);
    const [servers, running] = [cluster.#servers as Servers, new Set(first.nodes)];
    // Close the clients first, because a server may not shut down until its clients have disconnected.
    servers.control.close();
    for (const node of first.nodes) servers.faults.terminate(node, () => running.delete(node));
    await cluster.#runUntil(() => running.size === 0 || signal.aborted);
    cluster.#requireRunning(signal);
    const [finding] = cluster.#findings;
    if (finding !== undefined) throw new StartupError(finding.text);
    return servers.saveFolders();
  }

  private constructor(deployment: Deployment, options: LoopOptions, files: StoreFiles) {
    const timeline =
      options.kind === 'virtual' ? new Timeline(options.observe, options.isHashed) : new Timeline(null, false);
    this.#timeline = timeline;
    this.#rules = deployment.checksRules === true ? new ProtocolRules(deployment.system.vocabulary?.term) : undefined;
    this.#encode = options.kind === 'virtual' && !options.isHashed ? encodeAsCopy : encodeAsText;
    this.#loop =
      options.kind === 'real'
        ? new RealTime(timeline)
        : merge(options, { storm: new StormDetector(options.stormLimit) });
    const trace: VirtualTime['trace'] = () => ({ events: timeline.events, hash: timeline.hash() });
    this.virtualTime = options.kind === 'virtual' ? { sequencer: timeline, trace } : undefined;
    this.#runaways = createRunawayDetector(deployment, options, timeline);
    const random = seeded(deployment.seed);
    const { system, nodes, directory, choices, homeOf, onMessage } = deployment;
    choices?.useClock(() => timeline.now());
    deployment.debugger?.start(timeline);
    this.#roles = new RoleLog(timeline, choices);
    this.#logs = directory === null ? null : new NodeLogs(directory, () => timeline.now());
    this.nodes = nodes;
    const profile = resolveProfile(deployment);
    this.#messages = onMessage && new MessageLog(() => timeline.now(), onMessage, deployment.maxObservedMessages);
    const hooks = { choices, messages: this.#messages };
    const receive: NetworkParts['receive'] = (to, frame, transit) => this.#receive(to, frame, transit);
    this.#interruptions = createInterruptions(deployment, { timeline, random, profile });
    const ofNodes = merge(hooks, { interruptions: this.#interruptions });
    const { network, networkWatchers } = createNetwork({ timeline, random, profile, hooks: ofNodes, receive });
    const reach = (id: NodeId, client: ClientId): SimulatedNode | undefined =>
      homeOf !== undefined && network.isCut(homeOf(client), id) ? undefined : this.#nodes.get(id);
    const clients = new SimulatedClients(timeline, random.fork('clients'), reach, profile, hooks, this.#encode);
    [this.#network, this.#clients] = [network, clients];
    this.#programs = this.#createPrograms(deployment, options, { random, profile });
    const [inputWaiter, triggers] = [new InputWaiter(), new TriggerDetector(random.fork('cues'))];
    this.#triggers = triggers;
    const watchers = [this.#inputs, inputWaiter, triggers, ...networkWatchers, ...(choices ? [this.#roles] : [])];
    const world = createWorld(timeline, clients);
    const servers = this.#createServers(deployment, { ...files, random, watchers, clock: world });
    [this.#servers, this.store] = [servers, servers && this.#asStore(servers)];
    this.#nodes = new Map(nodes.map((self) => [self, this.#createNode(self, deployment, random, watchers)]));
    this.world = servers?.world ?? world;
    // Exempt membership requests from client delays. A late request could revert a newer change, and the system would
    // not be to blame.
    const operators: World = { ...this.world, connect: (client, receiver) => clients.connect(client, receiver, true) };
    this.faults = new SimulatedFaults(
      {
        timeline,
        network,
        clients,
        nodes: this.#nodes,
        servers,
        disks: servers?.faults ?? (deployment.hasDiskFaults === true ? this.#programs : undefined),
        startFaults: deployment.startFaults,
        inputWaiter,
        triggers,
        quickChecks: deployment.quickChecks === true,
      },
      (faults) => new Membership({ system, nodes, world: operators, faults }),
    );
    if (servers === undefined) this.#watch(() => this.#nodes.forEach((node) => node.start()));
  }

  async run(start: (finish: () => void) => void): Promise<void> {
    const state = { finished: false };
    start(() => {
      state.finished = true;
    });
    await this.#runUntil(() => state.finished && this.#servers?.isLooping !== true);
  }

  findings(): readonly Finding[] {
    return this.#findings;
  }

  observations(): readonly Observation[] {
    return this.#observations;
  }

  finalObservations(): readonly Observation[] {
    // Drop the warning about a dead thread if its node has a finding. If the whole node has died, that finding already
    // quotes the thread's error.
    const warnings = ((this.#programs ?? this.#servers)?.nodeWarnings() ?? this.#rules?.warnings ?? []).filter(
      ({ kind, nodes }) => kind !== 'dead-thread' || !this.#findings.some(({ node }) => nodes.includes(node)),
    );
    return [
      ...warnings.map((warning) => ({ kind: 'node-warning', warning }) as const),
      ...(this.#hasFailed ? [] : (this.#programs?.finalObservations() ?? [])),
      ...(this.#servers?.finalObservations() ?? []),
      ...(this.#servers?.stalls.observations ?? []),
      ...this.faults.finalObservations(),
      ...(this.#loop instanceof RealTime ? this.#loop.finalObservations() : []),
    ];
  }

  async takeStacks(node: NodeId): Promise<string> {
    return (await (this.#programs ?? this.#servers)?.takeStacks(node)) ?? '';
  }

  restoresSavedState(): boolean {
    return this.#programs?.restoresSavedState() ?? false;
  }

  executables(): readonly Executable[] | undefined {
    return this.#servers?.launcher.executables();
  }

  stabilizeNetwork(): void {
    this.#network.stabilize();
  }

  inputs(): { readonly [pair: string]: number } {
    return this.#inputs.counts();
  }

  roleChanges(): readonly RoleChange[] {
    return this.#roles.changes;
  }

  counters(): { readonly [name: string]: number } | undefined {
    return this.#programs && { ...this.#programs.counters };
  }

  messages(): MessageCounters | undefined {
    return (this.#programs ?? this.#servers) === undefined ? { ...this.#sent } : undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#messages?.close();
    for (const node of this.#nodes.values()) node.close();
    this.#logs?.flush();
    this.#servers?.close();
    await this.#programs?.close();
  }

  get #hasFailed(): boolean {
    return this.#findings.length > 0 || this.#failure !== undefined;
  }

  #asStore(servers: Servers): StoreCluster {
    return {
      facts: async () => this.#storeFacts,
      declareLeaderless: (group) => void servers.control.leaderless.add(group),
      recoveringNodes: () => [...servers.pendingRestarts(), ...servers.recoveries.unstartedNodes()],
    };
  }

  #fail(failure: Observation): void {
    this.#failure ??= failure;
    this.#observations.push(failure);
  }

  async #runUntil(isDone: () => boolean): Promise<void> {
    const loop = this.#loop;
    if (loop instanceof RealTime) return await loop.runUntil(isDone);
    // With programs and stores, the loop yields after every event, for two reasons. A step of a spinning program can
    // take seconds, and signals are handled only between steps. Also, the control requests of a store are promises,
    // which must settle before the next event.
    const yieldEvery = (this.#programs ?? this.#servers) === undefined ? loop.yieldEvery : 1;
    const runEvents = (): void => {
      for (let events = 0; events < yieldEvery && !isDone(); events++) {
        if (!this.#timeline.advance())
          throw new HarnessError('The simulation ran out of events before the run was finished.');
        this.#abort(loop.storm.check(this.#timeline.now(), this.#timeline.events));
        if (this.#isAborted || this.#runaways?.shouldReturn === true) return;
      }
    };
    let pollAtMs = 0;
    while (!this.#isAborted && !isDone() && loop.cutOff?.aborted !== true) {
      this.#watch(runEvents);
      (this.#programs ?? this.#servers)?.scratch.requireSpace();
      // `process.nextTick` also lets all promises settle, and costs far less than a turn of the event loop.
      const polls = yieldEvery > 1 || performance.now() >= pollAtMs;
      await new Promise((resume) => (polls ? setImmediate(resume) : process.nextTick(resume)));
      if (polls) pollAtMs = performance.now() + pollIntervalMs;
      if (loop.abandon?.aborted === true) throw new Interruption('The run was interrupted.');
    }
  }

  #createPrograms(
    deployment: Deployment,
    { launcher }: LoopOptions,
    { random, profile }: Pick<NetworkParts, 'random' | 'profile'>,
  ): Programs | undefined {
    const { system, directory, choices, onProgramLine, onDiskCall, hasDiskFaults } = deployment;
    if (system.kind !== 'program') return undefined;
    const [timeline, loop] = [this.#timeline, this.#loop];
    const fire = (node: NodeId): void => this.#nodes.get(node)?.fire(wakeTimer);
    const diskOptions: ProgramsOptions['diskOptions'] = (node) => ({
      timeline,
      random: chosenStream(choices, `${node} files`, random.fork(`files ${node}`)),
      onCall: onDiskCall && ((call) => onDiskCall(node, timeline.now(), call)),
    });
    return new Programs({
      directory,
      system,
      launcher,
      debugger: deployment.debugger,
      now: () => timeline.now(),
      maxInitDelay: profile.maxInitDelay,
      random: chosenStream(choices, 'services', random.fork('services')),
      wake: (node) => (loop instanceof RealTime ? loop.post(() => fire(node)) : fire(node)),
      send: (from, to, frame) => this.#send(from, to, frame),
      onRefusal: (node, call) => this.#refused(node, call),
      onLine: onProgramLine && ((line) => onProgramLine({ ...line, at: timeline.now() })),
      diskOptions: hasDiskFaults === true || onDiskCall !== undefined ? diskOptions : undefined,
    });
  }

  #watch(task: () => void): void {
    if (this.#runaways === undefined) task();
    else this.#abort(this.#runaways.run(task));
  }

  #abort(finding: Finding | null): void {
    if (finding === null || this.#isAborted) return;
    this.#findings.push(finding);
    this.#isAborted = true;
  }

  async #awaitSetup(programs: Programs, { networkProfile }: Deployment, signal: AbortSignal): Promise<void> {
    await this.#runUntil(() => programs.readyCount === this.nodes.length || this.#hasFailed || signal.aborted);
    this.#requireRunning(signal);
    const [finding] = this.#findings;
    if (finding === undefined) return;
    if (this.faults.affectedAtStart.length > 0) {
      this.#isAborted = this.hasFailedStart = true;
      return;
    }
    const delayMs = (networkProfile?.maxInitDelay ?? 0) / 1e6;
    if (delayMs === 0) throw new StartupError(finding.text);
    // A late init is an injected disturbance, so the failure is a finding and not a problem with the setup.
    const lateness = `The init message was up to ${delayMs} ms late; start timers only after init.`;
    this.#findings[0] = { ...finding, text: finding.text.replace(/\.?$/m, `. ${lateness}`) };
  }

  async #startServers(servers: Servers, signal: AbortSignal): Promise<void> {
    const state = { isSettled: false };
    const started = servers.start(signal);
    const settle = (): void => void (state.isSettled = true);
    started.then(settle, settle);
    await new Promise((resume) => setImmediate(resume));
    await this.#runUntil(() => state.isSettled || this.#failure !== undefined || signal.aborted);
    this.#requireRunning(signal);
    this.#storeFacts = await started.catch((error: unknown) => this.#judgeFailedStart(error));
  }

  #requireRunning(signal: AbortSignal): void {
    if (signal.aborted) throw new Interruption('Interrupted while the nodes were starting.');
    if (this.#failure !== undefined) throw new UnsupportedError(describeObservation(this.#failure));
  }

  /** Rethrows the error, unless a fault has disturbed the start. That failure is the result of the run. */
  #judgeFailedStart(error: unknown): null {
    const { affectedAtStart } = this.faults;
    const node = this.#servers?.recoveries.unstartedNodes().find(({ exits }) => exits > 0)?.node ?? affectedAtStart[0];
    if (node === undefined || !(error instanceof StartupError)) throw error;
    // The setup is the definition's code, which need not survive a fault.
    if (error.cause instanceof SetupError) this.#fail({ kind: 'environment-error', message: error.message });
    else this.#findings.push({ kind: 'no-restart', node, at: this.#timeline.now(), text: error.message });
    this.#isAborted = this.hasFailedStart = true;
    return null;
  }

  #createServers(
    deployment: Deployment,
    parts: StoreFiles & Pick<ServersOptions, 'random' | 'watchers' | 'clock'>,
  ): Servers | undefined {
    const [{ system }, logs] = [deployment, this.#logs];
    if (system.kind !== 'store') return undefined;
    return new Servers({
      ...parts,
      system,
      deployment,
      timeline: this.#timeline,
      network: this.#network,
      messages: this.#messages,
      node: (id) => this.#nodes.get(id) as SimulatedNode,
      logService: logs === null ? undefined : (name, line) => logs.add(`service-${name}` as NodeId, line),
      logClient: logs === null ? undefined : (line) => logs.addClientLine(line),
      onRefusal: (node, call) => this.#refused(node, call),
      onFailure: (failure) => this.#fail(failure),
      isStartDisturbed: () => this.faults.affectedAtStart.length > 0,
    });
  }

  #createNode(self: NodeId, deployment: Deployment, random: Random, watchers: readonly StepWatcher[]): SimulatedNode {
    const [logs, program] = [this.#logs, this.#programs ?? this.#servers];
    const rules = deployment.options.byzantine?.includes(self) === true ? undefined : this.#rules;
    return new SimulatedNode({
      self,
      nodes: deployment.nodes,
      protocol:
        this.#servers?.protocol ?? withWatchers(program?.protocol ?? asProtocol(deployment.system).protocol, watchers),
      options: deployment.options,
      sync: deployment.bug?.sync ?? 'always',
      timeline: this.#timeline,
      // A run from prepared data folders uses a different random stream. Otherwise a server would generate the same
      // random ids as in the run that prepared the folders.
      random: random.fork(`${deployment.prepared ? 'prepared node' : 'node'} ${self}`),
      wallOffset: deployment.clockOffsets?.get(self),
      choices: deployment.choices,
      encode: this.#encode,
      network: {
        send: (to, frame) => this.#send(self, to, frame),
        answer: (client, frame) => this.#clients.answer(self, client, frame),
      },
      log: logs === null ? undefined : (text) => logs.add(self, text),
      messages: this.#sent,
      onCrash: (node, crash) => this.#crashed(node, crash),
      onStart: () => this.#interruptions?.restarted(self),
      onDown: () => this.#interruptions?.crashed(self),
      onSuspicion: (suspect, life) => {
        this.#interruptions?.suspected(self, suspect);
        if (deployment.watchesSuspicions === true) this.#checkSuspicion(self, suspect, life);
      },
      onEvent:
        rules &&
        ((event, scope) => {
          const reported = { at: this.#timeline.now(), node: self, group: scope ?? undefined, event };
          return () => rules.add(reported);
        }),
      program,
    });
  }

  #checkSuspicion(node: NodeId, suspect: NodeId, life: number): void {
    const { incarnation, running } = this.#nodes.get(suspect) as SimulatedNode;
    const wasAlive = life === incarnation && running;
    if (wasAlive || life > incarnation)
      this.#observations.push({ kind: 'false-suspicion', node, suspect, life, at: this.#timeline.now(), wasAlive });
  }

  /**
   * Sends a frame to a node or a client. The recipient may be a client because node programs and Maelstrom's services
   * address clients in the same way as nodes.
   */
  #send(from: NodeId, to: NodeId, frame: Encoded): void {
    if (this.#programs !== undefined && isClient(to)) this.#clients.answer(from, to as string as ClientId, frame, true);
    else this.#network.send(from, to, frame);
    if (this.#interruptions !== undefined) this.#triggers.onSend(from, messageType(frame));
  }

  #receive(to: NodeId, frame: Encoded, transit: Transit | undefined): void {
    const node = this.#nodes.get(to);
    if (node !== undefined || this.#programs === undefined) return node?.receivePeer(frame, transit);
    transit?.handled();
    this.#programs.serve(to, frame.toString());
  }

  #refused(node: string, call: string): void {
    if (ofKind(this.#observations, 'refused-call').every((one) => one.call !== call))
      this.#observations.push({ kind: 'refused-call', node, call, at: this.#timeline.now() });
  }

  /** Ends the run if a stalled thread has made a node exit, and the store need not survive its restart. */
  #checkRestart(node: NodeId): void {
    const exit = this.#servers?.stalls.warnings.get(node);
    if (exit === undefined || this.#servers?.recoveries.survivesKills !== false || this.#failure !== undefined) return;
    const message = `${exit.text} The run ends here, because the store's definition does not guarantee a recovery from a crash.`;
    this.#fail({ kind: 'environment-error', message });
  }

  #crashed(node: NodeId, { finding, error }: Crash): void {
    this.#clients.reset(node);
    const at = this.#timeline.now();
    if (error instanceof ProgramError) {
      const { kind, message, exit } = error;
      if (exit !== undefined && this.faults.excuseExit(node, exit, message)) return this.#checkRestart(node);
      if (kind !== 'unsupported' && kind !== 'spin') this.#findings.push({ kind, node, at, text: message });
      else if (this.#failure === undefined)
        this.#fail(kind === 'spin' ? { kind, node, message } : { kind: 'environment-error', message });
    } else if ((this.#programs ?? this.#servers) !== undefined)
      this.#fail({ kind: 'environment-error', message: `harness could not run ${node}: ${messageOf(error)}` });
    else if (finding) this.#findings.push({ kind: 'crash', node, at, text: crashDetails(error) });
  }
}

/** Turns a failed start into an UnsupportedError if the simulation had refused a system call. */
function explainRefusedStart(
  error: unknown,
  refusals: readonly ObservationOf<'refused-call'>[],
  alternative: string,
): unknown {
  if (refusals.length === 0 || !(error instanceof UsageError) || error instanceof UnsupportedError) return error;
  const calls = refusals.map(({ node, call }) => `${call} on ${node}`).join(' and ');
  return new UnsupportedError(
    `The start failed after the simulation had refused ${calls}, which Linux supports. Test on real time with --env ${alternative}.\n${error.message}`,
    { cause: error },
  );
}

/** How often a simulation of programs or stores lets Node handle signals, timers and I/O. */
const pollIntervalMs = 5;

/**
 * Creates the detector of endless steps. Creates none if the loop yields after every event, as in async tests, because
 * watching each event would be too slow.
 */
const createRunawayDetector = (
  { system, nodes }: Deployment,
  loop: LoopOptions,
  timeline: Timeline,
): RunawayDetector | undefined =>
  system.kind === 'protocol' && loop.kind === 'virtual' && loop.yieldEvery > 1
    ? new RunawayDetector(timeline, nodes, loop.stepLimitMs)
    : undefined;

const createWorld = (timeline: Timeline, clients: SimulatedClients): World => ({
  now: () => timeline.now(),
  after: (delay, fire, isCounted = false) =>
    timeline.after(
      delay,
      () => {
        timeline.trace('control', 'timer', '');
        fire();
      },
      isCounted,
    ),
  connect: (client, receive) => clients.connect(client, receive),
});

interface NetworkParts {
  readonly timeline: Timeline;
  readonly random: Random;
  readonly profile: NetworkProfile;
  readonly hooks: TransportHooks;
  readonly receive: (to: NodeId, frame: Encoded, transit: Transit | undefined) => void;
}

/**
 * Creates the mechanism by which a crash drops or delays a node's messages in flight. Returns undefined when a script
 * is played, because the script already lists those messages among its disturbances.
 */
function createInterruptions(
  { system, choices }: Deployment,
  { timeline, random, profile }: Pick<NetworkParts, 'timeline' | 'random' | 'profile'>,
): Interruptions | undefined {
  const isScript = (choices?.replays ?? null) !== null;
  if (system.kind !== 'protocol' || system.interruptsBroadcasts !== true || isScript) return undefined;
  return new Interruptions(timeline, random.fork('interruptions'), profile.delay[1]);
}

/** Creates the network between the nodes, including the replay of old frames (echoes.ts). */
function createNetwork({ timeline, random, profile, hooks, receive }: NetworkParts): {
  readonly network: SimulatedNetwork;
  readonly networkWatchers: readonly StepWatcher[];
} {
  const { choices, messages } = hooks;
  const echo = (to: NodeId, frame: Encoded, at: Instant): void => {
    choices?.replayed({
      from: decodeFrame(frame).src,
      to,
      type: messageType(frame),
      at,
      ...(timeline.order > 1 ? { index: timeline.order - 1 } : {}),
      delay: timeline.now() - at,
    });
    receive(to, frame, messages?.replayed(to, frame.toString()));
  };
  const replays = choices?.replays ?? null;
  const echoes =
    replays === null
      ? new Echoes(timeline, random.fork('echoes'), profile, echo)
      : new ScriptedEchoes(timeline, replays, echo);
  const { staleShare: probability = 0, maxStale: maxHold, delay } = profile;
  const stale =
    replays === null && probability > 0 && maxHold !== undefined
      ? new StaleMessages(timeline, random.fork('stale'), { probability, maxHold, normal: delay[1] })
      : undefined;
  const network = new SimulatedNetwork(
    timeline,
    random.fork('network'),
    profile,
    (to, frame, transit) => echoes.watch(to, frame, () => receive(to, frame, transit)),
    merge(hooks, { holder: stale }),
  );
  const replaying = echoes instanceof Echoes && profile.echoShare > 0 ? [echoes] : [];
  return { network, networkWatchers: stale === undefined ? replaying : [...replaying, stale] };
}

/** Fills in the defaults of the network profile, and ensures that slow frames are never faster than normal ones. */
function resolveProfile({ system, networkProfile = {} }: Deployment): NetworkProfile {
  const punctual = { lateShare: 0, latest: milliseconds(0), echoShare: 0, echoWithin: milliseconds(0) };
  const defaults =
    system.kind === 'protocol'
      ? merge(defaultProfile, { repairMessages: system.repair?.messages ?? [] })
      : reliableProfile;
  const profile = merge(merge(defaults, punctual), networkProfile);
  return { ...profile, slowest: Math.max(profile.slowest, profile.delay[1]) as Duration };
}
