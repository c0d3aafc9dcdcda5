/** The request bodies that an operator sends, for use in tests. */
import type { RequestBody } from '../../../src/protocol/wire.ts';

export const add = (node: string): RequestBody => ({ type: 'add_server', node });

export const remove = (node: string): RequestBody => ({ type: 'remove_server', node });

export const transfer = (to: string): RequestBody => ({ type: 'transfer', to });
