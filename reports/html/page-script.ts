import { readBundle } from './bundle-text.ts';

/** The bundled page script. */
export const pageScript: string = readBundle(new URL('./client-bundle.js', import.meta.url));
