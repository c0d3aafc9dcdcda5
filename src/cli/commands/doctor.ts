/** `harness doctor`: probes every environment and fault, and explains how to fix the ones that do not work here. */
import { readTarget } from '../../campaigns/kubernetes-target.ts';
import { describeVersion, isWindows, noNodesOnWindows } from '../../campaigns/installation.ts';
import { UsageError } from '../../core/errors.ts';
import { wrap } from '../../core/wrap.ts';
import { unknownName } from '../../core/suggest.ts';
import { type FaultSupport, type Capabilities, unusable } from '../../environments/capabilities.ts';
import { dockerCapabilities } from '../../environments/docker/docker-capabilities.ts';
import { type PullPolicy, resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import { kubernetesCapabilities } from '../../environments/kubernetes/capabilities.ts';
import { localCapabilities } from '../../environments/local/local-capabilities.ts';
import { simulatedCapabilities } from '../../environments/simulation/simulation.ts';
import { type FlagValues, readOptions } from '../../frontend/options/flag.ts';
import { kubernetes } from '../../frontend/options/shared-flags.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { readString } from '../flag-values.ts';
import { describePlacements } from './doctor-simulation.ts';

type Probe = (progress: (line: string) => void, signal: AbortSignal, pull: PullPolicy) => Promise<Capabilities>;

const exceptOnWindows =
  (environment: Capabilities['environment'], probe: Probe): Probe =>
  async (...given) =>
    isWindows() ? unusable(environment, noNodesOnWindows.summary, noNodesOnWindows.advice) : await probe(...given);

/** The probe of each environment, in the order in which environments are preferred for a run. */
const probes: { readonly [environment: string]: Probe } = {
  docker: exceptOnWindows('docker', (progress, signal, pull) => dockerCapabilities({ pull, progress, signal })),
  local: exceptOnWindows('local', localCapabilities),
  sim: async (progress, signal, pull) => ({
    ...simulatedCapabilities(),
    facts: await describePlacements({ pull, progress, signal }),
  }),
};

/**
 * Resolves to exit code 0 if the environment given with `--env` is usable. Without `--env`, one usable environment with
 * real nodes is enough. Otherwise resolves to 2.
 */
export async function doctorCommand(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const stray = ['workload', 'node-count', 'set', 'seed'].find((flag) => flags[flag] !== undefined);
  if (stray !== undefined) throw new UsageError(`--${stray} needs a system. Add --system NAME, or remove --${stray}.`);
  const wanted = readString(flags, 'env');
  const target = readTarget({ ...readOptions(kubernetes, flags), env: wanted });
  if (wanted !== undefined && target === null && !Object.hasOwn(probes, wanted))
    throw unknownName('environment', wanted, [...Object.keys(probes), 'kubernetes']);
  const pull = resolvePullPolicy(readString(flags, 'pull'));
  const found = await interruptible(
    { note },
    async (signal) => {
      if (target !== null) return [await kubernetesCapabilities(target, signal)];
      const all: Capabilities[] = [];
      for (const [name, probe] of Object.entries(probes))
        if (wanted === undefined || wanted === name) all.push(await probe(note, signal, pull));
      return all;
    },
    'Interrupted: cleaning up after the checks.',
  );
  const sections = [`harness ${describeVersion()}`, ...found.map(formatCapabilities)];
  print(flags['json'] === true ? JSON.stringify(found, null, 2) : sections.join('\n\n'));
  return found.some(({ usable, environment }) => usable && (wanted !== undefined || environment !== 'sim')) ? 0 : 2;
}

export function formatCapabilities({ environment, usable, summary, advice, facts, faults }: Capabilities): string {
  return [
    `--env ${environment} ${usable ? 'can be used' : 'cannot be used'}`,
    ...wrap(summary, 2, width),
    ...(advice === null
      ? []
      : advice.split('\n').flatMap((line, at) => wrap(at === 0 ? `Fix: ${line}` : line, 2, width))),
    ...facts.flatMap((fact) => wrap(fact, 2, width)),
    ...faults.flatMap(formatFault),
  ].join('\n');
}

const formatFault = ({ fault, can, seen, advice }: FaultSupport): readonly string[] => {
  const [first = '', ...rest] = wrap(seen, 23, width);
  return [
    `  ${can ? 'yes' : ' no'}  ${fault.padEnd(16)}${first.trimStart()}`,
    ...rest,
    ...(advice === null ? [] : wrap(`Fix: ${advice}`, 23, width)),
  ];
};

const width = 110;
