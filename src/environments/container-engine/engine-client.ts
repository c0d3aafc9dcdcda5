/** Creates the client for an engine, and limits how long its requests may take. */
import { readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import Docker from 'dockerode';
import { messageOf, HarnessError } from '../../core/errors.ts';
import { type EngineLocation, NoEngine, type Tls } from './engine-location.ts';

/**
 * Creates a client without connecting. All options are set explicitly, because dockerode would otherwise read Docker's
 * environment variables itself.
 */
export function clientFor({ endpoint, tls }: EngineLocation): Docker {
  const socketPath = /^(?:unix|npipe):\/\/(.+)$/.exec(endpoint)?.[1];
  if (socketPath !== undefined) return open({ socketPath, host: undefined });
  const { protocol, hostname: host, port, username } = new URL(endpoint);
  // Suppress the warning about dockerode's use of `url.parse` for a host, because users cannot act on it.
  process.noDeprecation ||= true;
  if (protocol === 'ssh:') {
    // Node refuses the ssh URLs that dockerode builds from `host`, so give `host` the scheme http. ssh2 still connects
    // to `hostname`, which overrides `host`.
    const sshOptions = { hostname: host, agent: process.env['SSH_AUTH_SOCK'] };
    return open({ protocol: 'ssh', host: `http://${host}`, port, username, sshOptions });
  }
  return open(tls === null ? { protocol: 'http', host, port } : { protocol: 'https', host, port, ...tlsOptions(tls) });
}

function open(options: object): Docker {
  try {
    return new Docker(options);
  } catch (error) {
    // The constructor can fail because dockerode reads the three certificate files in DOCKER_CERT_PATH regardless of
    // the options.
    throw new NoEngine(`DOCKER_CERT_PATH is not a folder of certificates: ${messageOf(error)}`, certificateAdvice);
  }
}

function tlsOptions({ certificates, isVerified }: Tls): object {
  const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => readCertificate(join(certificates, name)));
  return { ca, cert, key, ...(isVerified ? {} : { agent: new Agent({ rejectUnauthorized: false }) }) };
}

const certificateAdvice =
  'Make sure that the folder contains ca.pem, cert.pem and key.pem, and that you can read them.';

/** Returns undefined if the file does not exist. Node then uses its default CAs, or sends no client certificate. */
function readCertificate(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new NoEngine(`a certificate cannot be read: ${messageOf(error)}`, certificateAdvice);
  }
}

/**
 * The default timeout for a request. It is generous because starting a container takes many seconds on a busy machine.
 */
const defaultTimeoutMs = 60_000;

interface EngineRequest {
  readonly method: string;
  readonly path: string;
  /** The request body, which may be large. */
  readonly file?: unknown;
  abortSignal?: AbortSignal | undefined;
}

type Callback = (error: unknown, response: unknown) => void;

interface Modem {
  dial(request: EngineRequest, callback: Callback): void;
}

/**
 * Patches the client so that its requests reject after `limit` milliseconds without a response, and returns the client.
 * An unresponsive engine could otherwise keep a run from ending. dockerode's own timeout is unsuitable: it measures
 * inactivity, so it would also abort requests that are legitimately idle.
 */
export function withRequestTimeout(docker: Docker, endpoint: string, limit: number = defaultTimeoutMs): Docker {
  const modem = docker.modem as Modem;
  const dial = modem.dial.bind(modem);
  modem.dial = (request, callback) => {
    if (hasOwnTimeout(request)) return dial(request, callback);
    const controller = new AbortController();
    const timer = setTimeout(() => controller.abort(), limit);
    const what = `${request.method} ${request.path.split('?', 1)[0]}`;
    request.abortSignal = controller.signal;
    dial(request, (error, response) => {
      clearTimeout(timer);
      const hasTimedOut = controller.signal.aborted;
      callback(
        hasTimedOut ? new HarnessError(describeTimeout(endpoint, limit, what)) : error,
        hasTimedOut ? null : response,
      );
    });
  };
  return docker;
}

/**
 * Pass this as the `file` of a request to send no body. Unlike any other `file`, this one does not count as an upload,
 * so the request keeps the normal timeout.
 */
export const emptyBody: Buffer = Buffer.alloc(0);

/**
 * Reports whether the caller sets the request's timeout itself. That is the case for requests with an abort signal and
 * for uploads (builds and imports).
 */
const hasOwnTimeout = ({ abortSignal, file }: EngineRequest): boolean =>
  abortSignal !== undefined || (file !== undefined && file !== emptyBody);

const describeTimeout = (endpoint: string, limit: number, what: string): string =>
  `The engine at ${endpoint} did not respond within ${limit / 1000} s (${what})`;
