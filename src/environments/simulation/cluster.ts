import { HarnessError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Random, seeded } from '../../core/random.ts';
import { type Duration, type Instant, milliseconds } from '../../core/time.ts';
import type { Crash } from '../../protocol/host.ts';
import { asProtocol } from '../../protocol/system.ts';
import { decodeFrame, messageType } from '../../protocol/wire.ts';
import { crashDetails } from '../../runtimes/crash-format.ts';
import { SimulatedClients } from '../../runtimes/simulated/clients.ts';
import { type TransportHooks, defaultProfile, SimulatedNetwork } from '../../runtimes/simulated/network.ts';
import { SimulatedNode } from '../../runtimes/simulated/node.ts';
import { type StepObserver, Timeline } from '../../runtimes/simulated/timeline.ts';
import type { Cluster, Deployment, Finding, NetworkProfile, Sequencer, World } from '../environment.ts';
import { Membership } from '../membership.ts';
import { TriggerDetector } from './triggers.ts';
import { Echoes, ScriptedEchoes } from './echoes.ts';
import { SimulatedFaults } from './faults.ts';
import { InputCount } from './input-count.ts';
import { InputWaiter } from './input-waiter.ts';
import { MessageLog } from './message-log.ts';
import { NodeLogs } from './node-logs.ts';
import { type StepWatcher, withWatchers } from './node-step.ts';
import { StormDetector } from './storm.ts';

/** Settings of the event loop. They do not affect the simulated events. */
export interface LoopOptions {
  readonly yieldEvery: number;
  readonly stormLimit: number;
  readonly observe?: StepObserver | undefined;
}

export class SimulatedCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: SimulatedFaults;
  readonly sequencer: Sequencer;
  readonly #yieldEvery: number;
  readonly #storm: StormDetector;
  readonly #timeline: Timeline;
  readonly #inputs = new InputCount();
  readonly #findings: Finding[] = [];
  readonly #nodes: ReadonlyMap<NodeId, SimulatedNode>;
  /** Null if the deployment has no directory. */
  readonly #logs: NodeLogs | null;
  readonly #messages: MessageLog | undefined;

  constructor(deployment: Deployment, { yieldEvery, stormLimit, observe }: LoopOptions) {
    this.#yieldEvery = yieldEvery;
    this.#storm = new StormDetector(stormLimit);
    this.#timeline = new Timeline(observe);
    const random = seeded(deployment.seed);
    const timeline = this.#timeline;
    this.sequencer = timeline;
    const { directory, choices, onMessage } = deployment;
    choices?.useClock(() => timeline.now());
    const logs = directory === null ? null : new NodeLogs(directory, () => timeline.now());
    this.#logs = logs;
    this.nodes = deployment.nodes;
    const find = (id: NodeId): SimulatedNode | undefined => this.#nodes.get(id);
    const profile = resolveProfile(deployment);
    this.#messages = onMessage && new MessageLog(() => timeline.now(), onMessage);
    const hooks = { choices, messages: this.#messages };
    const { network, echoWatchers } = createNetwork({ timeline, random, profile, hooks, find });
    const [inputWaiter, triggers] = [new InputWaiter(), new TriggerDetector(random.fork('cues'))];
    const watchers = [this.#inputs, inputWaiter, triggers, ...echoWatchers];
    const clients = new SimulatedClients(timeline, random.fork('clients'), find, profile, hooks);
    const onCrash = (self: NodeId, crash: Crash): void => {
      clients.reset(self);
      if (crash.finding)
        this.#findings.push({ kind: 'crash', node: self, at: timeline.now(), text: crashDetails(crash.error) });
    };
    this.#nodes = new Map(
      deployment.nodes.map((self) => [
        self,
        new SimulatedNode({
          self,
          nodes: deployment.nodes,
          protocol: withWatchers(asProtocol(deployment.system).protocol, watchers),
          options: deployment.options,
          sync: deployment.bug?.sync ?? 'always',
          timeline,
          random: random.fork(`node ${self}`),
          choices,
          network: {
            send: (to, frame) => network.send(self, to, frame),
            answer: (client, frame) => clients.answer(self, client, frame),
          },
          log: logs === null ? undefined : (text) => logs.add(self, text),
          onCrash,
        }),
      ]),
    );
    this.world = createWorld(timeline, clients);
    const { nodes, world } = this;
    // Membership requests are never delayed. A late one could revert a newer change, through no fault of the system.
    const operators: World = { ...world, connect: (client, receive) => clients.connect(client, receive, true) };
    this.faults = new SimulatedFaults(
      {
        timeline,
        network,
        clients,
        nodes: this.#nodes,
        inputWaiter: inputWaiter,
        triggers: triggers,
        quickChecks: deployment.quickChecks === true,
      },
      (faults) => new Membership({ system: deployment.system, nodes, world: operators, faults }),
    );
    for (const node of this.#nodes.values()) node.start();
  }

  async run(start: (finish: () => void) => void): Promise<void> {
    const state = { finished: false };
    start(() => {
      state.finished = true;
    });
    for (let events = 1; !state.finished; events++) {
      if (!this.#timeline.advance())
        throw new HarnessError('The simulation ran out of events before the run was finished.');
      const storm = this.#storm.check(this.#timeline.now(), this.#timeline.events);
      if (storm !== null) {
        this.#findings.push(storm);
        return;
      }
      if (events % this.#yieldEvery === 0) await new Promise((resume) => setImmediate(resume));
    }
  }

  findings(): readonly Finding[] {
    return this.#findings;
  }

  trace(): { readonly events: number; readonly hash: string } {
    return { events: this.#timeline.events, hash: this.#timeline.hash() };
  }

  inputs(): { readonly [pair: string]: number } {
    return this.#inputs.counts();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#messages?.close();
    for (const node of this.#nodes.values()) node.close();
    this.#logs?.flush();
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

interface NetworkParts {
  readonly timeline: Timeline;
  readonly random: Random;
  readonly profile: NetworkProfile;
  readonly hooks: TransportHooks;
  readonly find: (id: NodeId) => SimulatedNode | undefined;
}

/** Creates the network between the nodes, with its echoes. */
function createNetwork({ timeline, random, profile, hooks, find }: NetworkParts): {
  readonly network: SimulatedNetwork;
  readonly echoWatchers: readonly StepWatcher[];
} {
  const { choices, messages } = hooks;
  const echo = (to: NodeId, frame: string, at: Instant): void => {
    const timing = { at, ...(timeline.order > 1 ? { index: timeline.order - 1 } : {}), delay: timeline.now() - at };
    choices?.replayed({ from: decodeFrame(frame).src, to, type: messageType(frame), ...timing });
    find(to)?.receivePeer(frame, messages?.replayed(to, frame));
  };
  const replays = choices?.replays ?? null;
  const echoes =
    replays === null
      ? new Echoes(timeline, random.fork('echoes'), profile, echo)
      : new ScriptedEchoes(timeline, replays, echo);
  const network = new SimulatedNetwork(
    timeline,
    random.fork('network'),
    profile,
    (to, frame, transit) => echoes.watch(to, frame, () => find(to)?.receivePeer(frame, transit)),
    hooks,
  );
  return { network, echoWatchers: echoes instanceof Echoes && profile.echoShare > 0 ? [echoes] : [] };
}

/** Applies the defaults, and ensures that slow frames are never faster than normal ones. */
function resolveProfile(deployment: Deployment): NetworkProfile {
  const punctual = { lateShare: 0, latest: milliseconds(0), echoShare: 0, echoWithin: milliseconds(0) };
  const profile = { ...defaultProfile, ...punctual, ...deployment.networkProfile };
  return { ...profile, slowest: Math.max(profile.slowest, profile.delay[1]) as Duration };
}
