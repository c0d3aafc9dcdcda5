/** Copies the nodes' data from their volumes to the run's folder. */
import { createWriteStream, mkdirSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import type { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { type Header, extract } from 'tar-stream';
import { HarnessError, clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inResultsFolder, machineError } from '../../core/machine-error.ts';

/** A container that mounts a node's volume. */
interface Container {
  getArchive(options: { path: string }): Promise<NodeJS.ReadableStream>;
}

const timeoutMs = 120_000;

/**
 * Copies the folder `path` out of each container. If the copy fails for a node, copies the other nodes' data before
 * rejecting.
 */
export async function saveData(
  containers: ReadonlyMap<NodeId, Container>,
  path: string,
  directory: string,
): Promise<void> {
  const failures: string[] = [];
  const saving = [...containers].map(([node, container]) =>
    saveNodeData(container, path, join(directory, node, 'data')).catch((error: unknown) => {
      // A node that never started has no such folder.
      if (/could not find the file/i.test(clauseOf(error))) return;
      const why = machineError(error, inResultsFolder(directory)) ?? error;
      failures.push(`the data of ${node} could not be saved: ${clauseOf(why)}`);
    }),
  );
  await Promise.all(saving);
  if (failures.length > 0) throw new HarnessError(failures.join('; '));
}

async function saveNodeData(container: Container, path: string, folder: string): Promise<void> {
  const archive = await container.getArchive({ path });
  const entries = extract();
  entries.on('entry', (header: Header, content: Readable, next: (error?: unknown) => void) => {
    saveEntry(header, content, folder).then(() => next(), next);
  });
  await pipeline(archive, entries, { signal: AbortSignal.timeout(timeoutMs) });
}

/**
 * Saves one entry of the archive if it is a regular file. Links are skipped, because they would point to the host's
 * files.
 */
async function saveEntry({ name, type, mode = 0 }: Header, content: Readable, folder: string): Promise<void> {
  // Drop the first part of the path, which is always the name of the archived folder.
  const path = join(folder, ...name.split('/').slice(1));
  if (type !== 'file' || !path.startsWith(folder + sep)) return await finished(content.resume());
  mkdirSync(dirname(path), { recursive: true });
  await pipeline(content, createWriteStream(path, { mode: 0o600 | (mode & 0o044) }));
}
