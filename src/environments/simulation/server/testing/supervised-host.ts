/** Runs a program as a host of a simulated network, without a cluster around it. */
import { type Cancel, nanoseconds } from '../../../../core/time.ts';
import type { ProgramLaunch } from '../../../program-process.ts';
import { type Supervisor, supervise } from '../../../supervisor/supervised-process.ts';
import { type RequestEvent, eventKinds, standardStreams } from '../../../supervisor/supervisor-channel.ts';
import type { Timeline } from '../../runtime/timeline.ts';
import type { StreamHost } from '../host-links.ts';
import type { ServerDisk } from '../../disk/server-disk.ts';
import type { Sockets, Streams } from '../streams.ts';

interface Options {
  readonly host: StreamHost;
  readonly timeline: Timeline;
  readonly streams: Streams;
  readonly seed: number;
  readonly disk?: ServerDisk;
}

export class SupervisedHost {
  /** The program's output, followed by its end unless it has succeeded. */
  output = '';
  readonly #options: Options;
  readonly #supervisor: Supervisor;
  readonly #sockets: Sockets;
  readonly #inbox: RequestEvent[] = [];
  #cancelStep: Cancel | undefined;

  constructor(launch: ProgramLaunch, options: Options) {
    const { host, streams, seed, disk } = (this.#options = options);
    const network = { kind: eventKinds.network, number: 0, data: streams.settings(host) };
    this.#supervisor = supervise(launch, { random: seed, pid: 0 }, [network, ...(disk?.attach() ?? [])]);
    this.#sockets = streams.attach(host, (event) => this.send(event));
    this.#wake(0);
  }

  send(event: RequestEvent): void {
    this.#inbox.push(event);
    this.#wake(0);
  }

  stop(): void {
    this.#cancelStep?.();
    this.#supervisor.stop();
    this.#sockets.close();
  }

  #wake(delay: number): void {
    this.#cancelStep?.();
    this.#cancelStep = this.#options.timeline.after(nanoseconds(delay), () => this.#step());
  }

  #step(): void {
    const now = this.#options.timeline.now();
    const { events, next, end } = this.#supervisor.step({ monotonic: now, wall: now }, this.#inbox.splice(0));
    if (next !== null) this.#wake(next - now);
    for (const event of events) {
      if (event.kind === eventKinds.disk) this.#options.disk?.handle(event);
      else if (event.number > standardStreams.stderr) this.#sockets.handle(event);
      else if (event.kind === eventKinds.data) this.output += event.bytes.toString();
    }
    if (end === null) return;
    if (end.kind !== 'exit' || end.code !== 0) this.output += `${JSON.stringify(end)}\n`;
    this.stop();
  }
}
