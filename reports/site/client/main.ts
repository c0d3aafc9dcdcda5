/** The entry point of the index page's script. The build bundles it into one file, which the page embeds. */
import { enableCopyButtons } from '../../html/client/copy-buttons.ts';
import { correctRunPaths } from '../../html/client/run-paths.ts';
import { applyTheme } from '../../html/client/theme.ts';
import { filterResults } from './filter-results.ts';
import { type ServedWindow, showRunning } from './running-view.ts';

declare const window: ServedWindow;

applyTheme(window);
enableCopyButtons(window);
correctRunPaths(window);
filterResults(window);
showRunning(window);
