/** Runs the nodes of a simulated cluster as node programs, and provides the services that they may use. */
import type { Observation } from '../../../core/observed/observations.ts';
import { invariant, assertSimulation } from '../../../core/errors.ts';
import type { NodeWarning } from '../../../core/observed/node-warnings.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import { type Duration, nanoseconds } from '../../../core/time.ts';
import { formatLine, fromNetwork, isClient } from '../../../protocol/maelstrom/envelope.ts';
import { OpenRequests } from '../../../protocol/maelstrom/open-requests.ts';
import { RaftRules } from '../../../protocol/maelstrom/raft-rules.ts';
import { Services } from '../../../protocol/maelstrom/services.ts';
import type { Protocol, ProtocolTypes } from '../../../protocol/protocol.ts';
import type { ProgramSystem } from '../../../protocol/system.ts';
import { type MessageCounters, type RequestBody, decodeFrame, encodeFrame, withField } from '../../../protocol/wire.ts';
import { ProgramLog } from './program-log.ts';
import { ProgramNode, setupClient } from './program-node.ts';
import { restoresSavedState } from './saved-state.ts';
import type { AssertionLog } from '../../assertions/assertion-log.ts';
import type { ProgramLaunch, ProgramProcess } from '../../program-process.ts';
import type { NodeState } from '../runtime/node.ts';
import type { ClusterDebugger, ProgramLine } from '../../environment.ts';
import type { ProcessDisk } from '../../supervisor/supervised-process.ts';
import { type NodeDisks, ServerDisk, type ServerDiskOptions } from '../disk/server-disk.ts';
import { ScratchFolder } from '../disk/scratch-folder.ts';

/** Starts the processes of programs, either supervised or on real time. */
export interface ProgramLauncher {
  /**
   * Starts a program. `wake` is called to make the node read the program's output. `seeds` and `disk` apply only
   * on virtual time.
   */
  start(
    launch: ProgramLaunch,
    seeds: { readonly random: number; readonly pid: number },
    wake: () => void,
    disk?: ProcessDisk,
  ): ProgramProcess;
  /** Returns the fields of the node's next launch that send its assertions to the log. */
  collectAssertions(node: NodeId, log: AssertionLog): Pick<ProgramLaunch, 'variables' | 'onAssertions'>;
  /** Passes on the assertions that have not been read yet. Needed only on real time. */
  finishAssertions?(): void;
  /** Resolves when all stopped processes have exited. */
  close?(): Promise<void>;
}

export interface ProgramsOptions {
  readonly system: ProgramSystem;
  readonly launcher: ProgramLauncher;
  readonly assertions?: AssertionLog | null | undefined;
  readonly debugger?: ClusterDebugger | undefined;
  readonly maxInitDelay: Duration | undefined;
  /** The folder to which the nodes' files are copied at the end of the run. Null if nothing is saved. */
  readonly directory: string | null;
  /** The random stream of the services. */
  readonly random: Random;
  readonly now: () => number;
  readonly wake: (node: NodeId) => void;
  /** Sends a frame from a service to a node or a client. */
  readonly send: (from: NodeId, to: NodeId, frame: string) => void;
  readonly onRefusal: (node: NodeId, call: string) => void;
  readonly onLine: ((line: Omit<ProgramLine, 'at'>) => void) | undefined;
  /** Set if the nodes have simulated disks. Otherwise their disk calls take no time, and cannot fail. */
  readonly diskOptions:
    | ((node: NodeId) => Pick<ServerDiskOptions, 'timeline' | 'random' | 'onCall' | 'fileSystem'>)
    | undefined;
}

export class Programs implements NodeDisks {
  readonly protocol: Protocol<ProtocolTypes>;
  readonly counters: MessageCounters = { serverMessages: 0, clientMessages: 0 };
  readonly #options: ProgramsOptions;
  readonly #services: Services;
  readonly #rules: RaftRules;
  readonly #requests: OpenRequests;
  /** The parent of the nodes' working directories. */
  readonly scratch: ScratchFolder = new ScratchFolder();
  /** The latest incarnation of each node. */
  readonly #machines = new Map<NodeId, ProgramNode>();
  readonly #processes = new Map<NodeId, ProgramProcess>();
  readonly #logs = new Map<NodeId, ProgramLog>();
  readonly #disks = new Map<NodeId, ProcessDisk & { readonly model: ServerDisk }>();
  readonly #ready = new Set<NodeId>();

  constructor(options: ProgramsOptions) {
    const { system, launcher, assertions, random, wake, onLine } = options;
    this.#options = options;
    this.#services = new Services(random);
    this.#rules = new RaftRules(options.now);
    this.#requests = new OpenRequests(system.api);
    this.protocol = {
      name: system.name,
      start: (now, context, _records, effects) => {
        const { self, nodes, life } = context;
        assertSimulation(
          !this.#processes.has(self),
          () => `incarnation ${life} of ${self} starts while the previous one is running`,
        );
        const directory = this.scratch.subfolder(self);
        const seeds = { random: context.random.below(2 ** 32), pid: 100 * (life % 100) + nodes.indexOf(self) };
        const onRefusal = (call: string): void => options.onRefusal(self, call);
        const args = [...system.command.args, ...(system.optionArgs?.(context.options) ?? [])];
        const disk = options.diskOptions && this.#findDisk(self);
        disk?.inbox.splice(0);
        const collecting = assertions ? launcher.collectAssertions(self, assertions) : { onAssertions: assertions };
        const process = launcher.start(
          { ...system.command, ...collecting, args, directory, onRefusal, debugger: options.debugger?.forNode(self) },
          seeds,
          () => wake(self),
          disk,
        );
        this.#processes.set(self, process);
        const stderr = new ProgramLog(this.#logs.get(self), options.now);
        this.#logs.set(self, stderr);
        const machine = new ProgramNode(now, context, effects, {
          process,
          stderr,
          requests: this.#requests,
          rules: this.#rules,
          counters: this.counters,
          onLine: onLine && ((stream, text) => onLine({ node: self, stream, text })),
          maxInitDelay: options.maxInitDelay,
          hasTopology: system.api.hasTopology === true,
          isAwaited: !this.#ready.has(self),
          onReady: () => void this.#ready.add(self),
        });
        this.#machines.set(self, machine);
        return machine;
      },
    };
  }

  /** The number of nodes that have answered their setup requests. */
  get readyCount(): number {
    return this.#ready.size;
  }

  /** If no node has answered any request, reports the first node that has ignored all of its requests. */
  finalObservations(): readonly Observation[] {
    const ignoring = [...this.#machines.values()].flatMap((machine) => machine.findIgnoredRequests() ?? []);
    return this.#requests.hasAnswer ? [] : ignoring.slice(0, 1);
  }

  finishAssertions(): void {
    this.#options.launcher.finishAssertions?.();
  }

  /** Restarts a copy of the first node, outside the cluster. */
  restoresSavedState(): boolean {
    const { system, launcher } = this.#options;
    const nodes = [...this.#machines.keys()];
    const [dest = ''] = nodes;
    const body = { type: 'init', msg_id: 1, node_id: dest, node_ids: nodes };
    return restoresSavedState({
      files: this.scratch.subfolder(dest),
      scratch: this.scratch.subfolder('restart'),
      start: (directory) => launcher.start({ ...system.command, directory }, { random: 1, pid: 0 }, () => {}),
      init: formatLine(0, { src: setupClient, dest, body }),
    });
  }

  nodeWarnings(): readonly NodeWarning[] {
    return [...this.#rules.warnings, ...[...this.#logs].flatMap(([node, log]) => log.findDeadThread(node) ?? [])];
  }

  takeStacks(node: NodeId): Promise<string> | undefined {
    return this.#processes.get(node)?.takeStacks?.();
  }

  disk(node: NodeId): ServerDisk {
    return this.#findDisk(node).model;
  }

  #findDisk(node: NodeId): ProcessDisk & { readonly model: ServerDisk } {
    const known = this.#disks.get(node);
    if (known !== undefined) return known;
    const options = this.#options.diskOptions?.(node);
    invariant(options !== undefined, () => `${node} has no simulated disk`);
    const inbox: ProcessDisk['inbox'] = [];
    const send: ServerDiskOptions['send'] = (event) => {
      inbox.push(event);
      options.timeline.after(nanoseconds(0), () => this.#options.wake(node));
    };
    const model = new ServerDisk({
      ...options,
      node,
      folder: this.scratch.subfolder(node),
      send,
      onActivity: () => {},
    });
    this.#disks.set(node, { model, inbox });
    return { model, inbox };
  }

  /** Pauses, resumes or stops the node's processes to match its state. */
  follow(node: NodeId, state: NodeState): void {
    const process = this.#processes.get(node);
    if (state !== 'down') return process?.setPaused?.(state === 'paused');
    process?.stop();
    this.#processes.delete(node);
  }

  /** Handles a frame that has arrived at a service. */
  serve(service: NodeId, frame: string): void {
    const received = decodeFrame(frame);
    const { src, body } = fromNetwork(received.src, service, received.body as RequestBody);
    const response = this.#services.handle(service, src, body as RequestBody);
    const id = body['msg_id'] as number | undefined;
    const reply = (id === undefined ? response : withField(response, { in_reply_to: id })) as RequestBody;
    this.counters[isClient(src) ? 'clientMessages' : 'serverMessages']++;
    // A node may forward a client's request to a service, which then answers the client.
    if (isClient(src) && this.#requests.answer(src, reply) !== true) return;
    this.#options.send(service, src as NodeId, encodeFrame(service, src, reply));
  }

  /** Must be called after all nodes are down. */
  async close(): Promise<void> {
    await this.#options.launcher.close?.();
    const folders = [...this.#processes.keys()].map((node) => [node, this.scratch.subfolder(node)] as const);
    this.scratch.remove(this.#options.directory, folders);
  }
}
