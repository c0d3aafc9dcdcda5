/** The fold that lists the assertions of a store or a node program, and whether the run has reached each. */
import { printable } from 'knossos-ts';
import { type Property, describeProperty, lacksCatalog, mustBeReached } from '../../src/core/observed/assertions.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { describeProperties } from '../wording.ts';
import { fold } from './fold.ts';
import { type Content, html } from './markup.ts';

const states = ['failed', 'unreached', 'reached', 'not evaluated'] as const;

export function propertiesFold(run: RunReport): Content {
  const { properties, findings } = run;
  if (properties === undefined) return null;
  const failed = new Set(findings.map(({ assertion }) => assertion?.id));
  const stateOf = (one: Property): (typeof states)[number] =>
    failed.has(one.id) ? 'failed' : one.seeds > 0 ? 'reached' : mustBeReached(one) ? 'unreached' : 'not evaluated';
  const items = states.flatMap((state) =>
    properties
      .filter((one) => stateOf(one) === state)
      .map((one) => html`<li><b>${state}:</b> ${printable(describeProperty(one))}</li>`),
  );
  return fold('Assertions', describeProperties(run) ?? '', [
    html`<ul class="workload-figures">
      ${items}
    </ul>`,
    lacksCatalog(properties) &&
      html`<p class="sub">The program wrote no catalog, so assertions that were never evaluated are not listed.</p>`,
  ]);
}
