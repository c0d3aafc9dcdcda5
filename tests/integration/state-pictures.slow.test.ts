/** The story of a pass and the pictures of the state, from the command to the files in its folder. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import type { Picture } from '../../src/core/pictures/picture.ts';
import type { MessageTrace } from '../../src/report/message-trace.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());

const read = (file: string): string => readFileSync(project.path('store/latest', file), 'utf8');
const readStory = (): readonly string[] =>
  (JSON.parse(read('results.json')) as RunReport).messageTrace?.story.map(({ text }) => text) ?? [];
const readPictures = (): readonly Picture[] =>
  (JSON.parse(read('messages.json')) as MessageTrace).pictures?.map(({ picture }) => picture) ?? [];
const simulate = (flags: string) => project.inProcess(...`test --env sim --seed 1 --time-limit 2 ${flags}`.split(' '));

/** Lists the texts of a picture. A solid box is in brackets, and a dashed one in parentheses. */
const transcribe = ({ shapes }: Picture): string =>
  shapes
    .flatMap((shape) => {
      if (shape.kind !== 'box') return shape.kind === 'text' && shape.text !== '' ? shape.text : [];
      return shape.isDashed === true ? `(${shape.lines?.join(' ') ?? ''})` : `[${shape.lines?.join(' ') ?? ''}]`;
    })
    .join(' ');

it('a pass tells its first election and one write, and check keeps the story and its pictures', async () => {
  await simulate('--system raft --node-count 3');
  const story = readStory();
  const pictures = readPictures();
  expect(story).toMatchInlineSnapshot(`
    [
      "n1 sent “pre-vote” to n2 and n3, which answered with “pre-vote-reply”.",
      "n1 sent “vote” to n2 and n3, which answered with “vote-reply”.",
      "n1 became leader.",
      "Process 3 sent its cas from 1 to 2 on k5 to n1.",
      "n1 sent “append” to n2 and n3.",
      "n3 sent “append-reply” to n1.",
      "n1 committed entry 14 of term 1: cas k5 from 1 to 2, session 8, sequence 3 (counted copies on n1 and n3), and replied 2.43 ms after the request.",
    ]
  `);
  expect(pictures.slice(-4, -1).map(transcribe)).toMatchInlineSnapshot(`
    [
      "index … 9 10 11 12 13 14 n1 leader term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] (1 cas k5) n2 follower term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] n3 follower term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1]",
      "index … 9 10 11 12 13 14 n1 leader term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] (1 cas k5) n2 follower term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] (1 cas k5) n3 follower term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] (1 cas k5)",
      "index … 9 10 11 12 13 14 n1 leader term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] [1 cas k5] n2 follower term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] (1 cas k5) n3 follower term 1 [1 k3=1] [1 k1=3] [1 cas k2] [1 cas k3] [1 k5=1] (1 cas k5)",
    ]
  `);
  await project.inProcess('check');
  expect([readStory(), readPictures()]).toEqual([story, pictures]);
  expect(read('index.html').match(/<figure class="state"/g)).toHaveLength(story.length);
});

it("CRAQ's dirty version moves to the tail, and turns clean on the way back", async () => {
  await simulate('--system craq --node-count 3');
  expect(readPictures().map(transcribe)).toMatchInlineSnapshot(`
    [
      "head [n1 epoch 1] [n2 epoch 1] tail [n3 epoch 1]",
      "head [n1 epoch 1] [k5=null] (k5=1) [n2 epoch 1] [k5=null] tail [n3 epoch 1] [k5=null]",
      "head [n1 epoch 1] [k5=null] (k5=1) [n2 epoch 1] [k5=null] (k5=1) tail [n3 epoch 1] [k5=null]",
      "head [n1 epoch 1] [k5=null] (k5=1) [n2 epoch 1] [k5=null] (k5=1) tail [n3 epoch 1] [k5=1]",
      "head [n1 epoch 1] [k5=null] (k5=1) [n2 epoch 1] [k5=1] tail [n3 epoch 1] [k5=1]",
      "head [n1 epoch 1] [k5=1] [n2 epoch 1] [k5=1] tail [n3 epoch 1] [k5=1]",
      "head [n1 epoch 1] [k5=1] [n2 epoch 1] [k5=1] tail [n3 epoch 1] [k5=1]",
    ]
  `);
});

it("Chord's ring has an arrow for each hop, and a run without faults does not mention healing", async () => {
  const { out } = await simulate('--system chord --verbose');
  const hops = readPictures().map(
    ({ shapes }) => shapes.filter(({ kind, color }) => kind === 'arrow' && color === 'blue').length,
  );
  expect(readStory().map((text, index) => `${hops[index]}: ${text}`)).toMatchInlineSnapshot(`
    [
      "0: Process 9 sent its write of 2 to k4 to n3.",
      "1: n3 sent “lookup” to n4.",
      "2: n4 sent “lookup” to n5.",
      "2: n5 sent “found” to n3.",
      "2: n3 stored k4 = 2, stamp 2 n3.1.11, replacing 1, stamp 1 n3.1.5, and replied 2.56 ms after the request.",
    ]
  `);
  expect(out + read('index.html').replaceAll(/<(script|style)\b.*?<\/\1>|<[^>]+>/gs, '')).not.toMatch(/heal/i);
});

it('the tokens that a count missed cross its cut', async () => {
  await simulate('--system snapshot --set markers=off --claim linearizable');
  const shapes = readPictures().at(-1)?.shapes ?? [];
  const amounts = (color: string): string[] =>
    shapes.flatMap((one) => (one.kind === 'text' && one.color === color ? one.text : []));
  expect([amounts('blue'), amounts('orange'), amounts('red')]).toEqual([['0', '0', '0', '0', '0'], ['8'], []]);
});

it('Multi-Paxos, Spanner and the ledger draw the end of a write', async () => {
  const texts: string[] = [];
  for (const system of ['multi-paxos', 'spanner', 'ledger']) {
    await simulate(`--system ${system} --node-count 3`);
    texts.push(...readPictures().slice(-1).map(transcribe));
  }
  expect(texts).toMatchInlineSnapshot(`
    [
      "slot … 17 18 19 20 21 22 n1 leader ballot 11 [11 read] [11 read] [11 k5=1] [11 read] [11 read] [11 k4=2] n2 follower ballot 11 [11 read] [11 read] [11 k5=1] [11 read] [11 read] (11 k4=2) n3 follower ballot 11 [11 read] [11 read] [11 k5=1] [11 read] [11 read] (11 k4=2)",
      "true time 1042.8 ms n1 [] waited 18 ms, commit at 1038.5 ms n2 [] n3 [] read at 1014.1 ms",
      "height 1 2 3 (n3.1.3) n1 n3 (n1.1.2) n2 [n3.1.2 k1=2]",
    ]
  `);
});

function simulateOwn(name: string, captureState: string, shape: string): ReturnType<typeof simulate> {
  const base = new URL('../../dist/systems/quorum/system.js', import.meta.url).href;
  writeFileSync(
    project.path(`${name}.mjs`),
    `import { quorum } from '${base}';
    const start = (...args) => Object.assign(quorum.protocol.start(...args), { captureState: ${captureState} });
    const drawState = ({ nodes: [{ state }] }) => ({ caption: state, height: 9, shapes: [${shape}] });
    export default { systems: [{ ...quorum, name: 'own', protocol: { name: 'own', start }, drawState }] };`,
  );
  return simulate(`--config ${name}.mjs --system own --node-count 3`);
}

it("a user's text stays text", async () => {
  expect(await simulateOwn('text', `() => '"><img src=x>'`, `{ kind: 'text', at: [0, 0], text: state }`)).toMatchObject(
    { code: 0 },
  );
  expect([read('index.html').includes('<img src=x'), read('index.html').includes('&lt;img src=x')]).toEqual([
    false,
    true,
  ]);
});

it.each([
  ['throws', `() => { throw new Error('oops'); }`, '', 'oops'],
  ['malformed', `() => ''`, `{ kind: 'dot', at: [NaN, 0] }`, 'drawState returned an invalid shapes.0.at.0.'],
])('a faulty hook (%s) costs only the pictures', async (name, captureState, shape, reason) => {
  const { code, err } = await simulateOwn(name, captureState, shape);
  expect([code, err, readPictures()]).toEqual([0, expect.stringContaining(`no picture of the state: ${reason}`), []]);
  expect(readStory()).not.toEqual([]);
});
