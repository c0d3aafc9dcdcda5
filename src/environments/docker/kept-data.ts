/**
 * Copies the data of the nodes from their volumes to the folders of their logs. Files that are too large are only
 * mentioned in the log.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { HarnessError, clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inResultsFolder, machineError } from '../../core/machine-error.ts';
import { realClock } from '../../runtimes/real/clock.ts';
import { logEvents } from '../real/node-log.ts';
import type { Holder } from './holder/holder.ts';
import { recordsFolder } from './launch.ts';

/** Limit for the data of one node, in bytes. */
const mostData = 64 * 2 ** 20;

/**
 * Copies as much as possible, and then rejects if the data of some nodes could not be copied. `epoch`: the start of the
 * run in milliseconds since 1970.
 */
export async function keepData(
  holders: ReadonlyMap<NodeId, Pick<Holder, 'collect'>>,
  directory: string,
  epoch: number,
): Promise<void> {
  const failures: string[] = [];
  const clock = realClock(epoch);
  const keeping = [...holders].map(([node, holder]) =>
    keep(holder, join(directory, node), (text) =>
      logEvents(join(directory, node), clock.monotonic(), node, text),
    ).catch((error: unknown) => {
      const why = machineError(error, inResultsFolder(directory)) ?? error;
      failures.push(`the data of ${node} could not be kept: ${clauseOf(why)}`);
    }),
  );
  await Promise.all(keeping);
  if (failures.length > 0) throw new HarnessError(failures.join('; '));
}

async function keep(holder: Pick<Holder, 'collect'>, folder: string, note: (text: string) => void): Promise<void> {
  const files = await holder.collect(recordsFolder, mostData);
  mkdirSync(join(folder, 'data'), { recursive: true });
  for (const { name, bytes, base64 } of files) {
    if (base64 !== null) writeFileSync(join(folder, 'data', basename(name)), Buffer.from(base64, 'base64'));
    else note(`data/${name} was not kept: with its ${mebibytes(bytes)} it is over ${mebibytes(mostData)}`);
  }
}

const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;
