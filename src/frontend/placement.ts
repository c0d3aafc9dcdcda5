/**
 * Decides whether a simulation or a confined run takes place on this machine or in the control container. A command
 * decides this before it prints or saves anything, so that the container can run it from the start.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isWindows, programName } from '../campaigns/installation.ts';
import { defaultResultsFolder } from '../campaigns/options.ts';
import { type SavedRun, locateRun, openSavedRun, readPlan } from '../campaigns/saved-runs/saved-run.ts';
import type { Definitions } from '../catalogue/configuration.ts';
import type { FileOptions, Selection } from '../catalogue/selection.ts';
import { UnsupportedError, UsageError } from '../core/errors.ts';
import { isInControlContainer } from '../environments/control-handover.ts';
import type { Engine } from '../environments/container-engine/engine.ts';
import type { MachineLimitation } from '../environments/environment.ts';
import { type SupervisedKind, findLimitation } from '../environments/supervisor/limitations.ts';
import { labName } from '../protocol/maelstrom/lab-system.ts';
import { ConfinementUnavailable } from '../run/confinement.ts';
import { findOnPath } from '../run/results/find-on-path.ts';
import { quote, systemArgs } from '../run/plan/command.ts';
import { type Source, isProgramSource } from '../run/plan/plan.ts';
import { ContainerNeeded, type PlacedOptions, type Simulation } from './container-needed.ts';

const switchVariable = 'HARNESS_CONTROL_CONTAINER';

export type Placement =
  | { readonly kind: 'here' }
  /** `cause` follows the word "because". */
  | { readonly kind: 'container'; readonly cause: string; readonly engine: Engine }
  /** `advice` has whole sentences. */
  | { readonly kind: 'nowhere'; readonly cause: string; readonly advice: readonly string[] };

/** `known` is a limitation of this machine that the caller has found. */
export async function choosePlacement(needs: SupervisedKind, known?: MachineLimitation): Promise<Placement> {
  if (isInControlContainer()) return { kind: 'here' };
  const mode = process.env[switchVariable] || 'auto';
  if (!['auto', 'always', 'never'].includes(mode))
    throw new UsageError(`${switchVariable} must be auto, always or never; got "${mode}".`);
  const limitation = known ?? (mode === 'always' ? { cause: `${switchVariable} is always` } : findLimitation(needs));
  if (limitation === null) return { kind: 'here' };
  const { cause, fix }: MachineLimitation = limitation;
  const refuse = (advice: string): Placement => {
    if (mode === 'always') throw new UsageError(`${cause}. ${advice}`);
    return { kind: 'nowhere', cause, advice: [...(fix === undefined ? [] : [`${fix}.`]), advice] };
  };
  if (isWindows()) return refuse('Run harness inside WSL2: wsl --install');
  if (mode === 'never') return refuse(`To continue in a Linux container, unset ${switchVariable}.`);
  const engine = await (await import('../environments/container-engine/engine.ts')).probeEngine();
  const needed = 'harness would continue in a Linux container, but';
  if (!engine.available) return refuse(`${needed} ${engine.reason}. ${engine.advice}`);
  if (engine.facts.remote)
    return refuse(
      `${needed} the engine at ${engine.facts.endpoint} cannot see your files. Use a local one: unset DOCKER_HOST; docker context use default`,
    );
  return { kind: 'container', cause, engine };
}

/**
 * Turns the error of a run that this machine cannot confine into `ContainerNeeded`, or adds why no container can help.
 */
export async function placeUnconfined(error: unknown, options: PlacedOptions): Promise<unknown> {
  if (!(error instanceof ConfinementUnavailable)) return error;
  const { limitation, test } = error;
  const placement = await choosePlacement('store', limitation);
  if (placement.kind === 'here') return error;
  if (placement.kind === 'nowhere')
    return new ConfinementUnavailable({ cause: limitation.cause }, test, placement.advice);
  const simulation = { needs: 'store', options, source: test.plan.source, systems: [test.system] } as const;
  return new ContainerNeeded(simulation, placement.engine, placement.cause);
}

/** The options that the command of a refusal keeps. */
const realTimeFlags = new Map(
  Object.entries({ nemesis: '--nemesis', workload: '--workload', claim: '--claim', nodeCount: '--node-count' }),
);

/** Returns only if the simulation runs on this machine. */
async function place(simulation: Simulation, system: string): Promise<void> {
  const placement = await choosePlacement(simulation.needs);
  if (placement.kind === 'here') return;
  if (placement.kind === 'container') throw new ContainerNeeded(simulation, placement.engine, placement.cause);
  const { needs, source, options } = simulation;
  const flags = Object.entries({ nemesis: ['partition'], ...options }).flatMap(([name, value]) => {
    const flag = realTimeFlags.get(name);
    return flag === undefined || value === undefined ? [] : `${flag} ${quote(String(value))}`;
  });
  // For a store, `test` chooses between containers and processes.
  const environment = needs === 'program' ? ['--env local'] : [];
  const command = [programName(), 'test', ...systemArgs({ system, source }), ...flags, ...environment].join(' ');
  throw new UnsupportedError(
    [
      `The simulation cannot run a ${needs} on this machine, because ${placement.cause}.`,
      ...placement.advice,
      ...(isWindows() ? [] : [`To test on real time instead: ${command}`]),
    ].join('\n'),
  );
}

/**
 * Places a node program or a lab before it is loaded, because this machine may lack its interpreter. `saved` is the
 * program of a saved run.
 */
export async function placeProgram(options: Selection & PlacedOptions, saved: Source | null = null): Promise<void> {
  const { bin, binArg = saved?.args, lab, solution } = options;
  // Loading reports a wrong path, without the wait for an image.
  if ([bin, solution].some((path) => path?.includes('/') === true && !existsSync(path))) return;
  let source = saved;
  if (lab !== undefined || saved?.flag === 'lab') {
    const { readSolution } = await import('../catalogue/lab/solution.ts');
    const path = solution ?? saved?.path ?? '.';
    source = { flag: 'lab', path: existsSync(path) ? readSolution(path).folder : path, defaults: [] };
  } else if (bin !== undefined)
    source = {
      flag: 'bin',
      path: (existsSync(bin) ? null : findOnPath(bin)) ?? resolve(bin),
      args: binArg,
      defaults: [],
    };
  if (source !== null) await place({ needs: 'program', options, source, systems: [] }, labName);
}

/** Places the named systems, after their Compose nodes have been found. Protocols run everywhere. */
export async function placeSystems(
  options: PlacedOptions,
  { catalogue, source }: { readonly catalogue: Definitions['catalogue']; readonly source?: Source | null },
  names: readonly (string | undefined)[],
): Promise<void> {
  const systems = names
    .flatMap((name) => catalogue.systems[name ?? ''] ?? [])
    .filter(({ kind }) => kind !== 'protocol');
  const [first] = systems;
  if (first === undefined) return;
  const needs = first.kind === 'program' ? 'program' : 'store';
  await place({ needs, options, source: source ?? null, systems }, first.name);
}

/** Like `openSavedRun`, but also places a simulated run. */
export async function openPlacedRun(
  given: string | undefined,
  options: FileOptions & PlacedOptions,
): Promise<SavedRun> {
  const path = locateRun(given, options.store ?? defaultResultsFolder);
  const { environment, source, workload, claim } = readPlan(path).plan;
  const all = { ...options, path, workload, claim };
  if (environment === 'sim' && isProgramSource(source)) await placeProgram(all, source);
  const saved = await openSavedRun(given, options);
  if (environment === 'sim' && !isProgramSource(source))
    await placeSystems(all, { catalogue: saved.catalogue, source: saved.plan.source }, [saved.plan.system]);
  return saved;
}
