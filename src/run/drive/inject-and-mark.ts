/** Injects and heals the faults of the phases that follow the main phase, when the `FaultInjector` has stopped. */
import type { Faults } from '../../environments/faults.ts';
import type { Mark, MarkOf } from '../history/marks.ts';

interface Parts {
  readonly faults: Pick<Faults, 'inject' | 'heal'>;
  readonly mark: (mark: Mark) => void;
}

export type LateFault = Omit<MarkOf<'begin'>, 'mark'>;

export function injectAndMark({ faults, mark }: Parts, begin: LateFault, done: () => void): void {
  const { id, fault } = begin;
  mark({ mark: 'begin', ...begin });
  faults.inject(id, fault, (answer) => {
    mark({ mark: 'begun', id, kind: fault.kind, held: answer.ok, text: answer.ok ? answer.value : answer.error });
    done();
  });
}

export function healAndMark(
  { faults, mark }: Parts,
  { id, fault }: Pick<LateFault, 'id' | 'fault'>,
  done: (isHealed: boolean) => void,
): void {
  mark({ mark: 'end', id, kind: fault.kind });
  faults.heal(id, (answer) => {
    mark({ mark: 'ended', id, kind: fault.kind, held: answer.ok, text: answer.ok ? answer.value : answer.error });
    done(answer.ok);
  });
}
