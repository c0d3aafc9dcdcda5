/** Turns the errors of an engine and its client into messages for users. */
import { messageOf } from '../../core/errors.ts';
import { type EngineFailure, type EngineLocation, NoEngine } from './engine-location.ts';

/**
 * Explains why an engine does not respond, and what to do. The raw errors do not clearly distinguish a missing engine,
 * a lack of permission and a bad certificate.
 */
export function explainFailure(error: unknown, location: EngineLocation): EngineFailure {
  const { endpoint, advice: knownAdvice } = location;
  const code = (error as { readonly code?: unknown } | null)?.code;
  const isPodman = endpoint.includes('podman');
  if (error instanceof NoEngine) return { reason: error.reason, advice: error.advice };
  if (code === 'ENOENT')
    return {
      reason: `there is no socket at ${endpoint}`,
      advice:
        knownAdvice ||
        (process.platform === 'darwin'
          ? 'Start Docker Desktop, OrbStack or Colima. To install one: brew install colima docker docker-compose && colima start'
          : `Install Docker, start it (${dockerStart}), or set DOCKER_HOST.`),
    };
  if (code === 'EACCES' || code === 'EPERM')
    return {
      reason: `access to the socket ${endpoint} was denied`,
      advice: isPodman
        ? 'Start a rootless engine: systemctl --user start podman.socket.'
        : 'Add yourself to the docker group (sudo usermod -aG docker $USER) and log in again, or run a rootless engine.',
    };
  if (code === 'ECONNREFUSED')
    return {
      reason: `nothing is listening at ${endpoint}`,
      advice: knownAdvice || `The socket is stale. Start the engine (${isPodman ? podmanStart : dockerStart}).`,
    };
  if (isTimeout(error))
    return {
      reason: `${endpoint} did not respond in time`,
      advice: knownAdvice || 'Run docker info to check whether the engine is hung.',
    };
  return explainMessage(engineMessage(error), String(code), location);
}

const dockerStart =
  process.platform === 'darwin' ? 'open -a Docker, orb start or colima start' : 'sudo systemctl start docker';
const podmanStart = 'systemctl --user start podman.socket';

function explainMessage(message: string, code: string, { endpoint, tls, advice }: EngineLocation): EngineFailure {
  if (tls === null && /HTTP request to an HTTPS server/i.test(message))
    return {
      reason: `the engine at ${endpoint} requires TLS`,
      advice: 'Set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH.',
    };
  if (tls !== null && tlsCodes.test(code))
    return {
      // Extract the reason from OpenSSL's message, whose other colon-separated fields are source locations.
      reason: `the TLS connection to ${endpoint} failed: ${/:SSL routines:[^:]*:([^:]+):/.exec(message)?.[1] ?? message}`,
      advice: `Check ca.pem, cert.pem and key.pem in ${tls.certificates}, or set DOCKER_CERT_PATH to another folder.`,
    };
  return { reason: `${endpoint}: ${message}`, advice: advice || 'Try docker info, which connects to the same engine.' };
}

/** Error codes of OpenSSL and Node for problems with a certificate or a TLS connection. */
const tlsCodes = /^(?:ERR_(?:TLS|SSL|OSSL)|EPROTO|CERT_|SELF_SIGNED|DEPTH_ZERO|UNABLE_TO|INVALID_CA|HOSTNAME_MISMATCH)/;

/** Returns the engine's own error message, without the prefix that dockerode adds. */
export const engineMessage = (thrown: unknown): string =>
  messageOf(thrown)
    .replace(/^\(HTTP code \d+\) [\w ]+ - (?=\S)/, '')
    .trim();

/**
 * Whether the error is a timeout. Node may report one as an AbortError, even if the signal's reason is a TimeoutError.
 */
const isTimeout = (error: unknown): boolean =>
  error instanceof Error && (error.name === 'TimeoutError' || error.name === 'AbortError');
