/** Draws the successor pointers of a ring that did not stabilize. */
import { printable } from 'knossos-ts';
import { drawRing, placeNodes, ringHeight } from '../../src/core/pictures/ring-picture.ts';
import { formatTime } from '../../src/core/time-format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { clip } from '../wording.ts';
import { type Content, html } from './markup.ts';
import { drawPicture } from './picture.ts';

export function ringSection({ brokenRing }: Pick<RunReport, 'brokenRing'>): Content {
  if (brokenRing === undefined) return null;
  const nodes = placeNodes(brokenRing.nodes);
  const wrong = nodes.filter(({ successor, expected }) => successor !== expected);
  return html`<section id="ring" data-nav="Ring" aria-labelledby="ring-title">
    <div class="section-head">
      <div>
        <h2 id="ring-title">Ring</h2>
        <p>At ${formatTime(brokenRing.at)}, in the final phase, ${clip(printable(brokenRing.summary), 400)}.</p>
      </div>
    </div>
    <div class="card successors">
      ${drawPicture({ caption: 'The nodes of the ring and their successors', height: ringHeight, shapes: drawRing(nodes) })}
      <div>
        <p>
          Nodes are evenly spaced, clockwise in the order of their positions. Each arrow points to a node's successor,
          and is dashed if that is not the next node. Connected nodes share a color.
        </p>
        <ul>
          ${wrong.map(
            ({ node, successor, expected }) =>
              html`<li>
                ${label(node)} points to
                ${successor === null ? 'no node' : successor === node ? 'itself' : label(successor)} instead of
                ${label(expected)}
              </li>`,
          )}
        </ul>
      </div>
    </div>
  </section>`;
}

const label = (node: string): string => clip(printable(node), 12);
