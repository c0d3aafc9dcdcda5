/** The container's end of the channel to the host. */
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { Interruption, UsageError } from '../../core/errors.ts';
import { acceptHandover } from '../control-handover.ts';
import {
  type ContainerMessage,
  type JobResult,
  type HostMessage,
  type HostHandlers,
  type Start,
  messageMark,
} from './protocol.ts';

export interface HostConnection extends Pick<Start, 'job' | 'needs'> {
  readonly services: HostHandlers;
  /** Ends the process. */
  readonly end: (ending: JobResult) => never;
}

/** Gives this process the variables, output and signals of the host's process. It exits when the host does. */
export async function connectToHost(): Promise<HostConnection> {
  // Node writes to a pipe synchronously on Linux, so `process.exit` loses no message.
  const channel = process.stdout;
  const send = (message: ContainerMessage): void => void channel.write(`${messageMark}${JSON.stringify(message)}\n`);
  const pending = new Map<number, { resolve: (value: never) => void; reject: (error: Error) => void }>();
  const start = await new Promise<Start>((resolve) => {
    createInterface({ input: process.stdin })
      .on('close', () => process.exit())
      .on('line', (line) => {
        const message = JSON.parse(line) as HostMessage;
        if (message.kind === 'start') return resolve(message);
        if (message.kind === 'signal') return void process.kill(process.pid, message.signal);
        const request = pending.get(message.id);
        pending.delete(message.id);
        if (message.kind === 'reply') request?.resolve(message.value as never);
        else request?.reject(new (message.isInterruption ? Interruption : UsageError)(message.message));
      });
  });
  acceptHandover(start.handover);
  Object.assign(process.env, start.variables);
  for (const stream of ['stdout', 'stderr'] as const) {
    const decoder = new StringDecoder();
    const output = new Writable({
      write(chunk: Buffer, _encoding, done) {
        send({ kind: 'output', stream, text: decoder.write(chunk) });
        done();
      },
    });
    Object.defineProperty(process, stream, { value: Object.assign(output, start.terminals[stream]) });
  }
  let ending: JobResult | undefined;
  process.on('exit', (code) => send(ending ?? { kind: 'exit', code }));
  let lastId = 0;
  const request =
    (service: keyof HostHandlers) =>
    (...args: unknown[]): Promise<never> =>
      new Promise((resolve, reject) => {
        pending.set(++lastId, { resolve, reject });
        send({ kind: 'request', id: lastId, service, args });
      });
  return {
    job: start.job,
    needs: start.needs,
    services: {
      describeImages: request('describeImages'),
      readImage: request('readImage'),
      compileLab: request('compileLab'),
    },
    end(given) {
      ending = given;
      process.exit();
    },
  };
}
