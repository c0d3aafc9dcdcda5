import { homedir } from 'node:os';
import { ignoreErrors } from '../../core/errors.ts';

/**
 * Returns the user's home folder. In many containers, HOME is unset and the user has no entry in /etc/passwd. The
 * result is then a path that does not exist.
 */
export const homeFolder = (): string => ignoreErrors(homedir) || '/nonexistent';
