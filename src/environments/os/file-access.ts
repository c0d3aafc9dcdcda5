import { accessSync } from 'node:fs';

/** Whether this user may access the path. `mode` is a mask such as `constants.X_OK`. */
export function canAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
