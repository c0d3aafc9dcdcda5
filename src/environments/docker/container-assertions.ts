/**
 * Collects the assertions of containers. They write to one volume, with a folder for each node and service, and the
 * first node's sidecar follows the files. A folder of this machine would not do, because the engine may run elsewhere.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { Observation } from '../../core/observed/observations.ts';
import { milliseconds } from '../../core/time.ts';
import { AssertionLog } from '../assertions/assertion-log.ts';
import { assertionVariables, nativeLibrary } from '../assertions/assertion-output.ts';
import { realClock } from '../os/clock.ts';
import type { Labels } from '../container-engine/leftovers.ts';
import type { Sidecar } from './sidecar/sidecar.ts';

/** The mount point of the volume in every container. */
export const assertionsPath = '/harness-assertions';

const fetchIntervalMs = 500;

export class ContainerAssertions {
  readonly mount: Docker.MountSettings;
  readonly failures: Observation[] = [];
  readonly #log: AssertionLog;
  #sidecar: Sidecar | undefined;
  #writers: readonly string[] = [];
  #isFinished = false;

  /** `epoch` is the start of the run in milliseconds since the Unix epoch. */
  constructor(run: string, epoch: number) {
    const clock = realClock(epoch);
    this.mount = { Type: 'volume', Source: `harness-${run}-assertions`, Target: assertionsPath };
    this.#log = new AssertionLog(
      () => clock.monotonic(),
      (failure) => void this.failures.push(failure),
    );
  }

  async createVolume(docker: Docker, labels: Labels): Promise<void> {
    await docker.createVolume({ Name: this.mount.Source, Driver: 'local', Labels: { ...labels } });
  }

  /** `writer` is the name of a node, or of a service that is not a node. */
  variablesOf(writer: string): { readonly [name: string]: string } {
    return assertionVariables(folderOf(writer));
  }

  /** Call it when a writer's container has been created. */
  async lookForNativeLibrary(writer: string, container: Docker.Container): Promise<void> {
    const response: unknown = await container.infoArchive({ path: nativeLibrary }).catch(() => null);
    if (response === null) return;
    // The response has no body, but keeps its connection until it is read.
    (response as NodeJS.ReadableStream).resume();
    this.#log.foundNativeLibrary(writer);
  }

  /** Creates the folders, which must happen before any writer starts. The sidecar must mount the volume. */
  async start(sidecar: Sidecar, writers: readonly string[]): Promise<void> {
    await sidecar.followAssertions(Object.fromEntries(writers.map((writer) => [folderOf(writer), writer])));
    this.#sidecar = sidecar;
    this.#writers = writers;
    void this.#keepFetching();
  }

  /** Fetches the last lines. */
  async finish(): Promise<void> {
    if (this.#isFinished) return;
    this.#isFinished = true;
    await this.#fetch(true);
  }

  finalObservations(): readonly Observation[] {
    return this.#log.finalObservations();
  }

  async #keepFetching(): Promise<void> {
    while (!this.#isFinished && (await this.#fetch(false))) await sleep(fetchIntervalMs, null, { ref: false });
  }

  /** Returns false if the sidecar has not answered. The last call of the run then tries once more. */
  async #fetch(isLast: boolean): Promise<boolean> {
    const batches = await this.#sidecar?.takeAssertions(isLast).catch(() => null);
    for (const { writer, text, ageMs } of batches ?? []) this.#log.add(writer, Buffer.from(text), milliseconds(ageMs));
    if (batches === null) for (const writer of this.#writers) this.#log.lostConnection(writer);
    return batches != null;
  }
}

const folderOf = (writer: string): string => `${assertionsPath}/${encodeURIComponent(writer)}`;
