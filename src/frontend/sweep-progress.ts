/** Prints the progress of a sweep's stages. */
import { join } from 'node:path';
import { printable } from 'knossos-ts';
import { statusMark } from '../../reports/index.ts';
import { type SweepOptions, defaultResultsFolder } from '../campaigns/options.ts';
import { describeCase } from '../campaigns/sweep/network/message-target.ts';
import { judgeSweep } from '../campaigns/sweep/sweep-verdict.ts';
import type { StageCost, StageEvent } from '../campaigns/sweep/stage-runner.ts';
import { formatCount, pluralize } from '../core/format.ts';
import { formatEstimate } from '../core/time-format.ts';
import { field } from './campaign-text.ts';
import { formatFinding } from './sweep-text.ts';
import type { Terminal } from './terminal.ts';

const stageEvents: { readonly [Type in StageEvent['type']]: true } = {
  listed: true,
  'stage-started': true,
  'stage-ended': true,
  'boot-started': true,
  'case-tried': true,
  'case-confirmed': true,
  'case-finished': true,
};

export const isStageEvent = (event: { readonly type: string }): event is StageEvent =>
  Object.hasOwn(stageEvents, event.type);

export class SweepProgress {
  readonly #options: SweepOptions;
  readonly #terminal: Terminal;
  readonly #announce: (text: string) => void;
  readonly #every: number;
  /** `next` is the earliest time of the next progress line. */
  #state = { stage: 1, boot: 0, done: 0, total: 0, found: 0, next: 0 };
  /** Whether the list of stages has just said which one runs next. */
  #isAnnounced = false;

  /** `announce` prints the lines that belong to the result. `every` is the interval of progress lines, in milliseconds. */
  constructor(options: SweepOptions, terminal: Terminal, announce: (text: string) => void, every: number) {
    this.#options = options;
    this.#terminal = terminal;
    this.#announce = announce;
    this.#every = every;
  }

  show(event: StageEvent): void {
    const options = this.#options;
    const state = this.#state;
    const { note } = this.#terminal;
    switch (event.type) {
      case 'listed':
        this.#isAnnounced = true;
        if (event.stages.length > 0) this.#announce(formatCosts(event.stages, options));
        return;
      case 'stage-started':
        return this.#start(event.cost);
      case 'stage-ended': {
        const outcome = judgeSweep(event.results);
        return this.#announce(`${statusMark(outcome)} Stage ${event.stage}: ${outcome.headline}`);
      }
      case 'boot-started': {
        const { number, cases, suspect } = event;
        const alone = cases === 1 ? 'on its own' : `after ${pluralize(cases - 1, 'other case')}`;
        const purpose = suspect ? `checking ${alone}: ${describeCase(suspect)}` : pluralize(cases, 'case');
        state.boot = number;
        state.next = performance.now() + Math.max(this.#every, minInterval);
        return note(`Boot ${number}: ${printable(purpose)}`);
      }
      case 'case-confirmed':
        note(`${formatFinding(event.result, options)} (site ${event.result.siteId})`);
        return note(field(event.result.outcome === 'failed' ? 'verdict' : 'reaction', printable(event.result.text)));
      case 'case-tried':
        return this.#count(` tried, now in boot ${state.boot}`);
      case 'case-finished': {
        const { result, secondsLeft } = event;
        if (result.folder !== undefined) {
          state.found++;
          note(`${formatFinding(result, options)} (case ${state.done + 1}, site ${result.siteId})`);
          note(field('saved', join(options.store ?? defaultResultsFolder, result.folder)));
        }
        return this.#count(`, ${pluralize(state.found, 'result')}, about ${formatEstimate(secondsLeft)} left`);
      }
    }
  }

  #start({ stage, cases: total, seconds }: StageCost): void {
    if (!this.#isAnnounced)
      this.#announce(`Running stage ${stage}: ${pluralize(total, 'case')}, about ${formatEstimate(seconds)}.`);
    this.#isAnnounced = false;
    this.#state = { stage, boot: 0, done: 0, total, found: 0, next: performance.now() + 2 * this.#every };
  }

  /** Counts a case, and prints a progress line that ends with `ending` if one is due. */
  #count(ending: string): void {
    const state = this.#state;
    if (++state.done === state.total || performance.now() < state.next) return;
    state.next = performance.now() + Math.max(this.#every, minInterval);
    const { stage, done, total } = state;
    this.#terminal.note(`Stage ${stage}: ${formatCount(done)} of ${pluralize(total, 'case')}${ending}`);
  }
}

const minInterval = 30_000;

const stageNames = {
  disk: ['every call site', 'more faults, previous calls and sets of nodes', 'the first start'],
  network: [
    'every kind of message, one call at a time',
    'every kind of message, with concurrent clients',
    'more messages of each kind, and more faults at handshakes',
  ],
};

function formatCosts(stages: readonly StageCost[], options: SweepOptions): string {
  const lines = stages.map(({ stage, cases, sites, seconds, isSkipped }) => {
    const cost =
      cases === 0
        ? 'no case in this shard'
        : `${pluralize(cases, 'case')} at ${pluralize(sites, 'site')}, about ${formatEstimate(seconds)}`;
    return field(`stage ${stage}`, `${stageNames[options.kind][stage - 1]}: ${cost}${isSkipped ? ' (skipped)' : ''}`);
  });
  if (options.kind === 'disk' && stages.some(({ isPrepared }) => isPrepared))
    lines.push(
      'The store is installed once. Stages 1 and 2 start from copies of its data folders, and stage 3 from empty ones.',
    );
  const [first, second] = stages.filter(({ isSkipped }) => !isSkipped);
  // The later stages of a network sweep are listed only when the first has ended.
  const hasMore = second !== undefined || (options.kind === 'network' && first?.stage === 1 && options.stages !== 1);
  const advice = !hasMore ? '' : ` To stop after it, add --stages ${first?.stage}.`;
  const limit = options.for === undefined ? advice : ` The sweep ends after ${options.for.text}.`;
  const order = options.kind === 'network' && first?.stage === 1 ? '' : ', the most promising cases first';
  return first === undefined ? '' : [...lines, `Running stage ${first.stage}${order}.${limit}`].join('\n');
}
