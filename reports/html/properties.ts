/** The fold that lists the assertions of a store or a node program, and whether the run has reached each. */
import { printable } from 'knossos-ts';
import {
  type Property,
  describeCatalogGap,
  describeProperty,
  mustBeReached,
} from '../../src/core/observed/assertions.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { describeProperties } from '../wording.ts';
import { fold } from './fold.ts';
import { type Content, html } from './markup.ts';

const states = ['failed', 'unreached', 'reached', 'evaluated', 'not evaluated'] as const;

export function propertiesFold(run: RunReport): Content {
  const { properties, findings } = run;
  if (properties === undefined) return null;
  const failed = new Set(findings.map(({ assertion }) => assertion?.id));
  const stateOf = (one: Property): (typeof states)[number] => {
    if (failed.has(one.id)) return 'failed';
    if (one.seeds === 0) return mustBeReached(one) ? 'unreached' : 'not evaluated';
    return one.type.startsWith('always') ? 'evaluated' : 'reached';
  };
  const items = states.flatMap((state) =>
    properties
      .filter((one) => stateOf(one) === state)
      .map((one) => html`<li><b>${state}:</b> ${printable(describeProperty(one))}</li>`),
  );
  const gap = describeCatalogGap(properties);
  return fold('Assertions', describeProperties(run) ?? '', [
    html`<ul class="workload-figures">
      ${items}
    </ul>`,
    gap !== undefined && html`<p class="sub">${printable(gap)}</p>`,
  ]);
}
