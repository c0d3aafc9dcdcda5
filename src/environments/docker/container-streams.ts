/** Attaches to the standard streams of a container over a single connection to the engine. */
import { Duplex, PassThrough, type Readable } from 'node:stream';
import type Docker from 'dockerode';
import { HarnessError } from '../../core/errors.ts';
import { emptyBody } from '../container-engine/engine-client.ts';

export interface ContainerStreams {
  /** The container's standard input. It is closed when this stream is ended or when this process dies. */
  readonly stdin: NodeJS.WritableStream;
  readonly stdout: NodeJS.ReadableStream;
  readonly stderr: NodeJS.ReadableStream;
  /** Resolves when there is no more output. */
  readonly ended: Promise<void>;
  close(): void;
}

/** Attaches to the container. Call it before starting the container, so that no output is missed. */
export async function attach(docker: Docker, container: Docker.Container): Promise<ContainerStreams> {
  const stream = await openStreams(docker, container);
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  // The engine multiplexes stdout and stderr into one stream of frames.
  (docker.modem as Modem).demuxStream(stream, stdout, stderr);
  const ended = new Promise<void>((resolve) => {
    const finish = (): void => {
      stdout.end();
      stderr.end();
      resolve();
    };
    stream.on('end', finish);
    stream.on('close', finish);
    stream.on('error', finish);
  });
  return { stdin: stream, stdout, stderr, ended, close: () => (stream as unknown as PassThrough).destroy() };
}

/**
 * Like `container.attach`, but without a request body. dockerode sends the options both in the query and as the body.
 * Some engines (Podman, or Docker behind some proxies) hijack the connection right after the headers and pass the body
 * to the container's standard input, where a node expects its configuration.
 */
function openStreams(docker: Docker, { id }: Docker.Container): Promise<NodeJS.ReadWriteStream> {
  return new Promise((resolve, reject) => {
    const request = {
      method: 'POST',
      path: `/containers/${id}/attach?`,
      options: { stream: true, stdin: true, stdout: true, stderr: true },
      hijack: true,
      isStream: true,
      // Without `file`, dockerode would send a body: either the options or the terminator of an empty chunked body.
      file: emptyBody,
      headers: { 'Content-Type': 'text/plain' },
      statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
    };
    (docker.modem as Modem).dial(request, (error, stream) => {
      if (error !== null) return reject(error);
      if (stream instanceof Duplex) return resolve(stream);
      (stream as Readable).destroy();
      reject(new HarnessError(notUpgraded));
    });
  });
}

const notUpgraded =
  'The engine did not open the standard streams of a container. If it is behind a proxy, configure the proxy to ' +
  'forward the headers Connection and Upgrade, or point DOCKER_HOST at the engine directly.';

interface Modem {
  dial(request: object, callback: (error: Error | null, stream: unknown) => void): void;
  demuxStream(stream: NodeJS.ReadableStream, stdout: NodeJS.WritableStream, stderr: NodeJS.WritableStream): void;
}

/**
 * The restrictions that apply to every container: no Linux capabilities except the listed ones, and no writable paths
 * except its mounts.
 */
export const confinement = (capabilities: readonly string[]): Docker.HostConfig => ({
  CapDrop: ['ALL'],
  CapAdd: [...capabilities],
  SecurityOpt: ['no-new-privileges'],
  ReadonlyRootfs: true,
  // The limit is high enough for a server with one thread per client, but low enough to stop a fork bomb.
  PidsLimit: 4_096,
  Tmpfs: { '/tmp': 'rw,noexec,nosuid,size=64m', '/run': 'rw,noexec,nosuid,size=8m' },
  // The harness writes the output to the run's folder, so the engine need not store it.
  LogConfig: { Type: 'none', Config: {} },
});

/** Options that tie a container to this process: its standard input closes when the attached connection does. */
export const attachedStdio = {
  AttachStdin: true,
  AttachStdout: true,
  AttachStderr: true,
  OpenStdin: true,
  StdinOnce: true,
  Tty: false,
} as const;
