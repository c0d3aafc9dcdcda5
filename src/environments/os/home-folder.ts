import { homedir } from 'node:os';
import { ignoreErrors } from '../../core/errors.ts';

/** Returns a path that does not exist if HOME is unset and the user has no entry in /etc/passwd, as in many containers. */
export const homeFolder = (): string => ignoreErrors(homedir) || '/nonexistent';
