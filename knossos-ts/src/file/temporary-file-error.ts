/**
 * Reports failures to write temporary files, such as a full disk, a missing folder or a denied permission. These
 * failures are not caused by the history, so each message names the folder and the fix.
 */
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export class TemporaryFileError extends Error {
  override readonly name: string = 'TemporaryFileError';
  /** The system's error code, for example `ENOSPC`. */
  readonly code: string;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

const other = 'or set TMPDIR to another folder.';
const noPermission = (folder: string): string =>
  `No permission to write temporary files to ${folder}. Change its permissions, ${other}`;

const noSpace = (folder: string): string => `No space left for temporary files in ${folder}. Free some space, ${other}`;

const sentences: { readonly [code: string]: (folder: string) => string } = {
  ENOENT: (folder) => `The folder ${folder} for temporary files, or a file in it, does not exist. Create it, ${other}`,
  ENOTDIR: (folder) => `${folder} is not a folder, so it cannot hold temporary files. Set TMPDIR to a folder.`,
  ENOSPC: noSpace,
  EDQUOT: (folder) => `The disk quota for temporary files in ${folder} is used up. Free some space, ${other}`,
  EROFS: (folder) => `Cannot write temporary files: ${folder} is read-only. Set TMPDIR to another folder.`,
  EACCES: noPermission,
  EPERM: noPermission,
  EMFILE: () => 'This process has reached its limit of open files. Raise the hard limit ("ulimit -Hn" shows it).',
  ENFILE: () => 'This machine has too many open files. Close some programs, or raise fs.file-max.',
};

export const noSpaceLeft = (folder: string): TemporaryFileError => new TemporaryFileError('ENOSPC', noSpace(folder));

/**
 * Runs `work`, which needs temporary files in `folder`. Throws a TemporaryFileError if they cannot be created or
 * written.
 */
export async function withTemporaryFiles<T>(
  folder: string | undefined,
  work: (folder: string) => T | Promise<T>,
): Promise<T> {
  const parent = folder ?? tmpdir();
  try {
    return await work(parent);
  } catch (error) {
    if (error instanceof TemporaryFileError || !concernsTemporaryFile(error, parent)) throw error;
    const { code = '' } = error;
    const sentence = sentences[code];
    throw sentence === undefined ? error : new TemporaryFileError(code, sentence(parent), { cause: error });
  }
}

/**
 * Whether the error concerns a temporary file. Every failed write does, because only temporary files are written. Other
 * errors are recognized by their path, because the history file can be in the same parent folder.
 */
function concernsTemporaryFile(error: unknown, parent: string): error is NodeJS.ErrnoException {
  if (!(error instanceof Error)) return false;
  const { code, path, syscall } = error as NodeJS.ErrnoException;
  if (code === 'EMFILE' || code === 'ENFILE') return true;
  return path === undefined ? syscall === 'write' : path === parent || path.startsWith(join(parent, temporaryPrefix));
}

/** The name prefix of temporary folders. It distinguishes them from a history file in the same parent folder. */
export const temporaryPrefix = 'knossos-temporary-';
