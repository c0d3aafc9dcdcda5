/** Tells a server's log files from its data. */

/** Matches names such as `mongod.log.1`, `LOG.old`, `n1.err` and `logs`. */
export const logName: RegExp = /(?:^|[._-])(?:logs?|logfile|(?:std)?(?:err|out))(?:$|[._-])/i;

/** The lowest control character that occurs in text. */
const bell = 7;

/** The number of bytes that `startsWithText` examines. */
export const sampleLength = 256;

export const startsWithText = (content: Uint8Array): boolean =>
  content.subarray(0, sampleLength).every((byte) => byte >= bell);
