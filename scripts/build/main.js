/** Implements `npm run build`. Also restores missing output files and removes stale ones. */
import { build } from './build.js';
import { orExit } from './for-command.js';
import { compareOutputs } from './outputs.js';
import { checkout, isUpToDate } from './up-to-date.js';

// Only this script checks the output files. Other commands skip the check, because it takes as long as reading all
// sources.
const isComplete = () => {
  const { missing, stale } = compareOutputs(checkout);
  return missing.length + stale.length === 0 && isUpToDate(checkout);
};
await orExit(build(console.error, checkout, isComplete));
