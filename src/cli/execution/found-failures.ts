/**
 * Prints and saves the failing seeds of a simulated campaign as soon as they are found. Confirming a seed, waiting for
 * lower seeds and building a report can take minutes, and the process may be killed in that time.
 */
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import type { Test } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { savePlan } from '../../run/run.ts';
import { identifySymptom } from '../../campaigns/failure-groups.ts';
import { isOnlyExit } from '../../campaigns/run-seeds.ts';
import type { SeedResult } from '../../campaigns/seed-result.ts';
import { programName } from '../program.ts';
import { type RunCommand, customResultsFolder, savingSettings } from './run-test.ts';

const maxPrinted = 20;
const maxSaved = 3;

/**
 * The delay before a failing seed of a protocol is printed. It avoids printing the failure twice: the campaign usually
 * ends within milliseconds, and prints the failure as its verdict.
 */
const protocolDelayMs = 2_000;

export class FoundFailures {
  readonly #command: RunCommand;
  readonly #testFor: (seed: number) => Test;
  readonly #repeat: (seed: number) => string;
  /** The first failure with each symptom. */
  readonly #found = new Map<string, SeedResult>();
  readonly #printed = new Set<number>();
  readonly #folders = new Map<number, RunFolder>();
  #timer: NodeJS.Timeout | undefined;

  /** `repeat` returns the command that repeats a seed. Default: the `test` command of its plan. */
  constructor(command: RunCommand, testFor: (seed: number) => Test, repeat?: (seed: number) => string) {
    this.#command = command;
    this.#testFor = testFor;
    this.#repeat = repeat ?? ((seed) => repeatCommand(testFor(seed), programName(), customResultsFolder(command)));
  }

  add(result: SeedResult): void {
    const symptom = identifySymptom(result);
    if (this.#found.has(symptom)) return;
    // Keep at most one seed that failed only because a node exited. Such seeds may be common, and must not crowd out a
    // later violation.
    if (isOnlyExit(result) ? [...this.#found.values()].some(isOnlyExit) : this.#found.size >= maxPrinted) return;
    this.#found.set(symptom, result);
    if (!capabilitiesOf(this.#testFor(result.seed).system).isSupervised)
      this.#timer ??= setTimeout(() => this.#flush(), protocolDelayMs);
    else this.#flush();
  }

  /** Prints a failure, unless it has been printed. */
  print({ seed, headline }: SeedResult): void {
    if (this.#printed.has(seed)) return;
    this.#printed.add(seed);
    this.#command.terminal.note(`Seed ${seed} failed: ${headline}\n  To repeat it: ${this.#repeat(seed)}`);
  }

  /**
   * Called when the campaign ends. Saves the plan of each of `seeds` if possible, and returns their folders. Removes
   * the folders of all other seeds.
   */
  keep(seeds: readonly number[]): ReadonlyMap<number, RunFolder> {
    clearTimeout(this.#timer);
    for (const seed of seeds) this.#save(seed);
    for (const [seed, folder] of this.#folders) if (!seeds.includes(seed)) discardRun(this.#command.store, folder);
    return this.#folders;
  }

  #flush(): void {
    this.#timer = undefined;
    for (const result of this.#found.values()) {
      this.print(result);
      if (this.#folders.size < maxSaved) this.#save(result.seed);
    }
  }

  #save(seed: number): void {
    if (this.#folders.has(seed)) return;
    const { store } = this.#command;
    try {
      this.#folders.set(seed, savePlan(store, { ...savingSettings(this.#command), test: this.#testFor(seed) }));
    } catch {
      // Ignore the error. Saving the whole run will hit the same error later, and report it.
    }
  }
}
