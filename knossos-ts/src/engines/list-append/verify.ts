/** Verifies a list violation directly from the definition of its kind, independently of the engine that found it. */
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue } from '../../history/value.ts';
import type { ListSlice, ResolvedViolation } from './list-slice.ts';

export function verifyListViolation(slice: ListSlice, resolved: ResolvedViolation): boolean {
  const { initial } = slice;
  const { violation, offender, other, last } = resolved;
  const list = elementsOf(offender);
  switch (violation.kind) {
    case 'lost-beginning':
      return !isPrefix(initial, list);
    case 'thin-air':
      return (
        violation.at >= initial.length &&
        appendsOf(slice, list[violation.at] as Value, last).length === 0 &&
        !has(initial, list[violation.at] as Value)
      );
    case 'duplicate': {
      const element = list[violation.at] as Value;
      const times = list.filter((one) => sameValue(one, element)).length;
      return times > appendsOf(slice, element, last).length + initial.filter((one) => sameValue(one, element)).length;
    }
    case 'incompatible': {
      const rival = elementsOf(other as Operation);
      return !isPrefix(list, rival) && !isPrefix(rival, list);
    }
    case 'order':
    default: {
      const [late, early] =
        offender.called > (other as Operation).returned
          ? [offender, other as Operation]
          : [other as Operation, offender];
      return early.returned < late.called && isAbove(slice, early, late, resolved);
    }
  }
}

/** Whether `late` must precede `early` in every legal order. */
function isAbove(slice: ListSlice, early: Operation, late: Operation, { longest, last }: ResolvedViolation): boolean {
  if (late.f === 'read' && early.f === 'read') {
    return isPrefix(elementsOf(late), elementsOf(early)) && elementsOf(late).length < elementsOf(early).length;
  }
  const isOnly = (append: Operation): boolean =>
    appendsOf(slice, append.input, last).every(({ id }) => id === append.id) && !has(slice.initial, append.input);
  if (late.f === 'read') return isOnly(early) && !has(elementsOf(late), early.input);
  if (early.f === 'read') return isOnly(late) && has(elementsOf(early), late.input);
  if (longest === undefined || !isOnly(early) || !isOnly(late)) return false;
  const list = elementsOf(longest);
  const lateIndex = list.findIndex((element) => sameValue(element, late.input));
  const earlyIndex = list.findIndex((element) => sameValue(element, early.input));
  return lateIndex >= 0 && (earlyIndex < 0 || earlyIndex > lateIndex);
}

/** Returns the appends of `element` that may have taken effect before `last` returned. */
function appendsOf({ history, operation }: ListSlice, element: Value, last: Operation): Operation[] {
  const { columns, members } = history;
  const code = columns.codes.codeOf(element);
  return [...members]
    .filter((number) => columns.element.cells[number] === code)
    .map((number) => operation(number))
    .filter(({ f, type, called }) => f === 'append' && type !== 'fail' && called <= last.returned);
}

const elementsOf = ({ output }: Operation): readonly Value[] => (isList(output) ? output : []);

const has = (list: readonly Value[], element: Value): boolean => list.some((one) => sameValue(one, element));

const isPrefix = (one: readonly Value[], other: readonly Value[]): boolean =>
  one.length <= other.length && one.every((element, at) => sameValue(element, other[at] as Value));
