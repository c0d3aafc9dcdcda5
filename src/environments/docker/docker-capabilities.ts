/**
 * Detects the capabilities of the Docker environment for `harness doctor`. Each fault is injected into a trial node,
 * confirmed and healed, and the recovery is confirmed as well.
 */
import { MachineError } from '../../core/machine-error.ts';
import { type Capabilities, type FaultSupport, supported, unsupported, unusable } from '../capabilities.ts';
import { dial } from '../real/tcp-probes.ts';
import { engineMessage } from '../container-engine/engine-failure.ts';
import { type Engine, type EngineFacts, probeEngine, abortable, pauseAdvice } from '../container-engine/engine.ts';
import {
  disciplines,
  noDiscipline,
  noDiskFaults,
  noFaketime,
  maskedByTcp,
  noPause,
  noPowerLoss,
} from './docker-limitations.ts';
import { type Images, ensureImages } from './images/images.ts';
import type { PullPolicy } from './images/pull-policy.ts';
import { reapDeadRuns } from '../container-engine/leftovers.ts';
import { trialPort, Trial, type CommandResult } from './trial.ts';

export interface CapabilityOptions {
  readonly pull: PullPolicy;
  /** Called with the progress of slow steps, such as building images. */
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
}

/** The timeout for all trials together. Image builds have their own timeouts. */
const trialsTimeoutMs = 60_000;

/** Rejects only if the signal is aborted. */
export async function dockerCapabilities({ pull, progress, signal }: CapabilityOptions): Promise<Capabilities> {
  const probe = await probeEngine();
  if (!probe.available) return unusable('docker', `No Docker engine: ${probe.reason}.`, probe.advice);
  const about = describeEngine(probe.facts);
  let images: Images;
  try {
    images = await ensureImages(probe, { pull, progress, signal });
  } catch (error) {
    signal.throwIfAborted();
    const [summary = '', ...rest] = engineMessage(error).split('\n');
    return unusable('docker', `${about} No images: ${summary}`, rest.join('\n'));
  }
  return tryAll(probe, images, about, signal);
}

async function tryAll(engine: Engine, images: Images, about: string, signal: AbortSignal): Promise<Capabilities> {
  const limited = AbortSignal.any([signal, AbortSignal.timeout(trialsTimeoutMs)]);
  const facts = [
    `This engine was chosen because ${engine.location.because}.`,
    `The images were built from ${images.origin}.`,
    ...engineCaveats(engine.facts),
  ];
  try {
    // Remove the containers of an earlier `harness doctor` that was killed.
    await abortable(reapDeadRuns(engine), limited);
    await using trial = await Trial.start(engine, images, limited);
    if (!(await trial.isResponding()))
      return unusable('docker', `${about} ${await explainSilence(trial)}`, restartAdvice, facts);
    return {
      environment: 'docker',
      usable: true,
      summary: about,
      advice: null,
      facts: [...facts, await describeReach(trial, engine.facts)],
      faults: await tryFaults(trial, engine.facts, images),
    };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof MachineError) return unusable('docker', `${about} The check failed.`, error.message, facts);
    return unusable('docker', `${about} The check failed: ${engineMessage(error)}.`, restartAdvice, facts);
  }
}

async function tryFaults(trial: Trial, facts: EngineFacts, images: Images): Promise<readonly FaultSupport[]> {
  return [
    await tryPartition(trial),
    await tryKill(trial),
    await tryPause(trial, facts),
    await tryClock(trial, images),
    supported('membership', 'only for systems that support membership changes'),
    ...(await tryShaping(trial)),
    maskedByTcp('loss'),
    noPowerLoss,
    noDiskFaults,
  ];
}

const restartAdvice = "Check docker info and the engine's log. Restarting the engine often helps.";

async function explainSilence(trial: Trial): Promise<string> {
  const { State: state } = await trial.node.inspect();
  const log = await trial.node.logs({ stdout: true, stderr: true, tail: 5 });
  // Strip the binary headers of the engine's log frames.
  const output = log
    .toString()
    .replaceAll(/[^\n\x20-\x7e]/g, '')
    .trim();
  return state.Running
    ? 'A test node started but did not respond.'
    : `A test node exited with code ${state.ExitCode}: ${output || 'no output'}.`;
}

const describeEngine = (facts: EngineFacts): string =>
  `${facts.product} ${facts.version} at ${facts.endpoint}: ${facts.system}, kernel ${facts.kernel}, ${facts.os}/${facts.architecture}, ` +
  `cgroup v${facts.cgroup}${facts.rootless ? ', rootless' : ''}, ${facts.cpus} CPUs, ${Math.round(facts.memory / 1e9)} GB.`;

function engineCaveats(facts: EngineFacts): readonly string[] {
  return [
    ...(facts.desktop ? ['The engine runs in a virtual machine, so client ports are published on loopback.'] : []),
    ...(facts.remote ? ['The engine is remote, so measured latencies include the network round trip.'] : []),
    ...(facts.rootless && facts.cgroup === 1
      ? [
          'A rootless engine ignores memory and CPU limits under cgroup v1. Boot with systemd.unified_cgroup_hierarchy=1.',
        ]
      : []),
  ];
}

/**
 * Describes how clients will connect to containers. The containers' IP addresses are reachable on Linux, but not if the
 * engine runs in a virtual machine.
 */
async function describeReach(trial: Trial, facts: EngineFacts): Promise<string> {
  const address = await trial.address();
  const reached = address !== null && address !== '' && (await dial(address, trialPort, 1_000)) === 'connected';
  if (reached) return 'Clients connect directly to the IP addresses of the containers.';
  // docker-cluster.ts uses the same rule to choose between published ports and tunnels.
  const isPublished = facts.desktop && !facts.remote;
  const route = isPublished ? 'use ports published on loopback' : 'tunnel through the engine';
  return `Container IP addresses are not reachable from this machine, so clients ${route}.`;
}

const isResponse = (heard: unknown): boolean => typeof heard === 'object';

async function tryPartition(trial: Trial): Promise<FaultSupport> {
  const errors: string[] = [];
  for (const variant of ['iptables-nft', 'iptables-legacy', 'iptables']) {
    const rule = ['INPUT', '-s', '127.0.0.1/32', '-p', 'tcp', '--dport', String(trialPort), '-j', 'DROP'];
    const added = await trial.execute([variant, '-w', '-A', ...rule]);
    if (added.code !== 0) {
      errors.push(`${variant}: ${formatError(added)}`);
      continue;
    }
    const cut = await trial.request();
    await trial.execute([variant, '-w', '-D', ...rule]);
    if (cut !== 'silent')
      return unsupported('partition', `${variant} accepted a DROP rule but dropped no packets`, rulesAdvice);
    if (isResponse(await trial.request()))
      return supported('partition', `${variant} blocked a connection, and allowed the next one after healing`);
    return unsupported('partition', `${variant} still drops packets after its rule was removed`, rulesAdvice);
  }
  return unsupported('partition', errors.join('; '), rulesAdvice);
}

const rulesAdvice =
  'The engine\'s kernel needs nf_tables or ip_tables. On its host, run "sudo modprobe -a nf_tables nft_compat xt_tcpudp" or "sudo modprobe -a ip_tables iptable_filter".';

async function tryKill(trial: Trial): Promise<FaultSupport> {
  try {
    await trial.node.kill();
    if (isResponse(await trial.request())) return unsupported('kill', 'a killed node still responded', engineLogAdvice);
    await trial.node.start();
    if (!(await trial.isResponding()))
      return unsupported('kill', 'a killed node did not respond after a restart', engineLogAdvice);
    return supported('kill', 'a killed node stopped responding, and responded again after a restart');
  } catch (error) {
    return unsupported('kill', engineMessage(error), engineLogAdvice);
  }
}

const engineLogAdvice = "Check the engine's log.";

async function tryPause(trial: Trial, facts: EngineFacts): Promise<FaultSupport> {
  const advice = pauseAdvice(facts);
  try {
    await trial.node.pause();
    const paused = await trial.request();
    await trial.node.unpause();
    if (isResponse(paused)) return unsupported('pause', 'a paused node still responded', advice);
    if (!(await trial.isResponding()))
      return unsupported('pause', 'a paused node did not respond after it was resumed', advice);
    return supported('pause', 'a paused node stopped responding, and responded again once resumed');
  } catch (error) {
    return noPause(error, facts);
  }
}

/** The size of the clock jump. It is much longer than the time between two requests. */
const jumpMs = 60_000;

async function tryClock(trial: Trial, images: Images): Promise<FaultSupport> {
  if (images.faketime === null) return noFaketime;
  const before = await trial.request();
  const bumped = await trial.request(`clock +${jumpMs / 1000}s x1.0`);
  const healed = await trial.request('clock +0s x1.0');
  if (typeof before === 'string' || typeof bumped === 'string' || typeof healed === 'string')
    return unsupported('clock', 'a node did not respond under libfaketime', faketimeAdvice);
  const offset = ({ wall, monotonic }: typeof before): number => wall - monotonic;
  const moved = offset(bumped) - offset(before);
  if (Math.abs(moved - jumpMs) > jumpMs / 60)
    return unsupported('clock', `a 60 s jump moved the wall clock by ${(moved / 1000).toFixed(1)} s`, faketimeAdvice);
  if (Math.abs(offset(healed) - offset(before)) > jumpMs / 60)
    return unsupported('clock', 'a wall clock jump could not be undone', faketimeAdvice);
  return supported('clock', 'libfaketime moved the wall clock by 60 s and back, without affecting the monotonic clock');
}

const faketimeAdvice =
  'The libfaketime in these images does not work with their version of Node. Choose another base with harness images --base IMAGE.';

async function tryShaping(trial: Trial): Promise<readonly FaultSupport[]> {
  const attempt = async (type: keyof typeof disciplines, discipline: string): Promise<FaultSupport> => {
    const added = await trial.execute(['tc', 'qdisc', 'add', 'dev', 'lo', 'root', ...discipline.split(' ')]);
    const missing = noDiscipline(type);
    if (added.code !== 0) return { ...missing, seen: `${missing.seen} (tc: ${formatError(added)})` };
    await trial.execute(['tc', 'qdisc', 'del', 'dev', 'lo', 'root']);
    return supported(missing.fault, `the kernel supports the ${disciplines[type]} queueing discipline`);
  };
  return [await attempt('delay', 'netem delay 1ms'), await attempt('rate', 'handle 1: htb default 0')];
}

const formatError = ({ code, stderr, output }: CommandResult): string =>
  (stderr || output || `exit code ${code}`).replaceAll(/\s*\n\s*/g, ' ');
