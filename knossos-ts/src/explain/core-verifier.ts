/**
 * Verifies a core: a few operations that have no legal order, whatever the other operations did (see core.ts). The
 * verifier tries every order of the core's operations, and every value that other operations can write between them. It
 * is deliberately simple, uses only the data type, and shares no code with the search that found the core.
 */
import type { Operation } from '../history/operation.ts';
import type { ValueKey } from '../history/value.ts';
import { Rejection, type DataType } from '../data-types/data-type.ts';

export interface Core {
  /** The operations of the core. The set is minimal: if any operation is removed, the rest have a legal order. */
  readonly operations: readonly Operation[];
  /**
   * The position at which the core starts. Operations that returned earlier affect the core only through the value that
   * they left in the register.
   */
  readonly since: number;
}

/** Limit on visited configurations. Beyond it, the core counts as unverified. */
const maxConfigurations = 20_000;

/**
 * Whether the core has no legal order, which proves that `history` has none. The data type's updates must overwrite the
 * state (see `DataType`).
 */
export function isRefuted<S>(
  dataType: DataType<S>,
  { operations: core, since }: Core,
  history: readonly Operation[],
): boolean {
  const others = mutatorsBeside(dataType, core, history);
  const near = others.filter(({ returned }) => returned >= since);
  const failed = new Set<string>();
  const extend = (placed: readonly boolean[], state: S): boolean => {
    if (core.every(({ type }, at) => placed[at] === true || type !== 'ok')) return true;
    const name = `${placed.map(Number).join('')} ${dataType.key(state)}`;
    if (failed.has(name)) return false;
    if (failed.size >= maxConfigurations) return true;
    failed.add(name);
    const done = core.filter((_, at) => placed[at] === true);
    const open = core.filter((_, at) => placed[at] !== true);
    const mayBeNext = (one: Operation): boolean =>
      done.every((other) => one.returned >= other.called) && open.every((other) => other.returned >= one.called);
    const inBetween = near.filter(mayBeNext);
    if (inBetween.some((other) => isLegal(dataType, state, other, (next) => extend(placed, next)))) return true;
    return core.some(
      (one, at) =>
        placed[at] !== true &&
        mayBeNext(one) &&
        isLegal(dataType, state, one, (next) => extend(placed.with(at, true), next)),
    );
  };
  const none = core.map(() => false);
  const before = others.filter(({ returned }) => returned < since).map((other) => dataType.leaves?.(other) as S);
  return !distinct(dataType, [dataType.init, ...before]).some((state) => extend(none, state));
}

function isLegal<S>(dataType: DataType<S>, state: S, operation: Operation, goesOn: (next: S) => boolean): boolean {
  const next = dataType.step(state, operation);
  return !(next instanceof Rejection) && goesOn(next);
}

/**
 * Returns the updates that are not in the core. If several pending updates have the same effect, only the first is
 * included.
 */
function mutatorsBeside<S>(
  dataType: DataType<S>,
  core: readonly Operation[],
  history: readonly Operation[],
): readonly Operation[] {
  const known = new Set<ValueKey | undefined>();
  return history.filter((operation) => {
    if (operation.type === 'fail' || dataType.readOnly?.(operation) === true || core.includes(operation)) return false;
    if (operation.returned !== Infinity) return true;
    const effect = dataType.effect?.(operation);
    if (effect !== undefined && known.has(effect)) return false;
    known.add(effect);
    return true;
  });
}

function distinct<S>(dataType: DataType<S>, states: readonly S[]): readonly S[] {
  return [...new Map(states.map((state) => [dataType.key(state), state])).values()];
}
