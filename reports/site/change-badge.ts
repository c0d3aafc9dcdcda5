/** A badge that shows how a verdict changed since the previous run. */
import type { Change } from '../../src/report/changes.ts';
import { type Content, html } from '../html/markup.ts';
import { describeVerdictChange } from '../rows/describe-changes.ts';

export function changeBadge({ verdict }: Pick<Change, 'verdict'>): Content {
  const text = describeVerdictChange(verdict);
  return text !== '' && html`<span class="change ${verdict.kind}">${text}</span>`;
}
