/**
 * Copies the nodes' data from their volumes to the run's folder. Files that are too large are skipped, with a note in
 * the node's log.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { HarnessError, clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inResultsFolder, machineError } from '../../core/machine-error.ts';
import { realClock } from '../../runtimes/real/clock.ts';
import { logEvents } from '../real/node-log.ts';
import type { Sidecar } from './sidecar/sidecar.ts';
import { recordsFolder } from './launch.ts';

/** The maximum amount of data to save per node. */
const maxDataBytes = 64 * 2 ** 20;

/**
 * Copies as much as possible, then rejects if the data of any node could not be copied. `epoch` is the start of the run
 * in milliseconds since the Unix epoch.
 */
export async function saveData(
  sidecars: ReadonlyMap<NodeId, Pick<Sidecar, 'collect'>>,
  directory: string,
  epoch: number,
): Promise<void> {
  const failures: string[] = [];
  const clock = realClock(epoch);
  const saving = [...sidecars].map(([node, sidecar]) =>
    saveNodeData(sidecar, join(directory, node), (text) =>
      logEvents(join(directory, node), clock.monotonic(), node, text),
    ).catch((error: unknown) => {
      const why = machineError(error, inResultsFolder(directory)) ?? error;
      failures.push(`the data of ${node} could not be saved: ${clauseOf(why)}`);
    }),
  );
  await Promise.all(saving);
  if (failures.length > 0) throw new HarnessError(failures.join('; '));
}

async function saveNodeData(
  sidecar: Pick<Sidecar, 'collect'>,
  folder: string,
  note: (text: string) => void,
): Promise<void> {
  const files = await sidecar.collect(recordsFolder, maxDataBytes);
  mkdirSync(join(folder, 'data'), { recursive: true });
  for (const { name, bytes, base64 } of files) {
    if (base64 !== null) writeFileSync(join(folder, 'data', basename(name)), Buffer.from(base64, 'base64'));
    else
      note(
        `data/${name} was not saved: its ${mebibytes(bytes)} would exceed the limit of ${mebibytes(maxDataBytes)} per node`,
      );
  }
}

const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;
