/** Generates the table of where each fault works, by planning a run for each fault, environment and kind of node. */
import { markdownTable } from '../../src/campaigns/measure/markdown-table.ts';
import { catalogue, programCatalogue } from '../../src/catalogue/built-in.ts';
import { UsageError } from '../../src/core/errors.ts';
import { listLimitations } from '../../src/environments/kubernetes/kubernetes.ts';
import { podFaultKinds } from '../../src/environments/kubernetes/pod-faults.ts';
import { scriptedKinds } from '../../src/environments/attached/fault-script.ts';
import { dockerFaultSupport } from '../../src/environments/docker/docker-limitations.ts';
import { localFaultSupport } from '../../src/environments/local/local.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import type { Catalogue } from '../../src/run/plan/catalogue.ts';
import { type EnvironmentChoice, expand } from '../../src/run/plan/expand.ts';
import { stores } from '../../systems/stores/index.ts';

const reason = 'the page is being generated';
const sim = { ...simulation(), reason };
const local = { name: 'local', ...localFaultSupport, reason } as const;
const docker = { name: 'docker', ...dockerFaultSupport, reason } as const;
const kubernetes = {
  name: 'kubernetes',
  faults: podFaultKinds,
  limitations: listLimitations({ context: '', namespace: '' }, new Map()),
  reason,
} as const;
const attached = { name: 'attached', faults: new Set(scriptedKinds), limitations: new Map(), reason } as const;

export const kinds: readonly (readonly [
  title: string,
  parts: Catalogue,
  environments: readonly EnvironmentChoice[],
])[] = [
  ['protocol', catalogue, [sim, local, docker]],
  ['node program', programCatalogue('program', { path: '', args: [] }), [sim, local]],
  ['store', { ...catalogue, systems: stores }, [sim, local, docker, kubernetes, attached]],
];

/** Returns why a run refuses the fault, or null if it accepts it. */
export function findRefusal(
  nemesis: string,
  system: string,
  parts: Catalogue,
  environment: EnvironmentChoice,
): string | null {
  const workload = parts.systems[system]?.kind === 'program' ? 'lin-kv' : undefined;
  try {
    expand({ system, nemesis: [nemesis], seed: 1, upgradeFrom: '/old', workload }, environment, parts);
    return null;
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}

const isPossible = (nemesis: string, parts: Catalogue, environment: EnvironmentChoice): boolean =>
  Object.keys(parts.systems).some((system) => findRefusal(nemesis, system, parts, environment) === null);

const listSupport = (nemesis: string): readonly string[] =>
  kinds.map(([, parts, environments]) => {
    const names = environments.filter((one) => isPossible(nemesis, parts, one)).map(({ name }) => name);
    return names.join(', ').replace('attached', 'running') || 'none';
  });

export function faultSupportSections(): readonly string[] {
  const rows = Object.values(catalogue.nemeses).flatMap(({ name, variants, needs }) => {
    if (needs.length === 0) return [];
    const usual = listSupport(name);
    const exceptions = variants
      .map((variant) => [`\`${name}:${variant.name}\``, ...listSupport(`${name}:${variant.name}`)])
      .filter(([, ...cells]) => cells.join() !== usual.join());
    return [[`\`${name}\``, ...usual], ...exceptions];
  });
  return [
    '## Which faults work where',
    'Each cell lists the values of `--env` in which a kind of node supports the fault. `running` is a [running cluster](../guides/running-clusters.md) whose script offers it. A [variant](#variants) has its own row only if it differs from its nemesis.',
    markdownTable([['`--nemesis`', ...kinds.map(([title]) => title)], ...rows]).join('\n'),
    '### Requirements',
    '`harness doctor` checks these on your machine. `harness test` names the variants of a nemesis that it leaves out.',
    [
      '- `sim`: node programs and stores need Linux and a C compiler, or else Docker for the [control container](platforms.md#the-control-container).',
      '- `local`: for a store, every fault but `kill`, `stop`, `upgrade`, `pause`, `admin`, `membership` and `disk:corrupt` needs root on Linux.',
      '- `disk:slow` on local processes needs `io.max` of cgroup v2, or the `blkio` controller of v1. With v2, harness enables the `io` controller in the root cgroup. In runs with disk or power faults, each node then gets a top-level cgroup, so the CPU and memory limits of your session do not apply to it.',
      '- `clock` on real nodes needs libfaketime. A store must also define `clock`, and its server must get the time from the C library, which Go programs do not. If the machine is too busy to read a clock precisely enough, the fault stays unconfirmed.',
      '- In containers, and for a store on local processes, `packets:delay` needs netem in the kernel, and `packets:rate` needs htb.',
      '- `pause` on a rootless engine needs cgroup v2 and a cgroup delegated by systemd.',
      '- `admin` needs [admin functions](faults.md#admin-calls).',
      '- `upgrade` needs [an old version](store-reference.md#graceful-stops-and-upgrades).',
      '- `membership` needs a system that supports it; for a store, `members` and `setMembers`. `zone` variants need a system with zones, and `clock:within-bound` one with a bound on the clock error.',
    ].join('\n'),
  ];
}
