/**
 * Draws the commands of one run, in phases. Each phase picks a few families of commands, some of their members, and some
 * features (swarm testing, Groce et al. 2012), because a bug often needs many calls of the same few commands on the same
 * key. A run has several phases, because starting and restarting its nodes costs more than the commands of one phase.
 */
import { type Random, logUniform } from '../../../../src/core/random.ts';
import { ArgumentDraws } from './arguments.ts';
import type { CommandDescription, ServerDescription } from './description.ts';
import type { Batch, RedisCommand, Words } from './syntax.ts';

/** The families whose commands apply to keys of any type. */
export const generalGroups: ReadonlySet<string> = new Set(['generic', 'server']);

/** The values of the settings that take neither yes and no, nor a small number. */
const settingValues: readonly (readonly [RegExp, readonly string[]])[] = [
  [/diskless-load/, ['swapdb', 'on-empty-db']],
  [/json-storage/, ['cbor']],
  [/rocksdb\.compression/, ['lz4', 'zstd', 'snappy']],
  [/^list-max/, ['-5', '-1', '0', '1', '2', '4']],
];

function drawSetting(setting: string, current: string, random: Random): Words {
  const usual = current === 'yes' ? ['no'] : current === 'no' ? ['yes'] : ['0', '1', '2', '4', '16', '256'];
  return [setting, random.pick(settingValues.find(([pattern]) => pattern.test(setting))?.[1] ?? usual)];
}

/** Keeps each command with this probability, but at least one, and repeats some so that they are drawn more often. */
function pickSome(
  commands: readonly CommandDescription[],
  probability: number,
  random: Random,
): readonly CommandDescription[] {
  const some = commands.filter(() => random.chance(probability));
  return (some.length > 0 ? some : commands).flatMap((command) =>
    Array.from({ length: random.pick([1, 1, 2, 5]) }, () => command),
  );
}

/** The number of draws in a phase lies between these bounds. A transaction, a script or a pipeline is one draw. */
const phaseLength = { min: 20, max: 200 };

interface Phase {
  /** The families of commands. The name of each key starts with that of a family. */
  readonly groups: readonly string[];
  readonly draw: () => RedisCommand;
}

function drawPhase(commands: readonly CommandDescription[], random: Random): Phase {
  const typed = commands.filter(({ group }) => !generalGroups.has(group));
  // A family with many commands is picked more often.
  const groups = [...new Set(Array.from({ length: random.pick([1, 1, 1, 2, 3]) }, () => random.pick(typed).group))];
  const own = groups.flatMap((name) =>
    pickSome(
      typed.filter(({ group }) => group === name),
      random.pick([0.5, 0.8, 1]),
      random,
    ),
  );
  const general = pickSome(
    commands.filter(({ group }) => generalGroups.has(group)),
    0.3,
    random,
  );
  const generalShare = general.length === 0 ? 0 : random.pick([0, 0.05, 0.2]);
  const isOn = (): boolean => random.chance(0.4);
  const features = { large: isOn(), extreme: isOn(), odd: isOn(), expired: isOn(), wide: isOn() };
  const draws = new ArgumentDraws(random, features, groups);
  const drawWords = () => draws.draw(random.pick(random.chance(generalShare) ? general : own));
  const drawBatch = (batch: Batch['batch'], maxLength: number): Batch => ({
    batch,
    commands: Array.from({ length: 1 + random.below(maxLength) }, drawWords),
  });
  const shares = {
    transactions: isOn() ? 0.1 : 0,
    scripts: isOn() ? 0.1 : 0,
    pipelines: random.pick([0, 0.2, 0.9, 0.9]),
  };
  const draw = (): RedisCommand => {
    if (random.chance(shares.transactions)) return drawBatch('MULTI', 4);
    if (random.chance(shares.scripts)) return drawBatch('EVAL', 4);
    return random.chance(shares.pipelines) ? drawBatch('pipeline', 24) : drawWords();
  };
  return { groups, draw };
}

export function generator(
  random: Random,
  { commands, settings }: ServerDescription,
): (names: readonly string[]) => RedisCommand {
  // The settings form the first command, which precedes every fault and so reaches all nodes. Nodes with different
  // settings may rightly encode the same data differently.
  const settingShare = random.pick([0.1, 0.4, 0.7]);
  const setup = Object.entries(settings).flatMap(([name, current]) =>
    random.chance(settingShare) ? [drawSetting(name, current, random)] : [],
  );
  let phase: Phase | undefined;
  let drawsLeft = 0;
  let earlierNames: readonly string[] = [];
  return (names) => {
    if (setup.length > 0) return { settings: setup.splice(0) };
    if (phase !== undefined && drawsLeft-- > 0) return phase.draw();
    const recent = phase?.groups ?? [];
    phase = drawPhase(commands, random);
    drawsLeft = logUniform(phaseLength.min, phaseLength.max, random);
    // The keys of older phases would make every later dump slower. They may go once a newer dump has compared them.
    const isCompared = names !== earlierNames;
    const used = [...recent, ...phase.groups];
    const unused = earlierNames.filter((name) => !used.some((group) => name.startsWith(group)));
    earlierNames = names;
    return isCompared && unused.length > 0 ? ['DEL', ...unused] : phase.draw();
  };
}
