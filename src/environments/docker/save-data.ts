/** Copies the nodes' data from their volumes to the run's folder. */
import { mkdirSync, readdirSync, rmdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Readable, addAbortSignal } from 'node:stream';
import type Docker from 'dockerode';
import { extract } from 'tar';
import { HarnessError, clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inResultsFolder, machineError } from '../../core/machine-error.ts';
import { assertionsPath } from './container-assertions.ts';

/** A container that mounts a node's volume. */
interface Container {
  getArchive(options: { path: string }): Promise<NodeJS.ReadableStream>;
}

export interface DataFolder<C = Docker.Container> {
  readonly node: NodeId;
  readonly container: C;
  /** The name of the volume, if other containers may mount it too. */
  readonly volume?: string | undefined;
  /** The path in the container. */
  readonly path: string;
  /** The path of the copy, within the node's `data` folder. */
  readonly savedAs: string;
}

const timeoutMs = 120_000;

/** Lists the volumes in which a container may keep data, including those of its image. A missing container has none. */
export async function listVolumes(node: NodeId, container: Docker.Container): Promise<readonly DataFolder[]> {
  const { Mounts: mounts } = await container.inspect().catch(() => ({ Mounts: [] }));
  const paths = mounts
    .filter(({ Type, RW, Destination }) => Type === 'volume' && RW && Destination !== assertionsPath)
    .map(({ Destination }) => Destination);
  return paths
    .filter((path) => !paths.some((outer) => path.startsWith(`${outer}/`)))
    .map((path) => ({
      node,
      container,
      path,
      savedAs: path,
      volume: mounts.find(({ Destination }) => Destination === path)?.Name,
    }));
}

/** Copies the folders out of their containers. If one copy fails, finishes the others before rejecting. */
export async function saveData(folders: readonly DataFolder<Container>[], directory: string): Promise<void> {
  const failures: string[] = [];
  const saving = folders.map(({ node, container, path, savedAs }) =>
    saveNodeData(container, path, resolve(directory, node, 'data', `.${join('/', savedAs)}`)).catch(
      (error: unknown) => {
        // A node that never started has no such folder.
        if (/could not find the file/i.test(clauseOf(error))) return;
        const why = machineError(error, inResultsFolder(directory)) ?? error;
        failures.push(`the data of ${node} could not be saved: ${clauseOf(why)}`);
      },
    ),
  );
  await Promise.all(saving);
  if (failures.length > 0) throw new HarnessError(failures.join('; '));
}

export async function saveNodeData(container: Container, path: string, folder: string): Promise<void> {
  const archive = await container.getArchive({ path });
  mkdirSync(folder, { recursive: true });
  await extract({
    input: addAbortSignal(AbortSignal.timeout(timeoutMs), archive as Readable),
    cwd: folder,
    // The first part of each path is the name of the archived folder.
    strip: 1,
    strict: true,
    preserveOwner: false,
    // Links are skipped, because they would point to the host's files.
    filter: (name, entry) => entry.type === 'File' && !name.split('/').includes('..'),
    onEntry: (entry) => void (entry.mode = 0o600 | ((entry.mode ?? 0) & 0o044)),
  });
  if (readdirSync(folder).length === 0) rmdirSync(folder);
}
