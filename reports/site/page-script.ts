/** The compiled script of the page, as one text. */
import { bundleText } from '../html/bundle-text.ts';

export const pageScript: string = bundleText(new URL('./client-bundle.js', import.meta.url));
