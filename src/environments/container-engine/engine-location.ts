/**
 * Determines where to look for an engine. The order is that of the Docker CLI: DOCKER_HOST, DOCKER_CONTEXT, the current
 * context, the default socket. After those come the sockets of engines that the Docker CLI does not find by itself.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { ignoreErrors, UsageError } from '../../core/errors.ts';
import { pathExists } from '../os/file-access.ts';
import { homeFolder } from '../os/home-folder.ts';

/** Where and how to connect to an engine. It is plain data, so that it can be sent to the janitor process. */
export interface EngineLocation {
  /** The address in the format of DOCKER_HOST, including the port for TCP. */
  readonly endpoint: string;
  /** The TLS settings. Null if the connection is unencrypted, or secured by other means such as SSH. */
  readonly tls: Tls | null;
  /** Completes the sentence "This engine was chosen because ...". */
  readonly because: string;
  /** Advice for the user if the engine does not respond. Empty if the advice depends on the error. */
  readonly advice: string;
  /** True if the `docker` command would not find this socket without `-H`. */
  readonly isUnknownToDocker?: true;
}

export interface Tls {
  /** The folder with ca.pem, cert.pem and key.pem. Any of them may be missing. */
  readonly certificates: string;
  /** Whether to verify the engine's certificate. */
  readonly isVerified: boolean;
}

export interface EngineFailure {
  /** Why the engine cannot be used, as a clause without a final period. */
  readonly reason: string;
  /** What the user should do, in one or more sentences. */
  readonly advice: string;
}

/** Thrown if no engine can be used and the reason is known. */
export class NoEngine extends UsageError implements EngineFailure {
  readonly reason: string;
  readonly advice: string;

  constructor(reason: string, advice: string) {
    super(`${reason}. ${advice}`);
    this.reason = reason;
    this.advice = advice;
  }
}

/**
 * Returns the candidate locations; there is always at least one. If a setting selects an engine, returns only that
 * location. Throws NoEngine if the setting is invalid.
 */
export async function findEngineLocations(
  variables: Variables,
  exists: (path: string) => Promise<boolean> = pathExists,
): Promise<readonly EngineLocation[]> {
  const folder = dockerFolder(variables);
  const tls = readTlsSettings(variables, folder);
  const host = variables['DOCKER_HOST'] ?? '';
  if (host !== '') {
    const advice = 'Check DOCKER_HOST, or unset it to use the local engine.';
    return [{ ...parseEndpoint('DOCKER_HOST', host, tls, advice), because: 'DOCKER_HOST points to it', advice }];
  }
  const given = variables['DOCKER_CONTEXT'] ?? '';
  const name = given === '' ? currentContext(folder) : nonDefaultName(given);
  if (name !== null) return [contextLocation(folder, name, given === '', tls)];
  const because = 'no engine is configured and this is the first socket that responded';
  const all = knownSockets(variables);
  const present = await Promise.all(all.map((socket) => exists(socket.replace(/^\w+:\/\//, ''))));
  const found = all.filter((_, index) => present[index]);
  // If no socket exists, return the default socket, so that the error message can name it.
  return (found.length === 0 ? all.slice(0, 1) : found).map((endpoint) => ({
    endpoint,
    tls: null,
    because,
    advice: '',
    ...(endpoint === all[0] ? {} : { isUnknownToDocker: true }),
  }));
}

function contextLocation(folder: string, name: string, isCurrent: boolean, given: TlsSettings): EngineLocation {
  const [because, advice] = isCurrent
    ? [
        `${name} is the current Docker context`,
        `Start the engine of the current Docker context, ${name}, or switch contexts: docker context use default.`,
      ]
    : [`DOCKER_CONTEXT selects the context ${name}`, 'Check DOCKER_CONTEXT (docker context ls), or unset it.'];
  const context = readContext(folder, name);
  if (context === null)
    throw new NoEngine(
      `the Docker context ${name}, set in ${isCurrent ? join(folder, 'config.json') : 'DOCKER_CONTEXT'}, does not exist`,
      `Available: ${['default', ...contextNames(folder)].join(', ')}. ${isCurrent ? 'Switch contexts: docker context use default.' : advice}`,
    );
  return {
    ...parseEndpoint(`The context ${name}`, context.endpoint, contextTls(context, given), advice),
    because,
    advice,
  };
}

interface TlsSettings extends Tls {
  /** Whether TLS was requested. If false, TLS is used only if the address requires it. */
  readonly isWanted: boolean;
}

/**
 * Reads the TLS settings from the environment. Any non-empty value of DOCKER_TLS_VERIFY or DOCKER_TLS enables TLS, even
 * 0. DOCKER_TLS alone skips certificate verification.
 */
function readTlsSettings(variables: Variables, folder: string): TlsSettings {
  const [verified, unverified] = ['DOCKER_TLS_VERIFY', 'DOCKER_TLS'].map((name) => (variables[name] ?? '') !== '');
  return {
    certificates: variables['DOCKER_CERT_PATH'] || folder,
    isWanted: verified === true || unverified === true,
    isVerified: verified === true || unverified !== true,
  };
}

const contextTls = ({ certificates, skipsVerification }: DockerContext, given: TlsSettings): TlsSettings => ({
  certificates: certificates ?? given.certificates,
  isWanted: given.isWanted || certificates !== null || skipsVerification,
  isVerified: !skipsVerification || (given.isWanted && given.isVerified),
});

/** The default ports of an engine, with and without TLS. */
const securePort = '2376';
const plainPort = '2375';
const defaultSocket = 'unix:///var/run/docker.sock';

function parseEndpoint(
  source: string,
  address: string,
  { isWanted, certificates, isVerified }: TlsSettings,
  advice: string,
): Pick<EngineLocation, 'endpoint' | 'tls'> {
  const endpoint = address.includes('://') ? address : `tcp://${address}`;
  if (endpoint === 'unix://') return { endpoint: defaultSocket, tls: null };
  if (/^(?:unix|npipe):\/\/./.test(endpoint)) return { endpoint, tls: null };
  const url = URL.canParse(endpoint) ? new URL(endpoint) : null;
  if (url === null || !['tcp:', 'http:', 'https:', 'ssh:'].includes(url.protocol) || url.hostname === '')
    throw new NoEngine(`${source} is ${address}, which is not a unix://, tcp:// or ssh:// address`, advice);
  if (url.protocol === 'ssh:') return { endpoint, tls: null };
  const isProtected = isWanted || url.protocol === 'https:' || url.port === securePort;
  const tls = isProtected ? { certificates, isVerified } : null;
  if (url.protocol !== 'tcp:' || url.port !== '') return { endpoint, tls };
  url.port = isProtected ? securePort : plainPort;
  return { endpoint: url.href, tls };
}

/** Returns the well-known sockets: Docker's default, then those of rootless Docker, Docker Desktop and Podman. */
function knownSockets(variables: Variables): readonly string[] {
  if (process.platform === 'win32') return ['npipe:////./pipe/docker_engine'];
  const home = variables['HOME'] || homeFolder();
  const runtime = variables['XDG_RUNTIME_DIR'] || `/run/user/${process.getuid?.()}`;
  const others = [
    join(runtime, 'docker.sock'),
    join(home, '.docker/run/docker.sock'),
    join(home, '.docker/desktop/docker.sock'),
    join(runtime, 'podman/podman.sock'),
    '/run/podman/podman.sock',
  ];
  return [defaultSocket, ...others.map((path) => `unix://${path}`)];
}

export type Variables = { readonly [name: string]: string | undefined };

/**
 * A context of the Docker CLI, which is a named engine. Each context is stored in a folder named after the SHA-256 of
 * its name; see cli/context/store in docker/cli.
 */
export interface DockerContext {
  /** The engine's address, in the format of DOCKER_HOST. */
  readonly endpoint: string;
  /** The folder with ca.pem, cert.pem and key.pem. Null if the context has none. */
  readonly certificates: string | null;
  /** Whether to accept the engine's certificate without verifying it. */
  readonly skipsVerification: boolean;
}

const settingsSchema = v.object({ currentContext: v.optional(v.string()) });
const contextSchema = v.object({
  Name: v.string(),
  Endpoints: v.object({ docker: v.object({ Host: v.string(), SkipTLSVerify: v.optional(v.boolean()) }) }),
});

/** Returns the configuration folder of the Docker CLI. */
const dockerFolder = (variables: Variables): string =>
  variables['DOCKER_CONFIG'] || join(variables['HOME'] || homeFolder(), '.docker');

/**
 * Returns the context selected with `docker context use`, or null for the default. Like Docker, it ignores an
 * unreadable configuration.
 */
export function currentContext(folder: string): string | null {
  const settings = readJson(settingsSchema, join(folder, 'config.json'));
  return nonDefaultName(settings?.currentContext);
}

/** Returns the context name, or null if it is unset or `default`. */
const nonDefaultName = (name: string | undefined): string | null =>
  name === undefined || name === '' || name === 'default' ? null : name;

/** Returns null if the context does not exist or has no Docker endpoint. */
function readContext(folder: string, name: string): DockerContext | null {
  const id = createHash('sha256').update(name).digest('hex');
  const context = readJson(contextSchema, join(folder, 'contexts/meta', id, 'meta.json'));
  if (context === null) return null;
  const { Host: host, SkipTLSVerify: skipsVerification = false } = context.Endpoints.docker;
  const certificates = join(folder, 'contexts/tls', id, 'docker');
  return {
    endpoint: host || 'unix://',
    certificates: existsSync(certificates) ? certificates : null,
    skipsVerification,
  };
}

function contextNames(folder: string): readonly string[] {
  const all = join(folder, 'contexts/meta');
  if (!existsSync(all)) return [];
  const contexts = readdirSync(all).map((id) => readJson(contextSchema, join(all, id, 'meta.json')));
  return contexts.flatMap((context) => (context === null ? [] : [context.Name])).toSorted();
}

/** Reads a JSON file. Returns null if it does not exist or does not match the schema. */
function readJson<Schema extends v.GenericSchema>(schema: Schema, path: string): v.InferOutput<Schema> | null {
  return ignoreErrors(() => v.parse(schema, JSON.parse(readFileSync(path, 'utf8'))));
}
