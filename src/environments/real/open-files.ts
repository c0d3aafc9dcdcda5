import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { inTemporary, machineError } from '../../core/machine-error.ts';

/**
 * Throws a MachineError if this process cannot open `count` more files and sockets at once. Without this check, the
 * kernel would silently drop connections later and the nodes would appear to be partitioned.
 */
export function requireOpenFiles(count: number): void {
  const files: number[] = [];
  try {
    while (files.length < count) files.push(openSync(devNull, 'r'));
  } catch (error) {
    throw machineError(error, inTemporary(devNull)) ?? error;
  } finally {
    for (const file of files) closeSync(file);
  }
}
