import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';

/** Returns the absolute path of the first file with this name in a folder of the PATH. */
export const findOnPath = (name: string): string | undefined =>
  name.includes('/') || name === ''
    ? undefined
    : (process.env['PATH'] ?? '')
        .split(delimiter)
        .map((folder) => resolve(join(folder, name)))
        .find((path) => existsSync(path));
