/** Draws the header of the message diagram: the name of each lane, and the operations, roles and faults at the top of the view. */
import type { DiagramLane } from '../../messages/diagram.ts';
import type { PageDocument, PageElement } from '../dom.ts';
import { svgElement } from '../drawing/svg.ts';
import { font, wrap } from './layout.ts';
import type { Picture } from './painter.ts';

const lineHeight = 12;
const charWidth = 5.6;
const nameCharWidth = 7.6;

export function paintLaneHeads(
  document: PageDocument,
  lanes: readonly DiagramLane[],
  picture: Picture,
  top: number,
): PageElement {
  const { columns, rows, bars } = picture;
  const text = (look: string, x: number, line: number, content: string, length: number): PageElement =>
    svgElement(
      document,
      'text',
      { class: look, x, y: 18 + line * lineHeight + (line > 0 ? 2 : 0) },
      wrap(content, Math.floor(length), 1).join(''),
    );
  const active = bars
    .filter(({ start, end }) => (rows[start ?? -1]?.y ?? -Infinity) <= top && top < (rows[end ?? -1]?.y ?? Infinity))
    .map(({ period }) => period);
  const skewed = lanes.filter(({ clock }) => clock !== '').length;
  const length = columns.laneWidth / charWidth;
  // In narrow lanes, the clock offsets alternate between two lines, so that they do not overlap.
  const clockLines = Math.min(skewed, length < 10 ? 2 : 1);
  const byzantineLine = 3 + clockLines;
  const extraLines = clockLines + Number(lanes.some(({ isByzantine }) => isByzantine === true));
  const names = lanes.flatMap(({ name, isNode, isOffending, isByzantine, clock }, lane) => {
    const x = columns.lanes[lane] ?? null;
    if (x === null) return [];
    const held =
      lane === 0 ? undefined : active.find((period) => period.kind !== 'fault' && period.lanes.includes(lane));
    // In a narrow lane, the number of a process goes on the second line.
    const title = !isNode && name.length * nameCharWidth > columns.laneWidth ? name.split(' ') : [name];
    const notes = title.length > 1 ? [] : (held?.label.split(isNode ? ', ' : ': ') ?? []);
    const look = `lane-name${isOffending ? ' offending' : ''}${title.length > 1 ? ' tight' : ''}${isNode ? '' : ' client'}`;
    return [
      ...title.map((part, line) =>
        text(look, x, line, part, isNode ? Math.max(4, columns.laneWidth / nameCharWidth) : length),
      ),
      ...notes
        .slice(0, 2)
        .map((note, line) => text(`lane-note${held?.kind === 'leads' ? ' leads' : ''}`, x, line + 1, note, length)),
      ...(clock === ''
        ? []
        : [
            text(
              'lane-note skew',
              x,
              3 + (lane % clockLines),
              length < 15 && skewed > 1 ? clock : `clock ${clock}`,
              Infinity,
            ),
          ]),
      ...(isByzantine === true
        ? [text('lane-note byzantine', x, byzantineLine, length < 9.5 ? 'Byz.' : 'Byzantine', Infinity)]
        : []),
    ];
  });
  const faults = columns.captionLength === 0 ? [] : active.filter(({ kind }) => kind === 'fault').slice(0, 3);
  return svgElement(
    document,
    'svg',
    { width: columns.width, height: 52 + extraLines * lineHeight },
    ...names,
    ...(columns.left > 60 ? [text('time', columns.left - 6, 2, 'time (s)', columns.left / font.charWidth)] : []),
    ...faults.map(({ label, color }, index) =>
      text(`active-fault ${color}`, columns.right + 14, 2 - index, `during ${label}`, columns.captionLength),
    ),
  );
}
