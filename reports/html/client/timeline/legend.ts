/**
 * The legend of the history view. It lists only the symbols that occur in this history, and draws them with the same
 * `Brush` as the lanes.
 */
import { flags, outcomes, type OperationColumns } from '../../../operations/columns.ts';
import { type Appearance, outcomeNames, plottedFunctions } from '../../../plots/appearance.ts';
import type { PageElement, PageWindow } from '../dom.ts';
import { Brush } from './brush.ts';

type Entry = readonly [label: string, draw: (brush: Brush) => void];

const maxFunctions = 8;
const size = { width: 18, height: 16 } as const;
const box = { left: 3, top: 4, width: 12, height: 8 } as const;

export function legendEntries(
  { f, type, marked }: OperationColumns,
  hasCited: boolean,
  hasPoints: boolean,
): readonly Entry[] {
  const all: readonly (readonly [isPresent: boolean, ...Entry])[] = [
    ...plottedFunctions(f).map(
      ({ name, colour }, at) => [at < maxFunctions, name, (brush: Brush) => brush.bar(box, 'ok', colour)] as const,
    ),
    ...(['fail', 'info'] as const).map((outcome) => {
      const draw = (brush: Brush): void => brush.bar(box, outcome, 'ink-2');
      return [type.includes(outcomes.indexOf(outcome)), outcomeNames[outcome], draw] as const;
    }),
    [marked.some((one) => (one & flags.impossible) !== 0), 'impossible', (brush) => brush.flag(9, 8, true)],
    [marked.includes(flags.stale), 'stale', (brush) => brush.flag(9, 8, false)],
    [hasCited, 'in a counterexample', (brush) => brush.frame(box, 'bad', 2)],
    [hasPoints, 'linearization point', (brush) => brush.point(9, 8, 5)],
  ];
  return all.filter(([isPresent]) => isPresent).map(([, label, draw]) => [label, draw]);
}

export const renderLegend = (page: PageWindow, entries: readonly Entry[], look: Appearance): readonly PageElement[] =>
  entries.map(([label, draw]) => {
    const item = page.document.createElement('li');
    const canvas = page.document.createElement('canvas');
    canvas.setAttribute('aria-hidden', 'true');
    draw(new Brush(canvas, size, page.devicePixelRatio, look));
    item.append(canvas, label);
    return item;
  });
