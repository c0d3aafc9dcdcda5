/** The script of the page of a store. The build makes a single file of it, which the page carries (page-script.ts). */
import { enableCopyButtons } from '../../html/client/copy-buttons.ts';
import { applyTheme } from '../../html/client/theme.ts';
import { filterResults } from './filter-results.ts';
import { type ServedWindow, showRunning } from './running-view.ts';

declare const window: ServedWindow;

applyTheme(window);
enableCopyButtons(window);
filterResults(window.document);
showRunning(window);
