/**
 * A problem with the machine that the harness runs on: a full disk, too many open files, missing permissions or a
 * deleted folder. It is unrelated to the system under test and only the user can fix it, so the message names the
 * location and the fix.
 */
export class MachineError extends Error {
  override readonly name: string = 'MachineError';
}

export interface ErrorLocation {
  /** The folder as the user knows it: `store`, `/tmp`. */
  readonly path: string;
  /**
   * A second way to fix the problem, such as `choose another folder with --store DIR`. Messages append it after "or".
   */
  readonly alternative: string;
}

export const inResultsFolder = (path: string): ErrorLocation => ({
  path,
  alternative: 'choose another folder with --store DIR',
});
export const inTemporary = (path: string): ErrorLocation => ({ path, alternative: 'set TMPDIR to another folder' });

/** The advice for too many open files. Node raises the soft limit automatically, so only the hard limit matters. */
export const raiseLimit: string =
  'Raise the hard limit ("ulimit -Hn" shows it; LimitNOFILE in a service, --ulimit nofile=4096 in a container).';

const describeNoSpace = ({ path, alternative }: ErrorLocation): string =>
  `No space left on ${path}. Free some space, or ${alternative}.`;

export const noSpace = (location: ErrorLocation): MachineError => new MachineError(describeNoSpace(location));

const messages: { readonly [code: string]: (location: ErrorLocation) => string } = {
  ENOSPC: describeNoSpace,
  EDQUOT: ({ path, alternative }) => `The disk quota for ${path} is exceeded. Free some space, or ${alternative}.`,
  EROFS: ({ path, alternative }) => `${path} is on a read-only file system. Make it writable, or ${alternative}.`,
  EACCES: ({ path, alternative }) => `No permission to write to ${path}. Change its permissions, or ${alternative}.`,
  EPERM: ({ path, alternative }) => `No permission to write to ${path}. Change its permissions, or ${alternative}.`,
  EIO: ({ path, alternative }) => `Input/output error on ${path}. Check the disk, or ${alternative}.`,
  EMFILE: () => `This process has reached its limit of open files. ${raiseLimit}`,
  ENFILE: () => 'This machine has too many open files. Close some programs, or raise fs.file-max.',
};

/**
 * Error codes that always indicate a machine problem. Permission errors are excluded, because the path may simply be
 * wrong.
 */
const exhausted: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT', 'EROFS', 'EIO', 'EMFILE', 'ENFILE']);

const errorCode = (error: unknown): string =>
  error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';

/** Converts a file system error into a MachineError. Returns null for error codes that have no message here. */
export function machineError(error: unknown, location: ErrorLocation): MachineError | null {
  const message = messages[errorCode(error)];
  return message === undefined ? null : new MachineError(message(location), { cause: error });
}

/** Returns the error for a folder that was deleted while a run needed it. */
export const deletedFolder = (path: string): MachineError =>
  new MachineError(`The folder ${path} was deleted during the run. Keep it until the run has ended.`);

/** Whether the error means that the machine has run out of a resource or its disk is failing. */
export const isExhausted = (error: unknown): boolean => exhausted.has(errorCode(error));
