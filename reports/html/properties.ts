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
import { mark } from './marks.ts';

/** The states of an assertion, in the order of the list. */
const tones = {
  failed: 'bad',
  unreached: 'open',
  reached: 'ok',
  evaluated: 'quiet',
  'not evaluated': 'quiet',
} as const;

export function propertiesFold(run: RunReport): Content {
  const { properties, findings } = run;
  if (properties === undefined) return null;
  const failed = new Set(findings.map(({ assertion }) => assertion?.id));
  const stateOf = (one: Property): keyof typeof tones => {
    if (failed.has(one.id)) return 'failed';
    if (one.seeds === 0) return mustBeReached(one) ? 'unreached' : 'not evaluated';
    return one.type.startsWith('always') ? 'evaluated' : 'reached';
  };
  const items = Object.entries(tones).flatMap(([state, tone]) =>
    properties
      .filter((one) => stateOf(one) === state)
      .map(
        (one) =>
          html`<li>
            ${mark(tone)}<span>${printable(describeProperty(one))}<span class="why">${state}</span></span>
          </li>`,
      ),
  );
  const gap = describeCatalogGap(properties);
  return fold('Assertions', describeProperties(run) ?? '', [
    gap !== undefined && html`<p class="introduction">${printable(gap)}</p>`,
    html`<ul class="list">
      ${items}
    </ul>`,
  ]);
}
