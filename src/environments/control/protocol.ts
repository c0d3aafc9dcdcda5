/**
 * The messages between the host and the control container: one line of JSON each, on the container's standard input and
 * output. Both output streams of the command share that channel, because an engine does not keep two streams in order.
 */
import type { Handover } from '../control-handover.ts';
import type { SupervisedKind } from '../supervisor/limitations.ts';
import type { ImageDescription, ImageRequest } from '../unpacked-images/unpacked-image.ts';

/** A command line, an API call, or only the check that precedes both. */
export type Job =
  | { readonly kind: 'command'; readonly words: readonly string[] }
  | { readonly kind: 'call'; readonly request: object }
  | { readonly kind: 'check' };

export type StreamName = 'stdout' | 'stderr';

export interface Start {
  readonly job: Job;
  readonly needs: SupervisedKind;
  readonly handover: Handover;
  /** These are not in the container's configuration, where other users of the engine could read them. */
  readonly variables: { readonly [name: string]: string };
  readonly terminals: { readonly [Name in StreamName]: Pick<NodeJS.WriteStream, 'isTTY' | 'columns' | 'rows'> };
}

/** The work that the host does for the container. Bytes are in base64. */
export interface HostHandlers {
  readonly describeImages: (request: ImageRequest) => Promise<readonly ImageDescription[]>;
  /** Returns the next part of the archive of an image's files, or null at its end. */
  readonly readImage: (digest: string) => Promise<string | null>;
  /** Returns the executable of a lab. */
  readonly compileLab: (folder: string, isService: boolean, flags: readonly string[]) => Promise<string>;
}

export type HostMessage =
  | ({ readonly kind: 'start' } & Start)
  | { readonly kind: 'signal'; readonly signal: NodeJS.Signals }
  | { readonly kind: 'reply'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'error'; readonly id: number; readonly message: string; readonly isInterruption: boolean };

/** `value` is the reply to an API call. After a check, it is why runs may not repeat, or null. */
export type JobResult =
  | { readonly kind: 'exit'; readonly code: number; readonly value?: unknown }
  | { readonly kind: 'refused'; readonly cause: string };

export type ContainerMessage =
  | { readonly kind: 'output'; readonly stream: StreamName; readonly text: string }
  | { readonly kind: 'request'; readonly id: number; readonly service: keyof HostHandlers; readonly args: unknown[] }
  | JobResult;

/** Precedes each message of the container. Other text comes from a child process that inherited the channel. */
export const messageMark = '\u001Eharness ';
