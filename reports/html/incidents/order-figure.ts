/**
 * Draws the violation of a model that ignores real time: every operation of the counterexample in the order of its
 * process, and a numbered arrow for each step of the proof. A timeline would mislead here, because it suggests that an
 * operation which completed earlier must come first.
 */
import { type KeyedValue, type Operation, effectsOf, printable } from 'knossos-ts';
import { type CycleEvidence, type Reason, isInferred } from '../../../src/report/incident.ts';
import { functionClass } from '../marks.ts';
import { type Markup, html } from '../markup.ts';
import { valueId } from './node-lanes.ts';
import { describeNodes, operationLabeler } from './operation-lanes.ts';
import { type Cell, type OrderLayout, type Point, badgeRadius, boxHeight, layOutOrder } from './order-layout.ts';

/** A larger counterexample gets only the timeline, because no reader could follow its picture. */
const maxOperations = 60;
/** The maximum length of a value in a label. It is generous, because a list must show which element it lacks. */
const maxValueLength = 48;
/** The width of a character of the labels' monospace font, in pixels. */
const characterWidth = 7.9;
/**
 * A picture up to this width is scaled to fit a wide screen, so that the whole cycle is visible. A wider one scrolls.
 */
const maxScaledWidth = 1400;
const margin = 28;

const legend =
  'Arrows mean “must come before”, and the red ones form a cycle. A dashed one follows from what was read.';

interface Box extends Cell {
  readonly operation: Operation;
  readonly label: string;
}

/** Returns undefined if the model depends on real time, or if the counterexample is too large. */
export function orderFigure({ operations, reasons, impossible, ignoresTime }: CycleEvidence): Markup | undefined {
  if (ignoresTime !== true || operations.length === 0 || operations.length > maxOperations) return undefined;
  const processes = [...new Set(operations.map(({ process }) => process))];
  const boxes = placeBoxes(operations, processes);
  const boxOf = (id: Reason['before']): Box => boxes.find(({ operation }) => operation.id === id) as Box;
  const names = processes.map((process) => ({
    name: `process ${process}`,
    nodes: describeNodes(operations.filter((operation) => operation.process === process)),
  }));
  const left = margin + characterWidth * Math.max(...names.flatMap(({ name, nodes }) => [name.length, nodes.length]));
  const ends = reasons.map(({ before, after }) => [boxOf(before), boxOf(after)] as const);
  const layout = layOutOrder(boxes, ends, Math.ceil(left));
  const { width, height, rows } = layout;
  return html`<figure class="order-figure">
    <div class="drawing ${width <= maxScaledWidth && 'scaled'}" data-order tabindex="0">
      <svg
        role="group"
        aria-label="Each process's operations, in its own order"
        width="${width}"
        height="${height}"
        viewBox="0 0 ${width} ${height}"
      >
        ${names.map(({ name, nodes }, row) => drawRow(name, nodes, rows[row] as number, layout))}
        ${boxes.map((box) => drawBox(box, layout, box.operation.id === impossible))}
        ${reasons.map((reason, index) => drawArrow(reason, index + 1, layout.arrows[index]!))}
      </svg>
    </div>
    <figcaption>Each row is one process, in its own order. ${reasons.length > 0 && legend}</figcaption>
  </figure>`;
}

const keyedId = ({ key, value }: KeyedValue): string => valueId([key, value]);

/** Puts each operation to the right of the previous one of its process, and of the earlier writes that it observed. */
function placeBoxes(operations: readonly Operation[], processes: readonly number[]): readonly Box[] {
  const labelOf = operationLabeler(operations, maxValueLength);
  const lastColumns = new Map<number, number>();
  const writtenIn = new Map<string, number>();
  return operations.map((operation) => {
    const { process, type } = operation;
    const { attempts, elementsRead } = effectsOf(operation);
    const sources = elementsRead.flatMap((element) => writtenIn.get(keyedId(element)) ?? []);
    const column = Math.max(lastColumns.get(process) ?? -1, ...sources) + 1;
    lastColumns.set(process, column);
    for (const written of attempts) writtenIn.set(keyedId(written), column);
    const label = `${labelOf(operation)}${outcomeNotes[type]}`;
    const width = Math.ceil(label.length * characterWidth) + 20;
    return { operation, label, row: processes.indexOf(process), column, width };
  });
}

const outcomeNotes = { ok: '', fail: ', failed', info: ', indeterminate' } as const;

const drawRow = (name: string, nodes: string, y: number, { columns, width }: OrderLayout): Markup =>
  html`<line class="rule strong" x1="${columns[0]!.left}" x2="${width}" y1="${y}" y2="${y}"></line>
    <text class="name" x="${margin}" y="${nodes === '' ? y + 4 : y - 3}">${name}</text>
    ${nodes !== '' && html`<text class="more" x="${margin}" y="${y + 13}">${nodes}</text>`}`;

function drawBox({ operation, label, row, column }: Box, { rows, columns }: OrderLayout, isMarked: boolean): Markup {
  const { id, f, process } = operation;
  const { left, width } = columns[column]!;
  const y = rows[row] as number;
  return html`<g
    class="item box ${functionClass(f)} ${isMarked && 'impossible'}"
    tabindex="0"
    role="img"
    aria-label="process ${process}: ${label}"
    data-operation="${id}"
    data-go="${id}"
    ${isMarked && html`data-marked`}
  >
    <rect x="${left}" y="${y - boxHeight / 2}" width="${width}" height="${boxHeight}" rx="4"></rect>
    <text class="value" x="${left + width / 2}" y="${y + 4.5}" text-anchor="middle">${label}</text>
  </g>`;
}

function drawArrow(reason: Reason, number: number, { points, badge }: OrderLayout['arrows'][number]): Markup {
  const { before, after, why, isInCycle } = reason;
  const path = `M${points.map(({ x, y }) => `${x} ${y}`).join('L')}`;
  return html`<g
    class="arrow ${isInCycle === true && 'in-cycle'} ${isInferred(reason) && 'inferred'}"
    role="img"
    aria-label="${number}. ${printable(why)}"
    data-before="${before}"
    data-after="${after}"
  >
    <path class="hit" d="${path}"></path>
    <path class="line" d="${path}"></path>
    <path class="tip" d="${drawTip(points.at(-2)!, points.at(-1)!)}"></path>
    <circle cx="${badge.x}" cy="${badge.y}" r="${badgeRadius}"></circle>
    <text class="badge" x="${badge.x}" y="${badge.y + 3.8}" text-anchor="middle">${number}</text>
  </g>`;
}

/** Returns the path of an arrowhead at the end of a horizontal or vertical segment. */
function drawTip(start: Point, end: Point): string {
  const x = Math.sign(end.x - start.x);
  const y = Math.sign(end.y - start.y);
  return `M${end.x} ${end.y}l${-8 * x + 4.5 * y} ${-8 * y + 4.5 * x}l${-9 * y} ${-9 * x}z`;
}
