/** The registry of nemeses, keyed by the names that `--nemesis` accepts. */
import type { Nemesis } from '../src/nemesis/nemesis.ts';
import { admin } from './admin.ts';
import { clock } from './clock.ts';
import { disk } from './disk.ts';
import { kill } from './kill.ts';
import { membership } from './membership.ts';
import { none } from './none.ts';
import { packets } from './packets.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { power } from './power.ts';
import { stop } from './stop.ts';
import { upgrade } from './upgrade.ts';

export const nemeses: {
  readonly admin: Nemesis;
  readonly clock: Nemesis;
  readonly disk: Nemesis;
  readonly kill: Nemesis;
  readonly membership: Nemesis;
  readonly none: Nemesis;
  readonly packets: Nemesis;
  readonly partition: Nemesis;
  readonly pause: Nemesis;
  readonly power: Nemesis;
  readonly stop: Nemesis;
  readonly upgrade: Nemesis;
} = {
  admin,
  clock,
  disk,
  kill,
  membership,
  none,
  packets,
  partition,
  pause,
  power,
  stop,
  upgrade,
};
