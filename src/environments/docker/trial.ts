/**
 * A throwaway node and its network sidecar, on which `harness doctor` tries faults. As in a run, the sidecar owns the
 * network namespace and the node only joins it. Both containers carry the labels of a run, so if the harness is killed,
 * its next start removes them. Their programs are JavaScript strings, which the image's Node.js evaluates.
 */
import { threadId } from 'node:worker_threads';
import type Docker from 'dockerode';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { clockVariables } from '../real/faketime.ts';
import { type Engine, abortable } from '../container-engine/engine.ts';
import { type Images, dataDirectory } from './images/images.ts';
import { runLabels, currentOwner, removeRun } from '../container-engine/leftovers.ts';

export interface CommandResult {
  readonly code: number;
  readonly output: string;
  readonly stderr: string;
}

export interface Clocks {
  /** The node's wall clock. This and the monotonic clock are in milliseconds. */
  readonly wall: number;
  readonly monotonic: number;
}

const nodeProgram = '/usr/local/bin/node';
const timeoutMs = 600;

export class Trial implements AsyncDisposable {
  readonly #engine: Engine;
  readonly #run: string;
  readonly #signal: AbortSignal;
  readonly sidecar: Docker.Container;
  readonly node: Docker.Container;

  private constructor(
    engine: Engine,
    run: string,
    parts: readonly [Docker.Container, Docker.Container],
    signal: AbortSignal,
  ) {
    this.#engine = engine;
    this.#run = run;
    this.#signal = signal;
    [this.sidecar, this.node] = parts;
  }

  /** Starts both containers. On failure, removes them and rejects. */
  static async start(engine: Engine, images: Images, signal: AbortSignal): Promise<Trial> {
    const run = `doctor-${process.pid}-${threadId}-${Date.now().toString(36)}`;
    try {
      const sidecar = await abortable(createSidecar(engine.docker, images, run), signal);
      await abortable(sidecar.start(), signal);
      const node = await abortable(createNode(engine.docker, images, run, sidecar.id), signal);
      await abortable(node.start(), signal);
      return new Trial(engine, run, [sidecar, node], signal);
    } catch (error) {
      await removeRun(engine.docker, run);
      throw error;
    }
  }

  /** Runs a command in the sidecar, which has the privilege to change the shared network. */
  async execute(command: readonly string[]): Promise<CommandResult> {
    const execution = await abortable(
      this.sidecar.exec({ Cmd: [...command], AttachStdout: true, AttachStderr: true }),
      this.#signal,
    );
    const stream = await abortable(execution.start({}), this.#signal);
    const output = new PassThrough();
    const stderr = new PassThrough();
    this.#engine.docker.modem.demuxStream(stream, output, stderr);
    stream.on('end', () => (output.end(), stderr.end()));
    const outputs = await abortable(Promise.all([text(output), text(stderr)]), this.#signal);
    const { ExitCode: code } = await abortable(execution.inspect(), this.#signal);
    return { code: code ?? -1, output: outputs[0].trim(), stderr: outputs[1].trim() };
  }

  /** Opens a new connection to the node and returns its clocks, or `silent` or `refused`. */
  async request(line: string = 'hello'): Promise<Clocks | 'silent' | 'refused'> {
    const { output } = await this.execute([nodeProgram, '-e', trialClient, String(timeoutMs), line]);
    return output.startsWith('{') ? (JSON.parse(output) as Clocks) : output === 'refused' ? 'refused' : 'silent';
  }

  /** Reports whether the node responds. Retries for a while, because the node may still be starting. */
  async isResponding(): Promise<boolean> {
    for (let attempt = 0; attempt < 12; attempt++) {
      const response = await this.request();
      if (typeof response === 'object') return true;
      // A refused connection fails immediately, so back off before retrying. After a timeout, no further delay is
      // needed.
      if (response === 'refused') await this.execute([nodeProgram, '-e', 'setTimeout(() => {}, 100)']);
    }
    return false;
  }

  async address(): Promise<string | null> {
    const { NetworkSettings: settings } = await abortable(this.sidecar.inspect(), this.#signal);
    return Object.values(settings.Networks)[0]?.IPAddress ?? null;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await removeRun(this.#engine.docker, this.#run);
  }
}

function createSidecar(docker: Docker, images: Images, run: string): Promise<Docker.Container> {
  return docker.createContainer({
    Image: images.holder,
    Entrypoint: [nodeProgram, '-e', trialSidecar],
    Cmd: [],
    Labels: { ...runLabels(run, currentOwner()) },
    HostConfig: { ...confined(), CapAdd: ['NET_ADMIN'] },
  });
}

function createNode(docker: Docker, images: Images, run: string, sidecar: string): Promise<Docker.Container> {
  const clock = images.faketime === null ? {} : clockVariables(images.faketime, clockFile);
  return docker.createContainer({
    Image: images.node,
    Entrypoint: [nodeProgram, '-e', trialServer],
    Cmd: [],
    Env: Object.entries(clock).map(([name, value]) => `${name}=${value}`),
    Labels: { ...runLabels(run, currentOwner()) },
    HostConfig: { ...confined(), NetworkMode: `container:${sidecar}` },
  });
}

const confined = (): Docker.HostConfig => ({
  CapDrop: ['ALL'],
  SecurityOpt: ['no-new-privileges'],
  ReadonlyRootfs: true,
  Tmpfs: { '/tmp': '', [dataDirectory]: '' },
});

export const trialPort = 7000;
const clockFile = '/data/clock';

/**
 * Source of the trial node. It responds to every connection with its wall and monotonic clocks. If the request is a
 * line such as `clock +60s x1.0`, it first writes that setting to the clock file.
 */
const trialServer: string = `
const { createServer } = require('node:net');
const { writeFileSync } = require('node:fs');
const { networkInterfaces } = require('node:os');
const setClock = (text) => writeFileSync('${clockFile}', text + '\\n');
setClock('+0s x1.0');
const answer = (socket) => {
  socket.on('error', () => {});
  socket.once('data', (bytes) => {
    const clock = /^clock (.+)$/m.exec(String(bytes))?.[1];
    if (clock !== undefined) setClock(clock);
    socket.end(JSON.stringify({ wall: Date.now(), monotonic: performance.now() }));
  });
};
for (const { address, family } of Object.values(networkInterfaces()).flat())
  if (family === 'IPv4') createServer(answer).listen(${trialPort}, address);
`;

/** Source of the trial sidecar. It idles until it is killed, so that the trial can run commands in its container. */
const trialSidecar = `setInterval(() => {}, 1e6);`;

/**
 * Source of the trial client. Its arguments are a timeout in milliseconds and the line to send. It prints the response,
 * `silent` or `refused`.
 */
const trialClient: string = `
const [within, line] = process.argv.slice(1);
const { connect } = require('node:net');
const say = (text) => process.stdout.write(text, () => process.exit(0));
setTimeout(() => say('silent'), Number(within));
let heard = '';
connect(${trialPort}, '127.0.0.1', function () { this.write(line + '\\n'); })
  .on('data', (bytes) => (heard += bytes))
  .on('end', () => say(heard))
  .on('error', () => say('refused'));
`;
