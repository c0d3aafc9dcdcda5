import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Entry } from './dialect.ts';
import { read, write } from './testing/bodies.ts';
import { Stage } from './testing/stage.ts';

const held = (stage: Stage, ...names: string[]): Json[] => names.map((name) => stage.machine(name).peek('a'));

/** A write that has come as far as these nodes, and no farther. */
function stuck(stage: Stage, session: number, ...names: string[]): number {
  const request = stage.request('n1', write(session, 2, 2));
  for (const [index, name] of names.entries()) stage.deliver(names[index - 1] ?? 'n1', name, 'update');
  return request;
}

test('when the tail fails, the node before it becomes the tail, and commits what it has', () => {
  const stage = new Stage();
  const session = stage.withOne();
  const request = stuck(stage, session, 'n2');
  stage.crash('n3');
  expect(stage.said(request)).toBeNull();

  stage.until('n1', 'n1-n2');
  stage.pass(200);

  expect([stage.said(request), stage.read('n1'), stage.read('n2')]).toEqual(['write_ok', 2, 2]);
  expect(stage.machine('n2').inspect()).toMatchObject({ role: 'tail', term: 2 });
});

test('when a middle node fails, its predecessor sends on what it had not passed on', () => {
  const stage = new Stage({ nodes: 4 });
  const session = stage.withOne();
  const request = stuck(stage, session, 'n2');
  stage.crash('n2');
  stage.letters.length = 0;

  stage.until('n1', 'n1-n3-n4');
  stage.pass(200);

  expect(stage.said(request)).toBe('write_ok');
  expect(held(stage, 'n1', 'n3', 'n4')).toEqual([2, 2, 2]);
});

test('when the head fails, the next one leads; what it never got is lost, and was acknowledged to nobody', () => {
  const stage = new Stage();
  const session = stage.withOne();
  const lost = stuck(stage, session);
  stage.letters.length = 0;
  stage.crash('n1');

  stage.until('n2', 'n2-n3');

  expect(stage.said(lost)).toBeNull();
  expect(stage.read('n2')).toBe(1);
  expect(stage.says('n2', write(session, 2, 2))).toBe('write_ok');
});

test('a head that returns forgets what nobody else got, joins at the end and catches up', () => {
  const stage = new Stage();
  const session = stage.withOne();
  stuck(stage, session);
  stage.letters.length = 0;
  stage.crash('n1');
  stage.until('n2', 'n2-n3');
  stage.ask('n2', write(session, 3, 3));
  stage.start('n1');

  stage.until('n1', 'n2-n3-n1');

  expect(stage.machine('n1').inspect()).toMatchObject({ role: 'tail', term: 3 });
  expect([stage.read('n1'), ...held(stage, 'n1', 'n2', 'n3')]).toEqual([3, 3, 3, 3]);
});

test('one that was away for long gets a copy of the state in parts before it joins', async () => {
  const stage = new Stage({ values: { compactEvery: 4, snapshotChunk: 2 } });
  const session = stage.withOne();
  stage.crash('n3');
  stage.until('n1', 'n1-n2');
  for (let count = 2; count <= 20; count++) stage.ask('n1', write(session, count, count, `k${count % 5}`));
  stage.start('n3');
  stage.takeTrace();

  stage.until('n1', 'n1-n2-n3');

  const copied = stage
    .takeTrace()
    .filter((line) => line.startsWith('n2 > n3: cop') || line.startsWith('n3 > n2: wants'));
  await expect(`${copied.join('\n')}\n`).toMatchFileSnapshot('testdata/copy.txt');
  expect([...held(stage, 'n3'), stage.read('n3', 'k0'), stage.read('n3', 'k4')]).toEqual([1, 20, 19]);
});

test('a part of the copy that comes twice or late changes nothing', () => {
  const stage = new Stage({ values: { compactEvery: 4, snapshotChunk: 1 } });
  const session = stage.withOne();
  stage.crash('n3');
  stage.until('n1', 'n1-n2');
  for (let count = 2; count <= 20; count++) stage.ask('n1', write(session, count, count, `k${count % 3}`));
  stage.start('n3');
  const early = { type: 'part', epoch: 2, seq: 99, offset: 1, items: [], isLast: true } as const;
  stage.say('n2', 'n3', early);

  stage.until('n1', 'n1-n2-n3');
  stage.say('n2', 'n3', { ...early, epoch: 3, offset: 0 });

  expect([stage.read('n3'), stage.read('n3', 'k0'), stage.read('n3', 'k1')]).toEqual([1, 18, 19]);
});

/** n3 was away while the others wrote and forgot the entries, and has just heard that it is out of the chain. */
function left(): {
  readonly stage: Stage;
  /** Writes once more, with nothing else delivered. */
  readonly writeOne: () => void;
  /** What n3 has missed. */
  readonly missed: Entry[];
} {
  const stage = new Stage({ values: { compactEvery: 2, snapshotChunk: 1 } });
  const session = stage.withOne();
  stage.crash('n3');
  stage.until('n1', 'n1-n2');
  const missed: Entry[] = [];
  let count = 1;
  const writeOne = (): void => {
    count++;
    stage.request('n1', write(session, count, count, `k${count % 5}`));
    const { store } = stage.node('n1');
    missed.push(store.entryAt(store.last) as Entry);
    stage.handOver(stage.intercept('n1', 'n2'));
    stage.handOver(stage.intercept('n2', 'n1'));
  };
  for (let round = 0; round < 10; round++) writeOne();
  stage.start('n3');
  stage.say('n1', 'n3', { type: 'announce', configuration: stage.node('n1').configuration });
  stage.letters.length = 0;
  return { stage, writeOne, missed };
}

test('one that asks twice for a copy gets one, although much is written between question and answer', () => {
  const { stage, writeOne } = left();
  const before = stage.node('n3').store.last;
  // The first answer takes longer than a beat, so that it asks again.
  stage.ring('n3', 'tick');
  stage.ring('n3', 'tick');
  expect(stage.letters.filter(({ text }) => text.includes('"fetch"'))).toHaveLength(2);

  for (let round = 0; round < 40 && stage.node('n3').store.last === before; round++) {
    for (const letter of stage.intercept('n3', 'n2')) {
      stage.handOver([letter]);
      writeOne();
    }
    stage.handOver(stage.intercept('n2', 'n3'));
  }

  expect(stage.node('n3').store.last).toBeGreaterThan(before);
});

test('one that has come beyond a copy, by entries that were late, does not go on with it', () => {
  const { stage, writeOne, missed } = left();
  stage.ring('n3', 'tick');
  stage.handOver(stage.intercept('n3', 'n2'));
  stage.handOver(stage.intercept('n2', 'n3'));
  const { seq = 0 } = stage.node('n3').fetching?.copy ?? {};
  expect(seq).toBe(missed.at(-1)?.seq);
  stage.say('n2', 'n3', { type: 'copy', epoch: 2, from: seq - 9, entries: missed, committed: seq + 1 });
  stage.letters.length = 0;

  writeOne();
  stage.ring('n3', 'tick');
  stage.handOver(stage.intercept('n3', 'n2'));
  stage.handOver(stage.intercept('n2', 'n3'));

  expect(stage.node('n3').store.last).toBe(seq + 1);
});

test('a member that restarts serves only when it knows that it is still in the chain', () => {
  const stage = new Stage();
  stage.withOne();
  stage.crash('n2');
  stage.start('n2');

  expect(stage.says('n2', read())).toBe('code 11');
  stage.pass(300);
  expect(stage.says('n2', read())).toBe(1);
  expect(stage.chain('n1')).toBe('n1-n2-n3');
});

test('after all have crashed, what was committed is there, and so is what the tail had', () => {
  const stage = new Stage({ values: { compactEvery: 3 } });
  const session = stage.withOne();
  stuck(stage, session, 'n2', 'n3');
  for (const name of nodeNames(3)) stage.crash(name);
  stage.letters.length = 0;
  for (const name of nodeNames(3)) stage.start(name);

  stage.begin();

  expect(nodeNames(3).map((name) => stage.read(name))).toEqual([2, 2, 2]);
});

test.each([
  ['n1', 'n2'],
  ['n2', 'n1'],
])(
  'a node that its predecessor misses is taken out, although others hear it: from %s to %s nothing comes',
  (from, to) => {
    const stage = new Stage({ nodes: 5 });
    const session = stage.withOne();
    // Whom the keeper itself misses goes first.
    expect(['n1', 'n2']).not.toContain(stage.keeper());
    stage.cut(from, to);

    stage.until('n1', 'n1-n3-n4-n5');

    expect(stage.says('n1', write(session, 2, 2))).toBe('write_ok');
    stage.heal();
    stage.until('n1', 'n1-n3-n4-n5-n2');
  },
);

test('no chain is shorter than what every majority has a part in', () => {
  const stage = new Stage({ nodes: 5 });
  stage.withOne();
  stage.crash('n1');
  stage.until('n2', 'n2-n3-n4-n5');
  stage.crash('n2');
  stage.until('n3', 'n3-n4-n5');
  stage.start('n1');
  stage.crash('n5');

  // n1 takes the place of n5 in one change: n3-n4 alone would be too few.
  stage.until('n3', 'n3-n4-n1');

  expect(stage.read('n1')).toBe(1);
});
