/** Connects a supervised program to the log of assertions. */
import { existsSync } from 'node:fs';
import type { AssertionLog } from '../assertions/assertion-log.ts';
import { nativeLibrary } from '../assertions/assertion-output.ts';

/** The part of a simulated container that looks up a file. */
interface Image {
  readonly root: { locateInImage(path: string): string };
}

/** Returns `ProgramLaunch.onAssertions` for the node's next incarnation. Without `image`, it runs on this machine's files. */
export function collectAssertions(node: string, log: AssertionLog, image?: Image): (bytes: Buffer) => void {
  if (existsSync(image?.root.locateInImage(nativeLibrary) ?? nativeLibrary)) log.foundNativeLibrary(node);
  return log.open(node);
}
