/** The entry point of the page script. The build bundles it into one file, which the page embeds. */
import type { PageWindow } from './dom.ts';
import { Page } from './page.ts';

declare const window: PageWindow;

new Page(window).start();
