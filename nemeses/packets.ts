/** A network that works, badly: what is in between whole links and cut ones. */
import { milliseconds, nanoseconds } from '../src/core/time.ts';
import { oneWay, others } from '../src/nemesis/grudge.ts';
import { choose, describeNodes } from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault, ChurnHook } from '../src/nemesis/nemesis.ts';

type Interference = Extract<PlannedFault['fault'], { kind: 'packets' }>['weather'];
type SomeKinds = NonNullable<Extract<Interference, { type: 'delay' }>['only']>;
type Links = Extract<PlannedFault['fault'], { kind: 'packets' }>['links'];

/** Everything; or what one node says and hears, often the leader; or one of these directions. */
function area(view: NemesisView): {
  readonly links: Links;
  readonly words: string;
  readonly nodes: NemesisView['nodes'];
} {
  const { nodes, random } = view;
  if (random.chance(0.25)) return { links: nodes.flatMap((node) => toOthers(node, nodes)), words: 'all links', nodes };
  const alone = (random.chance(0.5) ? choose('primary', view, nodes) : null) ?? [random.pick(nodes)];
  const rest = others(nodes, alone);
  const direction = random.below(3);
  const links = [...(direction === 1 ? [] : oneWay(alone, rest)), ...(direction === 2 ? [] : oneWay(rest, alone))];
  const words = ['from and to', 'to', 'from'][direction] ?? '';
  return { links, words: `${words} ${describeNodes(alone, view)}`, nodes: alone };
}

const toOthers = (node: NemesisView['nodes'][number], nodes: NemesisView['nodes']): Links =>
  oneWay([node], others(nodes, [node]));

const variant = (
  name: Interference['type'],
  summary: string,
  draw: (random: NemesisView['random']) => Interference,
): NemesisVariant => ({
  name,
  summary,
  minimumNodes: 2,
  needs: `packets:${name}`,
  plan(view) {
    const weather = draw(view.random);
    const { links, words, nodes } = area(view);
    return { fault: { kind: 'packets', links, weather }, targets: `${words}: ${wordsOf(weather)}`, nodes };
  },
});

const delay = variant('delay', 'Frames take 20 to 300 ms longer, and up to half as much again.', (random) => {
  const time = random.pick([20, 50, 100, 300]);
  return { type: 'delay', delay: milliseconds(time), jitter: milliseconds(time / 2) };
});

const loss = variant('loss', 'A tenth to half of the frames are lost.', (random) => ({
  type: 'loss',
  share: random.pick([0.1, 0.25, 0.5]),
}));

const duplicate = variant('duplicate', 'A tenth to half of the frames come twice.', (random) => ({
  type: 'duplicate',
  share: random.pick([0.1, 0.25, 0.5]),
}));

const reorder = variant(
  'reorder',
  'A quarter to half of the frames are kept back for up to half a second.',
  (random) => ({
    type: 'reorder',
    share: random.pick([0.25, 0.5]),
    within: milliseconds(random.pick([100, 250, 500])),
  }),
);

const hold = variant('hold', 'Frames are held, and come all at once at the end, when they are old.', () => ({
  type: 'hold',
}));

const rate = variant('rate', 'Links carry 20 to 200 kB a second; what is more waits.', (random) => ({
  type: 'rate',
  bytesPerSecond: random.pick([20_000, 50_000, 200_000]),
}));

const lagOf = (most: number): Extract<Interference, { type: 'delay' }> => ({
  type: 'delay',
  delay: nanoseconds(Math.ceil(most / 4)),
  jitter: nanoseconds(Math.ceil((3 * most) / 4)),
});

const someKinds = (random: NemesisView['random']): SomeKinds => ({
  share: random.pick([0.1, 0.3, 0.5]),
  draw: random.below(1_000_000),
});

/**
 * Delays what the node says, what it hears, or both, by up to twice the pace, so that frames are old when they come. In half
 * of the cases, only some kinds of messages, which the others overtake.
 */
const strike: Nemesis['strike'] = (node, view, { pace }) => {
  const { nodes, random } = view;
  const rest = others(nodes, [node]);
  if (rest.length === 0) return null;
  const lag = random.chance(0.3) ? ({ type: 'hold' } as const) : lagOf(pace * 0.1 * 20 ** random.unit());
  const weather = random.chance(0.5) ? { ...lag, only: someKinds(random) } : lag;
  return around(view, [node], weather);
};

function around(view: NemesisView, side: NemesisView['nodes'], weather: Interference): PlannedFault {
  const rest = others(view.nodes, side);
  const direction = view.random.pick(['from and to', 'from', 'to'] as const);
  const links = [
    ...(direction === 'to' ? [] : oneWay(side, rest)),
    ...(direction === 'from' ? [] : oneWay(rest, side)),
  ];
  const targets = `${direction} ${describeNodes(side, view)}: ${wordsOf(weather)}`;
  return { fault: { kind: 'packets', links, weather }, targets, nodes: side };
}

/** Holds what these nodes hear, what they say, or both, or makes it later than their timeouts allow. */
const sideline: ChurnHook = (side, view, { pace }) => {
  const { nodes, random } = view;
  if (side.length === nodes.length) return null;
  return around(view, side, random.chance(0.6) ? { type: 'hold' } : lagOf(pace * (1 + 2 * random.unit())));
};

/**
 * Either some kinds of messages are always late on some links, or everything is a little slow everywhere, so that elections
 * and other exchanges take long enough to meet.
 */
const background: Nemesis['background'] = ({ nodes, random }, { pace }) => {
  const weather = random.chance(0.5)
    ? { ...lagOf(pace * 0.06 * 10 ** random.unit()), only: someKinds(random) }
    : lagOf(pace * (0.03 + 0.12 * random.unit()));
  return everywhere(nodes, weather);
};

/** Many frames of some kinds, or of all, are late on all links, so that the others overtake them. */
const overtaking: ChurnHook = (nodes, { random }, { pace }) => {
  const only = {
    share: random.pick([0.3, 0.3, 1]),
    draw: random.below(1_000_000),
    frames: random.pick([0.4, 0.6, 0.8]),
  };
  const weather = { ...lagOf(pace * 0.1 * (only.share === 1 ? 3 : 10) ** random.unit()), only };
  return everywhere(nodes, weather);
};

const stall: ChurnHook = (_working, { nodes }) => everywhere(nodes, { type: 'hold' });

function everywhere(nodes: NemesisView['nodes'], weather: Interference): PlannedFault {
  const links = nodes.flatMap((node) => toOthers(node, nodes));
  return { fault: { kind: 'packets', links, weather }, targets: `all links: ${wordsOf(weather)}`, nodes };
}

function wordsOf(weather: Interference): string {
  if (weather.type === 'delay' || weather.type === 'hold') {
    const lag = weather.type === 'hold' ? 'held' : `${range(weather.delay, weather.delay + weather.jitter)} ms more`;
    return weather.only === undefined ? lag : `${lag}, for some kinds of messages`;
  }
  if (weather.type === 'rate') return `${weather.bytesPerSecond / 1000} kB a second`;
  const words = { loss: 'lost', duplicate: 'twice', reorder: 'out of order' }[weather.type];
  return `${weather.share * 100}% ${words}`;
}

const range = (from: number, to: number): string => `${from / 1e6} to ${to / 1e6}`;

export const packets: Nemesis = {
  name: 'packets',
  summary: 'Delays, loses, doubles, mixes up or holds frames on links between nodes, or makes the links narrow.',
  needs: ['packets'],
  variants: [delay, loss, duplicate, reorder, hold, rate],
  strike,
  background,
  shifts: { sideline, stall, lag: overtaking },
};
