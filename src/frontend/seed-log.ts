/** Prints a line about the seeds of a campaign at regular intervals. */
import type { CampaignEvent, FinishedSeeds, RunningSeed } from '../campaigns/events.ts';
import { phaseText } from '../campaigns/running-tests.ts';
import { type SeedResult, isFailing } from '../campaigns/seed-result.ts';
import { pluralize } from '../core/format.ts';
import { formatSeedRate } from './campaign-text.ts';

type Running = Omit<CampaignEvent & { readonly type: 'seeds-running' }, 'type'>;

const maxListed = 6;

export class SeedLog {
  readonly #note: (text: string) => void;
  readonly #interval: number;
  readonly #total: number | null;
  readonly #start = performance.now();
  readonly #counts = { seeds: 0, failed: 0 };
  #next: number;
  /** Whether the campaign sends `seeds-running` events. If so, progress is printed only for those, by `show`. */
  #hasRunning = false;

  /** `interval` is in milliseconds. `total` is the number of seeds, or null if the campaign has only a time limit. */
  constructor(note: (text: string) => void, interval: number, total: number | null) {
    this.#note = note;
    this.#interval = interval;
    this.#total = total;
    this.#next = this.#start + interval;
  }

  add(result: SeedResult): void {
    this.#counts.seeds++;
    this.#counts.failed += Number(isFailing(result));
    if (!this.#hasRunning && this.#isDue()) this.#note(this.#describeSeeds(this.#counts));
  }

  show({ running, finished, isLate }: Running): void {
    this.#hasRunning = true;
    if (!this.#isDue()) return;
    const { seeds, suspected, operations, comparisons } = finished;
    const checked = [
      ...(operations > 0 ? [pluralize(operations, 'operation')] : []),
      ...(comparisons > 0 ? [pluralize(comparisons, 'comparison')] : []),
    ].join(' and ');
    const listed = running.toSorted((one, other) => one.seed - other.seed).slice(0, maxListed);
    const others = running.length > maxListed ? [`${running.length - maxListed} more`] : [];
    const late = seeds === 0 ? 'The time is up, but one seed must finish' : 'The time is up. Finishing';
    const open = suspected + running.filter(({ progress }) => progress?.pending !== undefined).length;
    const pending = open === 0 ? '' : `, ${pluralize(open, 'possible failure')} to confirm`;
    const done = `${this.#describeSeeds(finished)}${pending}${checked === '' ? '' : `, ${checked} checked`}`;
    const seedTexts = [...listed.map(describeSeed), ...others];
    this.#note(running.length === 0 ? done : `${done}. ${isLate ? late : 'Running'}: ${seedTexts.join(', ')}`);
  }

  #isDue(): boolean {
    if (performance.now() < this.#next) return false;
    this.#next = performance.now() + this.#interval;
    return true;
  }

  #describeSeeds({ seeds, failed }: Pick<FinishedSeeds, 'seeds' | 'failed'>): string {
    const done = this.#total === null ? pluralize(seeds, 'seed') : `${seeds} of ${this.#total} seeds`;
    return `${done}, ${formatSeedRate((1000 * seeds) / (performance.now() - this.#start))}, ${failed} failed`;
  }
}

function describeSeed({ seed, progress }: RunningSeed): string {
  if (progress === undefined) return `${seed} (starting)`;
  const { phase, active, outage } = progress;
  const usual = phase === 'main' ? (active[0] ?? 'no fault') : phaseText({ phase, left: Infinity });
  return `${seed} (${outage?.text ?? usual})`;
}
