/** Saves the logs of the nodes' containers and the events of the namespace. A deleted pod takes its logs with it. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { redact } from '../../core/secrets.ts';
import { withTimeout } from '../os/timeouts.ts';
import { appendToLog } from '../real/node-log.ts';
import { type Kubectl, type KubectlStream, pathOf } from './kubectl.ts';
import type { NodePod } from './node-pod.ts';
import { type ClusterEvent, type ContainerStatus, type List, statusesOf } from './objects.ts';
import type { StoreNamespace } from './store-namespace.ts';

/**
 * The maximum duration of one `kubectl logs` call, after which it is started again. The limit ensures that kubectl
 * exits even if the harness process is killed.
 */
const streamSeconds = 60;

export class PodLogs {
  readonly #kubectl: Kubectl;
  readonly #namespace: StoreNamespace;
  readonly #directory: string;
  /** The ids of the containers that are being followed, or have been. */
  readonly #followed = new Set<string>();
  readonly #streams = new Set<KubectlStream>();
  #isClosed = false;

  constructor(kubectl: Kubectl, namespace: StoreNamespace, nodes: readonly NodePod[], directory: string) {
    this.#kubectl = kubectl;
    this.#namespace = namespace;
    this.#directory = directory;
    for (const { node } of nodes) mkdirSync(join(directory, node), { recursive: true });
    const followNew = (): void => {
      for (const node of nodes) for (const status of statusesOf(node.pod)) void this.#follow(node, status);
    };
    namespace.onChange(followNew);
    followNew();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const stream of this.#streams) stream.stop();
    const events = await withTimeout(
      5_000,
      this.#kubectl.get<List<ClusterEvent>>(pathOf(this.#namespace.name, 'events')).catch(() => null),
    );
    const lines = (events?.items ?? []).map(
      ({ lastTimestamp, eventTime, type, reason, involvedObject: { kind, name }, message }) =>
        redact(`${lastTimestamp ?? eventTime} ${type} ${reason} ${kind}/${name}: ${message?.trim()}\n`),
    );
    if (events !== null) writeFileSync(join(this.#directory, 'events.log'), lines.toSorted().join(''));
  }

  async #follow(node: NodePod, { name, containerID, state, lastState }: ContainerStatus): Promise<void> {
    const hasLog = state?.waiting === undefined || lastState?.terminated !== undefined;
    if (containerID === undefined || !hasLog || this.#followed.has(containerID)) return;
    this.#followed.add(containerID);
    const { metadata } = node.lastPod;
    const isRunning = (): boolean =>
      statusesOf(node.pod).some((one) => one.containerID === containerID && one.state?.running !== undefined);
    /**
     * The timestamp of the last saved line. kubectl's timestamps have a fixed width, so they can be compared as text.
     */
    let last = '';
    do {
      const since = last;
      const args = [
        'logs',
        '--follow',
        '--timestamps',
        `--namespace=${this.#namespace.name}`,
        `--container=${name}`,
        metadata.name,
      ];
      if (this.#isClosed) return;
      const stream = this.#kubectl.stream([
        ...args,
        `--request-timeout=${streamSeconds}s`,
        ...(since === '' ? [] : [`--since-time=${since}`]),
      ]);
      this.#streams.add(stream);
      createInterface(stream.output).on('line', (line) => {
        const [, time = '', text = ''] = /^(\d\S+) (.*)/.exec(line) ?? [];
        if (time <= since) return;
        last = time;
        appendToLog(join(this.#directory, node.node), `${time} [${name}] ${redact(text)}\n`);
      });
      await stream.ended;
      this.#streams.delete(stream);
      // If the container has exited, give the pod's status time to show that before `isRunning` checks it.
      await sleep(2_000, null, { ref: false });
    } while (isRunning());
  }
}
