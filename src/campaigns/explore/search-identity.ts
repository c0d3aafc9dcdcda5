/** Fingerprints the inputs of a search, so that `--resume` rejects the checkpoint of another search. */
import { createHash } from 'node:crypto';
import { projectOf } from '../../protocol/store-accessors.ts';
import type { Binary } from '../../report/run-report.ts';
import type { Test } from '../../run/plan/plan.ts';
import { hashBinaries } from '../../run/results/binaries.ts';
import { planCalibration } from '../calibration/calibration.ts';
import { hashBuiltCode } from '../code-hash.ts';
import { GracePeriod } from '../grace-period.ts';
import type { Preparation } from '../kinds/kind.ts';
import { readEntries } from '../known-failures/entries.ts';
import { type Setup, planTest } from '../run-test.ts';
import { listDefiningFiles, listLibraries } from './defining-files.ts';
import { runTrial } from '../trial.ts';

/**
 * The inputs that must not change before `--resume`, each with the reason to print if it has. The first change is
 * reported.
 */
const changes = {
  flags: 'its checkpoint was saved with other flags',
  harness: 'harness or Node has changed since its checkpoint was saved',
  system: 'the programs, images or definition of the system have changed since its checkpoint was saved',
  libraries: 'an npm package or a shared library has changed since its checkpoint was saved',
  failures: 'the known failures have changed since its checkpoint was saved',
  calibration: 'the calibration run has measured different timings',
};

export type SearchIdentity = { readonly [Part in keyof typeof changes]: string };

/** Returns a clause that says why the two searches differ, or null if they do not. */
export const describeChange = (before: SearchIdentity, now: SearchIdentity): string | null =>
  Object.entries(changes).find(([part]) => Reflect.get(before, part) !== Reflect.get(now, part))?.[1] ?? null;

interface Given {
  /** Identifies the command-line flags that decide which seeds run. */
  readonly flags: string;
  readonly failures: string | undefined;
  readonly preparation: Preparation | undefined;
}

export async function identifySearch(setup: Setup, given: Given, signal: AbortSignal): Promise<SearchIdentity> {
  const { flags, failures, preparation } = given;
  const files = await hashBinaries(listDefiningFiles(setup.request));
  // Hash each Compose service's settings too. Environment variables can change them while the files stay the same.
  const { services = [] } = projectOf(planTest(setup, setup.request.seed).system) ?? {};
  const settings = services.map(({ entrypoint, command, environment }) =>
    JSON.stringify([entrypoint, command, environment]),
  );
  const started = await listStartedBinaries({ ...setup, request: preparation?.request ?? setup.request }, signal);
  const libraries = await hashBinaries(await listLibraries([...files, ...started].map(({ path }) => path)));
  return {
    flags,
    harness: `${hashBuiltCode()} ${process.version}`,
    system: digest([...files, ...started], settings),
    libraries: digest(libraries),
    failures: JSON.stringify(failures === undefined ? [] : readEntries(failures)),
    calibration: JSON.stringify(preparation?.measured ?? null),
  };
}

/**
 * Hashes the contents of the files, and the settings. It ignores paths, because the project may have moved since the
 * checkpoint.
 */
function digest(files: readonly Binary[], settings: readonly string[] = []): string {
  const hashes = files.map(({ sha256, content = sha256 }) => content);
  return createHash('sha256')
    .update([...hashes.toSorted(), ...settings].join())
    .digest('hex');
}

/**
 * Lists the programs that a store executes. A start script may launch any program, so this runs the store for one
 * virtual second to find out.
 */
async function listStartedBinaries(setup: Setup, signal: AbortSignal): Promise<readonly Binary[]> {
  const { system } = planTest(setup, setup.request.seed);
  if (system.kind !== 'store') return [];
  const completed = (): Test => planCalibration(setup, setup.request.nodeCount ?? system.nodeCount ?? 3, 1);
  using grace = new GracePeriod(signal, system);
  const settings = { test: completed(), completed, environment: grace.cuttingOff, signal };
  // If the store does not start, the first seed reports that, with its logs.
  const finished = await runTrial({ ...settings, hashesBinaries: true }).catch(() => null);
  return finished?.report.versions.binaries ?? [];
}
