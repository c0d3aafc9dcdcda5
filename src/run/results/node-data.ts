/** Deletes the nodes' data from a run's folder, except for the log files in it. */
import { existsSync, lstatSync, readdirSync, realpathSync, rmdirSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import { logName } from '../../core/logs/log-files.ts';
import { isTextFile, readMountPoints } from '../../environments/node-files.ts';

export const keepDataPolicies = ['failed', 'always', 'never'] as const;

/** Selects which runs keep their node data. `failed` covers every run that did not pass or has a term warning. */
export type KeepData = (typeof keepDataPolicies)[number];

interface Deletion {
  /** The number of deleted files. */
  files: number;
  readonly errors: string[];
}

/**
 * Deletes `nodes/NAME/data` of each node. The nodes must be down. Symlinks are never followed, and mounts are left
 * alone. If one file cannot be deleted, the others still are.
 */
export function deleteNodeData(
  runFolder: string,
  { keepsLogs, mountTable }: { readonly keepsLogs: boolean; readonly mountTable?: string },
): Readonly<Deletion> {
  const deletion: Deletion = { files: 0, errors: [] };
  const attempt = (step: () => void): void => {
    try {
      step();
    } catch (error) {
      deletion.errors.push(messageOf(error));
    }
  };
  attempt(() => {
    if (!existsSync(runFolder)) return;
    const root = realpathSync(runFolder);
    const { dev } = lstatSync(root);
    const mounts = readMountPoints(mountTable);
    const isOwnFolder = (path: string): boolean => {
      const stats = lstatSync(path, { throwIfNoEntry: false });
      return stats?.isDirectory() === true && stats.dev === dev && !mounts.has(path);
    };
    const prune = (folder: string, isLogFolder: boolean): void => {
      if (!isOwnFolder(folder)) return;
      for (const entry of readdirSync(folder, { withFileTypes: true }))
        attempt(() => {
          const path = join(folder, entry.name);
          const mayBeLog = keepsLogs && (isLogFolder || logName.test(entry.name));
          if (entry.isDirectory()) prune(path, mayBeLog);
          else if (!mounts.has(path) && !(mayBeLog && entry.isFile() && isText(path))) {
            unlinkSync(path);
            deletion.files++;
          }
        });
      if (readdirSync(folder).length === 0) rmdirSync(folder);
    };
    const nodes = join(root, 'nodes');
    for (const node of isOwnFolder(nodes) ? readdirSync(nodes) : [])
      if (isOwnFolder(join(nodes, node))) attempt(() => prune(join(nodes, node, 'data'), false));
  });
  return deletion;
}

/** Whether a file may be a text log. A `.gz` file counts too, because log rotation may have compressed it. */
const isText = (path: string): boolean => path.endsWith('.gz') || isTextFile(path);
