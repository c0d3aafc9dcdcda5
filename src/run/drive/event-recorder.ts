/** Records the cluster's findings and observations in the history, as marks. */
import { Interruption } from '../../core/errors.ts';
import { describeObservation } from '../../core/observed/observation-text.ts';
import type { Observation } from '../../core/observed/observations.ts';
import type { Cluster } from '../../environments/environment.ts';
import { effectOf, withEffect } from '../judge/observation-effects.ts';
import type { Mark, MarkOf } from '../history/marks.ts';

/**
 * The maximum number of false suspicions to record. The first one decides the verdict, and the others only help to
 * explain a failure.
 */
const maxFalseSuspicions = 10_000;

/** Returns the mark that stores an observation. Some kinds, such as a refused call, have a dedicated type of mark. */
export function toMark(observation: Observation): Mark {
  if (observation.kind === 'refused-call') return { mark: 'refusal', ...withoutKind(observation) };
  if (observation.kind === 'false-suspicion') return { mark: 'false-suspicion', ...withoutKind(observation) };
  if (observation.kind === 'pending-restart') return { mark: 'failed-restart', ...withoutKind(observation) };
  if (observation.kind === 'node-warning') return { mark: 'warning', ...withoutKind(observation) };
  const effect = effectOf(observation);
  if (effect !== 'incomplete' && effect !== 'remark') return { mark: 'observation', observation };
  const text = describeObservation(observation);
  return { mark: effect === 'remark' ? 'remark' : 'note', text, observations: [observation] };
}

const withoutKind = <T extends Observation>({ kind: _kind, ...fields }: T): Omit<T, 'kind'> => fields;

/** Records events from outside the driver: findings, observations and interruptions. */
export class EventRecorder {
  /** Whether the environment has failed. From then on, errors cannot be attributed to the system. */
  environmentFailed = false;
  readonly #cluster: Cluster;
  readonly #mark: (mark: Mark) => void;
  readonly #recorded: Observation[] = [];
  #findings = 0;
  #polled = 0;
  #suspicions = 0;

  constructor(cluster: Cluster, mark: (mark: Mark) => void) {
    this.#cluster = cluster;
    this.#mark = mark;
  }

  /** Returns whether the run was interrupted, and records the reason unless it was Ctrl-C. */
  reportInterruption({ aborted, reason }: AbortSignal): boolean {
    if (aborted && reason instanceof Interruption) this.record([{ kind: 'interruption', message: reason.message }]);
    return aborted;
  }

  /** Records the observations and findings since the last call. */
  report(): void {
    const observations = this.#cluster.observations().slice(this.#polled);
    const findings = this.#cluster.findings();
    this.#polled += observations.length;
    this.record(observations);
    for (const finding of findings.slice(this.#findings)) this.#mark({ mark: 'finding', ...finding });
    this.#findings = findings.length;
  }

  record(observations: readonly Observation[]): void {
    const failures = withEffect(observations, 'failure');
    for (const observation of observations) {
      if (observation.kind === 'false-suspicion' && ++this.#suspicions > maxFalseSuspicions) continue;
      this.#recorded.push(observation);
      if (!failures.includes(observation)) this.#mark(toMark(observation));
    }
    if (failures.length === 0) return;
    this.environmentFailed = true;
    const text = `The environment failed: ${failures.map(describeObservation).join(' ')}`;
    this.#mark({ mark: 'note', text, observations: failures });
  }

  /** Returns the fields that the recorded observations add to the mark of the run's last phase, `end`. */
  summarize(): Pick<MarkOf<'phase'>, 'fellBehind' | 'coverageGaps'> {
    const coverageGaps = withEffect(this.#recorded, 'gap').map(describeObservation);
    return {
      ...(this.#recorded.some(({ kind }) => kind === 'fell-behind') && { fellBehind: true }),
      ...(coverageGaps.length > 0 && { coverageGaps }),
    };
  }
}
