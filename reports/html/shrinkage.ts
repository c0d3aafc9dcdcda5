/**
 * Renders the note on a shrunk run: the run that it was reduced from, and the disturbances that its failure depends on.
 */
import { formatDuration, formatExactTime } from '../../src/core/time-format.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import type { Disturbance } from '../../src/report/shrinkage.ts';
import { describeAnomalyChange, formatSizes, shrunkTo } from '../shrinkage.ts';
import { type Content, html } from './markup.ts';
import { actorName } from './messages/build-diagram.ts';
import { isInFolder } from './paths.ts';
import { linkInResults } from './results-link.ts';

const maxDisturbances = 30;

export function shrinkageNote({ name, plan, shrunk, counts }: RunReport): Content {
  if (shrunk === undefined) return null;
  const { from, isComplete, neededDisturbances } = shrunk;
  const [before, after] = formatSizes(shrunk);
  const original =
    from !== null && isInFolder(from)
      ? html`<a ${linkInResults(name, `${from}/index.html`)}>the original run</a>`
      : 'the original run';
  const needed = neededDisturbances.slice(0, maxDisturbances).map((one) => describeDisturbance(one, plan.nodes));
  const added = shrunk.after.unit === undefined ? counts.operations - shrunk.after.operations : 0;
  const left = neededDisturbances.length - needed.length;
  return html`<div class="shrinkage" data-shrinkage>
    <p>
      ${shrunkTo(shrunk)} <b>${after}</b> from ${original} (${before}).${describeAnomalyChange(shrunk)}
      ${added > 0 && `These counts exclude ${pluralize(added, 'operation')} of the final checks.`}
      ${!isComplete && 'Shrinking is incomplete, so a smaller run may exist.'}
    </p>
    ${
      needed.length > 0 &&
      html`<details>
        <summary>The failure needs ${pluralize(neededDisturbances.length, 'network or clock event')}</summary>
        <ul>
          ${needed.map((text) => html`<li>${text}</li>`)}
          ${left > 0 && html`<li>and ${formatCount(left)} more in results.json</li>`}
        </ul>
      </details>`
    }
  </div>`;
}

function describeDisturbance(disturbance: Disturbance, nodes: readonly string[]): string {
  if (disturbance.kind === 'clock-offset') {
    const { node, by } = disturbance;
    return `${node}'s wall clock is ${formatDuration(Math.abs(by))} ${by < 0 ? 'behind' : 'ahead'}`;
  }
  const { type, from, to, at } = disturbance;
  const message = `the ${type} from ${actorName(from, nodes)} to ${actorName(to, nodes)} at ${formatExactTime(at)}`;
  if (disturbance.kind === 'lost') return `${message} is lost`;
  const delay = formatDuration(disturbance.delay);
  return disturbance.kind === 'delayed' ? `${message} takes ${delay}` : `${message} arrives again after ${delay}`;
}
