/** Builds the nodes of a simulated cluster, connects them to the network, clients and faults, and records crashes. */
import { chosenStream } from '../../core/choices.ts';
import { messageOf } from '../../core/errors.ts';
import type { NodeExit } from '../../core/observed/exits.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Observation, ofKind } from '../../core/observed/observations.ts';
import { type Random, seeded } from '../../core/random.ts';
import { type Encoded, type Encoder, encodeAsCopy, encodeAsText } from '../../protocol/encoding.ts';
import { ProtocolRules } from '../../protocol/protocol-rules.ts';
import type { Crash } from '../../protocol/host.ts';
import { isClient } from '../../protocol/maelstrom/envelope.ts';
import { asProtocol } from '../../protocol/system.ts';
import { type ClientId, type MessageCounters, messageType } from '../../protocol/wire.ts';
import { AssertionLog } from '../assertions/assertion-log.ts';
import { crashDetails, crashSummary, toStepExit } from '../step-crash.ts';
import { ProgramError } from '../program-error.ts';
import { type NetworkParts, createInterruptions, createNetwork, resolveProfile } from './create-network.ts';
import { EventLoop, type LoopOptions } from './event-loop.ts';
import { wakeTimer } from './program/program-node.ts';
import { SimulatedClients } from './runtime/clients.ts';
import { Interruptions } from './runtime/interruptions.ts';
import type { Transit } from './runtime/message-observer.ts';
import { SimulatedNetwork } from './runtime/network.ts';
import { SimulatedNode } from './runtime/node.ts';
import { Timeline } from './runtime/timeline.ts';
import type { Deployment, Finding, World } from '../environment.ts';
import { Membership } from '../membership.ts';
import type { ServersOptions } from './server/server-parts.ts';
import { TriggerDetector } from './triggers.ts';
import { SimulatedFaults } from './faults/faults.ts';
import { InputCount } from './input-count.ts';
import { InputWaiter } from './input-waiter.ts';
import { MessageLog } from './message-log.ts';
import { NodeLogs } from './node-logs.ts';
import { type StepWatcher, withWatchers } from './node-step.ts';
import { Programs, type ProgramsOptions } from './program/programs.ts';
import { RoleLog } from './role-log.ts';
import { Servers } from './server/servers.ts';

export type StoreFiles = Pick<ServersOptions, 'images' | 'prepared'>;

export class ClusterNodes {
  readonly loop: EventLoop;
  readonly world: World;
  readonly faults: SimulatedFaults;
  readonly network: SimulatedNetwork;
  /** Undefined unless the system is a node program. */
  readonly programs: Programs | undefined;
  /** Undefined unless the system is a store. */
  readonly servers: Servers | undefined;
  readonly inputs: InputCount = new InputCount();
  readonly roles: RoleLog;
  readonly sent: MessageCounters = { serverMessages: 0, clientMessages: 0 };
  /** Undefined unless the deployment sets `checksRules`. */
  readonly rules: ProtocolRules | undefined;
  /** Null unless the deployment sets `collectsAssertions`. */
  readonly assertions: AssertionLog | null;
  readonly findings: Finding[] = [];
  readonly observations: Observation[] = [];
  /** The first failure of the simulation itself. */
  failure: Observation | undefined;
  hasFailedStart = false;
  readonly #timeline: Timeline;
  readonly #encode: Encoder;
  readonly #clients: SimulatedClients;
  readonly #triggers: TriggerDetector;
  readonly #interruptions: Interruptions | undefined;
  readonly #nodes: ReadonlyMap<NodeId, SimulatedNode>;
  /** Null if the deployment has no directory. */
  readonly #logs: NodeLogs | null;
  readonly #messages: MessageLog | undefined;

  constructor(deployment: Deployment, options: LoopOptions, files: StoreFiles) {
    this.loop = new EventLoop(deployment, options, (finding) => void this.findings.push(finding));
    const timeline = (this.#timeline = this.loop.timeline);
    this.rules = deployment.checksRules === true ? new ProtocolRules(deployment.system.vocabulary?.term) : undefined;
    this.assertions =
      deployment.collectsAssertions === true
        ? new AssertionLog(
            () => timeline.now(),
            (failure) => void this.observations.push(failure),
          )
        : null;
    this.#encode = options.kind === 'virtual' && !options.isHashed ? encodeAsCopy : encodeAsText;
    const random = seeded(deployment.seed);
    const { system, nodes, directory, choices, homeOf, onMessage } = deployment;
    choices?.useClock(() => timeline.now());
    deployment.debugger?.start(timeline);
    this.roles = new RoleLog(timeline, choices);
    this.#logs = directory === null ? null : new NodeLogs(directory, () => timeline.now());
    const profile = resolveProfile(deployment);
    this.#messages = onMessage && new MessageLog(() => timeline.now(), onMessage, deployment.maxObservedMessages);
    const hooks = { choices, messages: this.#messages };
    const receive: NetworkParts['receive'] = (to, frame, transit) => this.#receive(to, frame, transit);
    this.#interruptions = createInterruptions(deployment, { timeline, random, profile });
    const ofNodes = { ...hooks, interruptions: this.#interruptions };
    const { network, networkWatchers } = createNetwork({ timeline, random, profile, hooks: ofNodes, receive });
    const reach = (id: NodeId, client: ClientId): SimulatedNode | undefined =>
      homeOf !== undefined && network.isCut(homeOf(client), id) ? undefined : this.#nodes.get(id);
    const clients = new SimulatedClients(timeline, random.fork('clients'), reach, profile, hooks, this.#encode);
    this.network = network;
    this.#clients = clients;
    this.programs = this.#createPrograms(deployment, options, { random, profile });
    const inputWaiter = new InputWaiter();
    const triggers = new TriggerDetector(random.fork('cues'));
    this.#triggers = triggers;
    const watchers = [this.inputs, inputWaiter, triggers, ...networkWatchers, ...(choices ? [this.roles] : [])];
    const world = createWorld(timeline, clients);
    const servers = this.#createServers(deployment, { ...files, random, watchers, clock: world });
    this.servers = servers;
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
        disks: servers?.faults ?? (deployment.hasDiskFaults === true ? this.programs : undefined),
        startFaults: deployment.startFaults,
        inputWaiter,
        triggers,
        quickChecks: deployment.quickChecks === true,
      },
      (faults) => new Membership({ system, nodes, world: operators, faults }),
    );
    if (servers === undefined) this.loop.watch(() => this.#nodes.forEach((node) => node.start()));
  }

  get hasFailed(): boolean {
    return this.findings.length > 0 || this.failure !== undefined;
  }

  fail(failure: Observation): void {
    this.failure ??= failure;
    this.observations.push(failure);
  }

  runUntil(isDone: () => boolean): Promise<void> {
    return this.loop.runUntil(isDone, (this.programs ?? this.servers)?.scratch);
  }

  async close(): Promise<void> {
    this.#messages?.close();
    for (const node of this.#nodes.values()) node.close();
    this.#logs?.flush();
    this.servers?.close();
    await this.programs?.close();
  }

  #createPrograms(
    deployment: Deployment,
    { launcher }: LoopOptions,
    { random, profile }: Pick<NetworkParts, 'random' | 'profile'>,
  ): Programs | undefined {
    const { system, directory, choices, onProgramLine, onDiskCall, hasDiskFaults, fileSystem } = deployment;
    if (system.kind !== 'program') return undefined;
    const { timeline, realTime } = this.loop;
    const fire = (node: NodeId): void => this.#nodes.get(node)?.fire(wakeTimer);
    const diskOptions: ProgramsOptions['diskOptions'] = (node) => ({
      timeline,
      random: chosenStream(choices, `${node} files`, random.fork(`files ${node}`)),
      onCall: onDiskCall && ((call) => onDiskCall(node, timeline.now(), call)),
      fileSystem,
      siteAliases: deployment.siteAliases,
    });
    return new Programs({
      directory,
      system,
      launcher,
      assertions: this.assertions,
      debugger: deployment.debugger,
      now: () => timeline.now(),
      maxInitDelay: profile.maxInitDelay,
      random: chosenStream(choices, 'services', random.fork('services')),
      wake: (node) => (realTime === undefined ? fire(node) : realTime.post(() => fire(node))),
      send: (from, to, frame) => this.#send(from, to, frame),
      onRefusal: (node, call) => this.#refused(node, call),
      onLine: onProgramLine && ((line) => onProgramLine({ ...line, at: timeline.now() })),
      diskOptions: hasDiskFaults === true || onDiskCall !== undefined ? diskOptions : undefined,
    });
  }

  #createServers(
    deployment: Deployment,
    parts: StoreFiles & Pick<ServersOptions, 'random' | 'watchers' | 'clock'>,
  ): Servers | undefined {
    const { system } = deployment;
    const logs = this.#logs;
    if (system.kind !== 'store') return undefined;
    return new Servers({
      ...parts,
      system,
      deployment,
      timeline: this.#timeline,
      network: this.network,
      messages: this.#messages,
      assertions: this.assertions,
      node: (id) => this.#nodes.get(id) as SimulatedNode,
      logService: logs === null ? undefined : (name, line) => logs.add(`service-${name}` as NodeId, line),
      logClient: logs === null ? undefined : (line) => logs.addClientLine(line),
      onRefusal: (node, call) => this.#refused(node, call),
      onFailure: (failure) => this.fail(failure),
      onExit: (exit) => void this.observations.push(exit),
      isStartDisturbed: () => this.faults.affectedAtStart.length > 0,
      hasFaults: () => this.faults.isAnyInEffect,
    });
  }

  #createNode(self: NodeId, deployment: Deployment, random: Random, watchers: readonly StepWatcher[]): SimulatedNode {
    const logs = this.#logs;
    const program = this.programs ?? this.servers;
    const rules = deployment.options.byzantine?.includes(self) === true ? undefined : this.rules;
    return new SimulatedNode({
      self,
      nodes: deployment.nodes,
      protocol:
        this.servers?.protocol ?? withWatchers(program?.protocol ?? asProtocol(deployment.system).protocol, watchers),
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
      messages: this.sent,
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
      this.observations.push({ kind: 'false-suspicion', node, suspect, life, at: this.#timeline.now(), wasAlive });
  }

  /**
   * Sends a frame to a node or a client. The recipient may be a client because node programs and Maelstrom's services
   * address clients in the same way as nodes.
   */
  #send(from: NodeId, to: NodeId, frame: Encoded): void {
    if (this.programs !== undefined && isClient(to)) this.#clients.answer(from, to as string as ClientId, frame, true);
    else this.network.send(from, to, frame);
    if (this.#interruptions !== undefined) this.#triggers.onSend(from, messageType(frame));
  }

  #receive(to: NodeId, frame: Encoded, transit: Transit | undefined): void {
    const node = this.#nodes.get(to);
    if (node !== undefined || this.programs === undefined) return node?.receivePeer(frame, transit);
    transit?.handled();
    this.programs.serve(to, frame.toString());
  }

  #refused(node: string, call: string): void {
    if (ofKind(this.observations, 'refused-call').every((one) => one.call !== call))
      this.observations.push({ kind: 'refused-call', node, call, at: this.#timeline.now() });
  }

  /** Ends the run if the node exited after a thread stall and the store does not claim to recover from a crash. */
  #checkRestart(node: NodeId): void {
    const exit = this.servers?.stalls.warnings.get(node);
    if (exit === undefined || this.servers?.recoveries.survivesKills !== false || this.failure !== undefined) return;
    const message = `${exit.text} The run ends here, because the store's definition does not guarantee a recovery from a crash.`;
    this.fail({ kind: 'environment-error', message });
  }

  #crashed(node: NodeId, { finding, error }: Crash): void {
    this.#clients.reset(node);
    const at = this.#timeline.now();
    if (error instanceof ProgramError) {
      const { kind, message, exit } = error;
      if (exit !== undefined) return this.#exited(node, exit, message);
      if (kind !== 'unsupported' && kind !== 'spin') this.findings.push({ kind, node, at, text: message });
      else if (this.failure === undefined)
        this.fail(kind === 'spin' ? { kind, node, message } : { kind: 'environment-error', message });
    } else if ((this.programs ?? this.servers) !== undefined)
      this.fail({ kind: 'environment-error', message: `harness could not run ${node}: ${messageOf(error)}` });
    else if (finding)
      this.findings.push({ kind: 'crash', node, at, text: crashDetails(error), exit: toStepExit(crashSummary(error)) });
    else {
      // A protocol's node stops by design when its disk fails.
      const exit: NodeExit = { kind: 'error', status: null, message: messageOf(error), circumstances: ['disk-error'] };
      this.observations.push({ kind: 'exit', node, at, text: `${node} stopped: ${exit.message}`, exit });
    }
  }

  #exited(node: NodeId, exit: NodeExit, text: string): void {
    const { restarts, ...explained } = this.faults.exited(node, exit);
    (restarts ? this.observations : this.findings).push({
      kind: 'exit',
      node,
      at: this.#timeline.now(),
      text,
      ...explained,
    });
    if (restarts) this.#checkRestart(node);
  }
}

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
