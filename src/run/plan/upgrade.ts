/** The old version of a run with an upgrade. */
import { traitsOf } from '../../core/environment-traits.ts';
import { UnsupportedError } from '../../core/errors.ts';
import { isProgramFolder } from '../../protocol/store-node.ts';
import type { PlannedSchedule, RunPlan, Test } from './plan.ts';

/**
 * Returns the field of a plan with an upgrade. Other plans start on the new version, because a search or a matrix selects
 * the upgrade for only some of its runs. A shrunk schedule may need the old version without an upgrade.
 */
export function readUpgrade(
  { upgradeFrom, schedule }: Pick<RunPlan, 'upgradeFrom'> & { readonly schedule?: PlannedSchedule | undefined },
  selections: Test['selections'],
): Pick<RunPlan, 'upgradeFrom'> {
  const isSelected = selections.some(({ variants }) => variants.some(({ needs }) => needs === 'kill:upgrade'));
  return isSelected || (schedule !== undefined && upgradeFrom !== undefined)
    ? { upgradeFrom: upgradeFrom ?? true }
    : {};
}

/** Throws an UnsupportedError if the run cannot start on its old version, or could not confirm an upgrade. */
export function validateUpgrade({ plan, system }: Test): void {
  const source = plan.upgradeFrom;
  if (source === undefined) return;
  if (system.kind !== 'store') throw new UnsupportedError('Only stores can be upgraded. Remove --upgrade-from.');
  if (source === true && system.upgradeFrom === undefined)
    throw new UnsupportedError(
      `The store ${system.name} has no old version to upgrade from. Pass --upgrade-from, or add upgradeFrom to its definition.`,
    );
  if (system.version === undefined)
    throw new UnsupportedError(
      `The store ${system.name} does not define version, so harness cannot confirm an upgrade. Add version to its definition.`,
    );
  const isImage = source === true ? system.upgradeFrom?.image !== undefined : !isProgramFolder(source);
  if (!isImage && system.origin.kind === 'compose')
    throw new UnsupportedError('A Compose project can be upgraded only from an image. Pass one to --upgrade-from.');
  if (isImage && !traitsOf(plan.environment).swapsImages)
    throw new UnsupportedError(
      'An upgrade from an image works only with --env docker. To name a folder of programs, start it with / or ./',
    );
}
