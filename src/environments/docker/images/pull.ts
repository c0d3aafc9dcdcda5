/** Pulls images with the user's credentials. */
import { execa } from 'execa';
import { runEngineCommand } from '../../container-engine/engine-command.ts';
import type { Engine } from '../../container-engine/engine.ts';
import { type BuildOptions, followProgress, hashImage } from './build.ts';
import type { PullPolicy } from './pull-policy.ts';
import { waitingFor } from '../../../core/waits.ts';

/** The timeout for a whole pull. The engine gives up much sooner if the registry is unreachable. */
const timeoutMs = 20 * 60_000;

/** The errors of failed pulls by image. The runs of one command do not wait for the same registry again. */
const failures = new WeakMap<Engine, Map<string, unknown>>();

/** Pulls an image unless the engine has it, and returns its `hashImage`. Rejects with the reason on failure. */
export async function ensurePulled(engine: Engine, reference: string, options: BuildOptions): Promise<string> {
  const present = await hashImage(engine.docker, reference);
  if (present !== null) return present;
  if (options.pull === 'never')
    throw new Error('the engine does not have this image, and --pull or HARNESS_PULL is set to never');
  const failed = failures.get(engine) ?? new Map<string, unknown>();
  if (failed.has(reference)) throw failed.get(reference);
  options.progress(`pulling ${reference}`);
  using _ = waitingFor(`${reference} to be pulled`);
  const timeout = AbortSignal.timeout(timeoutMs);
  await pull(engine, reference, AbortSignal.any([options.signal, timeout])).catch((cause: unknown) => {
    options.signal.throwIfAborted();
    const error = timeout.aborted ? new Error(`the pull did not finish within ${timeoutMs / 60_000} minutes`) : cause;
    failures.set(engine, failed.set(reference, error));
    throw error;
  });
  const pulled = await hashImage(engine.docker, reference);
  if (pulled === null) throw new Error('the engine still does not have the image after pulling it');
  return pulled;
}

/** Only the engine's CLI knows the user's credentials. Without it, the pull is anonymous. */
async function pull(engine: Engine, reference: string, signal: AbortSignal): Promise<void> {
  const program = cliName(engine);
  if ((await execa(program, ['--version'], { reject: false, cancelSignal: signal })).failed)
    return await followProgress(engine.docker, await engine.docker.pull(reference, { abortSignal: signal }), signal);
  // Unlike Docker's API, Podman's CLI has no default registry.
  const qualified = /^(?:[^/]*[.:][^/]*|localhost)\//.test(reference) ? reference : `docker.io/${reference}`;
  const words =
    program === 'podman'
      ? [program, '--url', engine.location.endpoint, 'pull', '--quiet', qualified]
      : [program, 'pull', '--quiet', reference];
  await runEngineCommand({ words, failure: `${program} pull failed`, engine, signal });
}

const cliName = ({ facts }: Engine): string => facts.product.toLowerCase();

/** Returns advice for an image that could not be pulled. */
export function pullAdvice(engine: Engine, reference: string, policy: PullPolicy): string {
  const program = cliName(engine);
  const { endpoint, isUnknownToDocker } = engine.location;
  const command = program === 'docker' && isUnknownToDocker === true ? `docker -H ${endpoint}` : program;
  const pulling =
    policy === 'never'
      ? `Run "${command} pull ${reference}" first, or use --pull missing.`
      : `If the registry needs a login, run "${program} login" for it.`;
  return `${pulling}\nWithout a registry, copy the image from another machine with ${program} save and ${program} load.`;
}
