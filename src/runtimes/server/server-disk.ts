/** The disk of a supervised server: a real folder that outlives the server's incarnations. */
import type { Random } from '../../core/random.ts';
import type { RequestEvent, ResponseEvent } from '../program/supervisor-channel.ts';
import type { Timeline } from '../simulated/timeline.ts';

export interface ServerDiskOptions {
  readonly node: string;
  /** The real path of the folder. */
  readonly folder: string;
  readonly timeline: Timeline;
  /** Draws all durations and losses. */
  readonly random: Random;
  /** Queues an event for the current incarnation, and wakes it. */
  readonly send: (event: RequestEvent) => void;
  /** Called when a write has left unsynced data, and when a sync has started. */
  readonly onActivity: (kind: 'write' | 'sync') => void;
}

export class ServerDisk {
  readonly options: ServerDiskOptions;

  constructor(options: ServerDiskOptions) {
    this.options = options;
  }

  /** Returns the events that make the supervisor of a new incarnation track the folder. */
  attach(): readonly RequestEvent[] {
    return [];
  }

  /** Handles an event of the kind `disk`. */
  handle(_event: ResponseEvent): void {}

  /** Must be called after the incarnation's processes have ended. Its unsynced data stays unsynced. */
  detach(): void {}

  /** Makes everything durable that has been written so far. */
  flush(): void {}

  /** Returns what the user should know about the limits of the tracking, in whole sentences. */
  warnings(): readonly string[] {
    return [];
  }
}
