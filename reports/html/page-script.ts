import { bundleText } from './bundle-text.ts';

/** The bundled page script. */
export const pageScript: string = bundleText(new URL('./client-bundle.js', import.meta.url));
