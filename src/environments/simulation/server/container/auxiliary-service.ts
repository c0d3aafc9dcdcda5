/** Runs a Compose service that is not a node, such as a proxy or a job. It gets no faults, and neither do its links. */
import { StringDecoder } from 'node:string_decoder';
import type { Random } from '../../../../core/random.ts';
import { type Cancel, nanoseconds } from '../../../../core/time.ts';
import type { AssertionLog } from '../../../assertions/assertion-log.ts';
import type { ProgramEnd } from '../../../program-process.ts';
import { withOutput } from '../../../program-error.ts';
import { type Supervisor, supervise } from '../../../supervisor/supervised-process.ts';
import { type RequestEvent, eventKinds, standardStreams } from '../../../supervisor/supervisor-channel.ts';
import { ProgramLog } from '../../program/program-log.ts';
import { collectAssertions } from '../../supervised-assertions.ts';
import type { Timeline } from '../../runtime/timeline.ts';
import { ServerDisk } from '../../disk/server-disk.ts';
import { describeDiagnosis } from '../server-diagnosis.ts';
import type { StreamHost } from '../host-links.ts';
import type { Sockets, Streams } from '../streams.ts';
import type { Container, ContainerSettings } from './container.ts';

export interface AuxiliaryOptions {
  readonly host: StreamHost;
  readonly container: Container;
  readonly streams: Streams;
  readonly timeline: Timeline;
  readonly random: Random;
  readonly log: ((line: string) => void) | undefined;
  readonly assertions?: AssertionLog | null | undefined;
  readonly onRefusal: (call: string) => void;
  /** `output` is the end of the service's output. */
  readonly onEnd: (end: ProgramEnd, output: string) => void;
}

export class AuxiliaryService {
  readonly #options: AuxiliaryOptions;
  readonly #disk: ServerDisk;
  readonly #log = new ProgramLog();
  readonly #decoder = new StringDecoder();
  #running: { readonly supervisor: Supervisor; readonly sockets: Sockets } | null = null;
  #inbox: RequestEvent[] = [];
  #cancelStep: Cancel = () => {};

  constructor(options: AuxiliaryOptions) {
    const { host, container, timeline, random } = options;
    this.#options = options;
    this.#disk = new ServerDisk({
      node: host.name,
      folder: container.root.disk,
      timeline,
      random: random.fork('files'),
      send: (event) => this.#send(event),
      onActivity: () => {},
    });
  }

  start(settings: ContainerSettings): void {
    const { host, container, streams, random, assertions, onRefusal } = this.#options;
    const onAssertions = assertions && collectAssertions(host.name, assertions, container);
    const { launch, events } = container.launch(settings);
    const network = { kind: eventKinds.network, number: 0, data: streams.settings(host, container.hostname) };
    const seeds = { random: random.below(2 ** 32), pid: 0 };
    this.#running = {
      supervisor: supervise({ ...launch, onRefusal, onAssertions }, seeds, [
        network,
        ...events,
        ...this.#disk.attach(),
      ]),
      sockets: streams.attach(host, (event) => this.#send(event)),
    };
    this.#schedule(0);
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** Adds the end of the service's log to the sentence, and what its threads are waiting for. */
  describe(sentence: string): string {
    // Save an unfinished last line too, such as a row of progress dots.
    if (/[^\n]$/.test(this.#log.tail)) this.#log.add('\n', this.#options.log);
    const threads = this.#running === null ? [] : describeDiagnosis(this.#running.supervisor.diagnose());
    return [withOutput(sentence, this.#log.tail, true), ...threads].join('\n');
  }

  stop(): void {
    if (this.#running !== null) this.#disk.detach(this.#running.supervisor);
    this.#running?.sockets.close();
    this.#running = null;
    this.#inbox = [];
  }

  #send(event: RequestEvent): void {
    if (this.#inbox.push(event) === 1) this.#schedule(0);
  }

  #schedule(delay: number): void {
    this.#cancelStep();
    this.#cancelStep = this.#options.timeline.after(nanoseconds(delay), () => this.#step());
  }

  #step(): void {
    if (this.#running === null) return;
    const { supervisor, sockets } = this.#running;
    const { timeline, log, onEnd } = this.#options;
    const now = timeline.now();
    const { events, next, end } = supervisor.step({ monotonic: now, wall: now }, this.#inbox.splice(0));
    if (next !== null) this.#schedule(Math.max(1, next - now));
    for (const event of events) {
      if (event.kind === eventKinds.disk) this.#disk.handle(event);
      else if (event.number > standardStreams.stderr) sockets.handle(event);
      else this.#log.add(this.#decoder.write(event.bytes), log);
    }
    if (end === null) return;
    this.stop();
    onEnd(end, this.#log.tail);
  }
}
