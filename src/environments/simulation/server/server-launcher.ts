/** Launches each incarnation of a server under the supervisor, and records which programs the servers run. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeId } from '../../../core/ids.ts';
import type { NodeContext } from '../../../protocol/protocol.ts';
import { maskLaunch, projectOf } from '../../../protocol/store-accessors.ts';
import type { NodeLaunch } from '../../../protocol/store-node.ts';
import { ProgramLog } from '../program/program-log.ts';
import { wakeTimer } from '../program/program-node.ts';
import { collectAssertions } from '../supervised-assertions.ts';
import { supervise } from '../../supervisor/supervised-process.ts';
import { eventKinds } from '../../supervisor/supervisor-channel.ts';
import { ServerNode } from './server-node.ts';
import type { BlockedAttempt } from '../../../core/observed/blocked.ts';
import type { Executable } from '../../environment.ts';
import { type ServerLaunch, toContainerSettings } from './container/container.ts';
import { imageFolder, listImageFiles } from './container/store-images.ts';
import { explainServerEnd, toFailure } from './server-end.ts';
import { listBinaries, scriptName, toProgramLaunch } from './server-command.ts';
import type { ServerParts } from './server-parts.ts';

/**
 * The preemption periods from which each incarnation picks one. With a period of n, a thread is preempted at one in n
 * system calls. 0 disables preemption.
 */
const preemptionPeriods = [0, 0, 200, 20];

export class ServerLauncher {
  readonly #parts: ServerParts;
  /** The real paths of the executables that the servers have started. */
  readonly executed: Set<string>;
  /** The arguments of all commands. */
  readonly #arguments = new Set<string>();
  /** The scripts among the files of the nodes, by path. */
  readonly #scripts = new Map<string, Executable>();
  readonly #upgraded = new Set<NodeId>();

  constructor(parts: ServerParts) {
    this.#parts = parts;
    this.executed = new Set(parts.prepared?.executed);
  }

  /** Makes the node run the new version from its next start on. */
  upgrade(node: NodeId): void {
    this.#upgraded.add(node);
  }

  executables(): readonly Executable[] {
    return [
      ...listBinaries(this.executed, this.#arguments, process.env['PATH'] ?? ''),
      ...this.#scripts.values(),
      ...listImageFiles(this.#parts.images, projectOf(this.#parts.system)),
      ...(this.#parts.project?.mountedFolders() ?? []),
    ];
  }

  /** Builds the node's first command and, for an image, its container. Throws if the definition has a mistake. */
  prepareFirstLaunch(node: NodeId): void {
    const launch = this.#buildCommand(node, 1);
    this.#parts.server(node).container?.create(toContainerSettings(launch));
  }

  launch(context: NodeContext): ServerNode {
    const { self, nodes, random } = context;
    const prepared = this.#parts.prepared?.nodes.get(self);
    const life = context.life + (prepared?.incarnations ?? 0);
    const server = this.#parts.server(self);
    const { host, container, disk } = server;
    const { launch, events } = this.#prepareLaunch(self, life);
    if (prepared !== undefined && context.life === 1) disk.restore(prepared.disk);
    const seeds = { random: random.below(2 ** 32), pid: 100 * (life % 100) + nodes.indexOf(self) };
    const preemption = preemptionPeriods[seeds.random % preemptionPeriods.length] ?? 0;
    const network = {
      kind: eventKinds.network,
      number: preemption,
      data: this.#parts.streams.settings(host, container?.hostname),
    };
    const onRefusal = (call: string): void => this.#parts.onRefusal(self, call);
    server.log = new ProgramLog(server.log, () => this.#parts.timeline.now());
    const { deployment } = this.#parts;
    const release = (thread: number): void =>
      void (server.machine === machine && machine.send({ kind: eventKinds.stalls, number: thread, data: '' }));
    const shouldStall =
      deployment.hasThreadStalls === true
        ? (question: Buffer) => this.#parts.stalls.answer(self, question, release)
        : undefined;
    const { assertions } = this.#parts;
    const onAssertions = assertions && collectAssertions(self, assertions, container);
    const { blocked } = deployment;
    const onBlocked = blocked && ((attempt: BlockedAttempt) => blocked.add({ ...attempt, by: self }));
    const hooks = { onRefusal, onBlocked, onAssertions, shouldStall, debugger: deployment.debugger?.forNode(self) };
    const machine: ServerNode = new ServerNode(context, {
      supervisor: supervise({ ...launch, ...hooks }, seeds, [network, ...events, ...disk.attach()]),
      host,
      disk,
      log: server.log,
      streams: this.#parts.streams,
      timeline: this.#parts.timeline,
      wake: () => this.#parts.node(self).fire(wakeTimer),
      inspect: () => server.role,
      onExecuted: (path) => void this.executed.add(path),
      explainEnd: (end, output, diagnosis) => {
        const error = explainServerEnd(self, end, output, container !== undefined);
        error.message = [error.message, ...diagnosis].join('\n');
        server.exit = error.message;
        const ended = toFailure(self, end, output, container !== undefined);
        server.failure = ended && { ...ended, notes: diagnosis };
        return error;
      },
    });
    server.machine = machine;
    return machine;
  }

  #buildCommand(node: NodeId, life: number): NodeLaunch {
    const { container, joined } = this.#parts.server(node);
    const upgradeFrom = this.#upgraded.has(node) ? undefined : this.#parts.deployment.upgradeFrom;
    const launch = this.#parts.clients.launch({ node, life, folder: container && imageFolder, joined, upgradeFrom });
    maskLaunch(launch);
    return launch;
  }

  #prepareLaunch(node: NodeId, life: number): ServerLaunch {
    const server = this.#parts.server(node);
    const { container, folder, joined, isFresh } = server;
    server.isFresh = false;
    if (container !== undefined && this.#parts.project !== undefined)
      return container.launch(this.#parts.project.service(node));
    const launch = this.#buildCommand(node, life);
    if (isFresh && joined !== undefined) container?.create(toContainerSettings(launch));
    const files = isFresh ? Object.entries(launch.files ?? {}) : [];
    for (const [path] of files)
      server.provided.add(container?.root.locate(`${imageFolder}/${path}`) ?? join(folder, path));
    for (const [path, text] of files) if (scriptName.test(path)) this.#scripts.set(path, { path, text });
    if (container !== undefined) return container.launch(toContainerSettings(launch));
    for (const [path, text] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    for (const argument of launch.command.map(String)) this.#arguments.add(argument);
    return { launch: toProgramLaunch(launch, folder), events: [] };
  }
}
