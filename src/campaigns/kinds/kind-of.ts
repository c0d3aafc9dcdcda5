import type { ByKind } from '../../protocol/system-capabilities.ts';
import type { System } from '../../protocol/system.ts';
import type { Kind } from './kind.ts';
import { program } from './program.ts';
import { protocol } from './protocol.ts';
import { store } from './store.ts';

const kinds: ByKind<Kind> = { protocol, program, store: store };

export const kindOf = ({ kind }: Pick<System, 'kind'>): Kind => kinds[kind];
