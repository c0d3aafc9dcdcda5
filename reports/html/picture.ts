/** Renders the pictures that systems draw of their state. */
import { printable } from 'knossos-ts';
import { type Picture, type Point, type Shape, pictureWidth } from '../../src/core/pictures/picture.ts';
import type { MessageTrace } from '../../src/report/message-trace.ts';
import { clip } from '../wording.ts';
import { type Content, type Markup, html } from './markup.ts';

/** Renders one figure per step of the story. Until a step is selected, the key step's or else the last one is shown. */
export const statePictures = ({ story, pictures = [] }: MessageTrace): Content =>
  story.map((step, index) => {
    const picture = pictures.findLast(({ at }) => at === step.at)?.picture;
    const isShown = step === (story.find(({ isDecisive }) => isDecisive) ?? story.at(-1));
    return (
      picture !== undefined &&
      html`<figure class="state" data-for-step="${index}" ${!isShown && html`hidden`}>
        ${drawPicture(picture)}
        <figcaption><b>After step ${index + 1}.</b> ${label(picture.caption, 400)}</figcaption>
      </figure>`
    );
  });

export const drawPicture = ({ caption, height, shapes }: Picture): Markup =>
  html`<svg class="shapes" viewBox="0 0 ${pictureWidth} ${height}" role="img" aria-label="${label(caption, 400)}">
    ${shapes.map((shape) => html`<g class="in-${shape.color ?? 'plain'}${'isDashed' in shape && shape.isDashed && ' dashed'}">${drawShape(shape)}</g>`)}
  </svg>`;

const lineHeight = 12;

function drawShape(shape: Shape): Markup {
  if (shape.kind === 'dot') return html`<circle r="3.5" transform="translate(${format(shape.at)})"></circle>`;
  if (shape.kind === 'text') return drawText(shape.at, shape.text, shape.align);
  if (shape.kind === 'box') {
    const [x, y] = shape.at;
    const [width, height] = shape.size;
    const lines = shape.lines ?? [];
    const texts = lines.map((line, index) => drawText([x, y + (index - (lines.length - 1) / 2) * lineHeight], line));
    return html`<rect
        rx="3"
        width="${width.toFixed(1)}"
        height="${height.toFixed(1)}"
        transform="translate(${format([x - width / 2, y - height / 2])})"
      ></rect
      >${texts}`;
  }
  const { from, to, via: [first, second] = [from, from] } = shape;
  const degrees = Math.round((Math.atan2(to[1] - second[1], to[0] - second[0]) * 180) / Math.PI);
  const tip = html`<polygon
    points="1,0 -5,-2.8 -5,2.8"
    transform="translate(${format(to)}) rotate(${degrees})"
  ></polygon>`;
  return html`<path d="M${format(from)} C${format(first)} ${format(second)} ${format(to)}"></path
    >${shape.kind === 'arrow' && tip}`;
}

const drawText = (at: Point, text: string, align = 'middle'): Markup =>
  html`<text text-anchor="${align}" transform="translate(${format(at)})">${label(text, 59)}</text>`;

const label = (text: string, limit: number): string => clip(printable(text), limit);

const format = (point: Point): string => point.map((value) => value.toFixed(1)).join(',');
