import type { Nemesis } from '../src/nemesis/nemesis.ts';

export const none: Nemesis = {
  name: 'none',
  summary: 'Injects no faults, to show how the system behaves without them.',
  variants: [],
  needs: [],
};
