/** Histories from the literature that distinguish the models. */
import { describe, expect, test } from 'vitest';
import { checkSync } from '../check-history.ts';
import { historyOf } from './testing/history-of.ts';

/** The strongest models that hold, and the weakest ones that are violated. */
const judge = (...lines: string[]): { holds: readonly string[]; breaks: readonly string[] } => {
  const { holds, breaks, verdicts } = checkSync(historyOf(...lines), { models: 'all', initial: 0 });
  for (const verdict of verdicts.values()) {
    if (verdict.valid === false && !verdict.counterexample.verified) throw new Error(verdict.counterexample.sentence);
  }
  return { holds, breaks };
};

describe('Bouajjani, Enea, Guerraoui & Hamza 2017, figure 3', () => {
  test('a: causal memory and not causal convergence, since two processes see two writes in different orders', () => {
    expect(judge('w x 1; r x 2', 'w x 2; r x 1')).toEqual({
      holds: ['causal-memory'],
      breaks: ['causal-convergence'],
    });
  });

  test('b: causal convergence and not causal memory', () => {
    expect(judge('w z 1; w x 1; w y 1', 'w x 2; r z 0; r y 1; r x 2')).toEqual({
      holds: ['causal-convergence'],
      breaks: ['pram'],
    });
  });

  test('c: causal, and neither causal memory nor causal convergence', () => {
    expect(judge('w x 1', 'w x 2; r x 1; r x 2')).toEqual({
      holds: ['causal', 'monotonic-reads'],
      breaks: ['causal-convergence', 'pram'],
    });
  });

  test('d: causal memory and causal convergence but not sequential, since each process misses a write of the other', () => {
    expect(judge('w x 1; r y 0; w y 1; r x 1', 'w x 2; r y 0; w y 2; r x 2')).toEqual({
      holds: ['causal-memory', 'causal-convergence'],
      breaks: ['sequential'],
    });
  });

  test('e: not causal, since an effect is visible without its cause', () => {
    expect(judge('w x 1; w y 1', 'r y 1; w x 2', 'r x 2; r x 1').breaks).toEqual(['causal']);
  });
});

test("store buffering (Lamport 1979): neither process sees the other's write", () => {
  expect(judge('w x 1; r y 0', 'w y 1; r x 0')).toEqual({
    holds: ['causal-memory', 'causal-convergence'],
    breaks: ['sequential'],
  });
});

test('stale reads in one order (Attiya & Welch 1994): sequential and not linearizable', () => {
  expect(judge('w x 1; ; ', ' ; r x 0; r x 1')).toEqual({ holds: ['sequential'], breaks: ['linearizable'] });
});

test('linearizability is local, but sequential consistency is not (Herlihy & Wing 1990)', () => {
  expect(judge('w x 1; r x 1', 'w y 1; r y 1').holds).toEqual(['linearizable']);
  expect(judge('w x 1; r y 0', 'w y 1; r x 0').breaks).toEqual(['sequential']);
});

test('independent reads of independent writes: two observers disagree on the order, which causality allows', () => {
  expect(judge('w x 1', 'w y 1', 'r x 1; r y 0', 'r y 1; r x 0')).toEqual({
    holds: ['causal-memory', 'causal-convergence'],
    breaks: ['sequential'],
  });
});

test('PRAM but not causal: a reply is visible before the original message (Lipton & Sandberg 1988; Ahamad et al. 1995)', () => {
  expect(judge('w x 1', 'r x 1; w y 1', 'r y 1; r x 0')).toEqual({
    holds: ['pram', 'writes-follow-reads'],
    breaks: ['causal'],
  });
});

test('a history can satisfy all four session guarantees and still violate PRAM', () => {
  const { holds, breaks } = judge('w x 1; w y 1', 'r y 1; r x 0');
  expect({ holds, breaks }).toEqual({
    holds: ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'],
    breaks: ['pram', 'causal'],
  });
});

describe('Terry et al. 1994', () => {
  test('read your writes: a process misses its own write', () => {
    expect(judge('w x 1; w x 2; r x 1').breaks).toEqual(['read-your-writes']);
    expect(judge('r x 9; w x 1; r x 9', 'w x 9').breaks).toEqual(['read-your-writes']);
  });

  test('monotonic reads: a read returns an older value than the previous read', () => {
    expect(judge('w x 1; w x 2', 'r x 2; r x 1').breaks).toEqual(['causal', 'monotonic-reads']);
  });

  test("monotonic writes: only the second of a process's two appends is visible", () => {
    expect(judge('a x 1; a x 2', 'l x 2').breaks).toEqual(['monotonic-writes']);
  });

  test('writes follow reads: a reply is visible without the original message', () => {
    expect(judge('a x 1', 'l x 1; a x 2', 'l x 2').breaks).toEqual(['writes-follow-reads']);
  });
});

test('two cas from one value are a lost update: causal, and not sequential', () => {
  expect(judge('c x 0 1', 'c x 0 2')).toEqual({
    holds: ['causal-memory', 'causal-convergence'],
    breaks: ['sequential'],
  });
});

test('lists read in different orders satisfy causal memory but not causal convergence', () => {
  expect(judge('a x 1', 'a x 2', 'l x 1,2', 'l x 2,1')).toEqual({
    holds: ['causal-memory'],
    breaks: ['causal-convergence'],
  });
});

test('an indeterminate operation took effect if it was observed, and is optional otherwise', () => {
  expect(judge('?w x 1', 'r x 1; r x 1').holds).toEqual(['linearizable']);
  expect(judge('?w x 1', 'r x 0; r x 0').holds).toEqual(['linearizable']);
  expect(judge('?w x 1', 'r x 1; r x 0').breaks).toEqual(['causal', 'monotonic-reads']);
});

describe('shared-memory litmus tests (named as in Alglave, Maranget & Tautschnig 2014)', () => {
  const sequentialAtMost = { holds: ['causal-memory', 'causal-convergence'], breaks: ['sequential'] };

  test('message passing: the flag is seen and the message is not', () => {
    expect(judge('w x 1; w y 1', 'r y 1; r x 0').breaks).toEqual(['pram', 'causal']);
    expect(judge('w x 1; w y 1', ' ; ; r y 1; r x 1').holds).toEqual(['linearizable']);
  });

  test('load buffering: two processes each read what the other writes only later', () => {
    expect(judge('r x 1; w y 1', 'r y 1; w x 1')).toEqual({
      holds: ['pram'],
      breaks: ['writes-follow-reads'],
    });
  });

  test('write-to-read causality: a reader sees a write but not the value that its writer had read', () => {
    expect(judge('w x 1', 'r x 1; w y 1', 'r y 1; r x 0').breaks).toEqual(['causal']);
  });

  test('coherence of reads: two readers see two writes to one key in different orders', () => {
    expect(judge('w x 1', 'w x 2', 'r x 1; r x 2', 'r x 2; r x 1')).toEqual({
      holds: ['causal-memory'],
      breaks: ['causal-convergence'],
    });
  });

  test('2+2W: two processes write two keys in opposite orders, and each key ends with a first write', () => {
    expect(judge('w x 1; w y 2', 'w y 1; w x 2', 'r x 2; r x 1', 'r y 2; r y 1')).toEqual({
      holds: ['causal-memory'],
      breaks: ['causal-convergence'],
    });
  });

  test('R: a process overwrites the second write of another process but misses the first', () => {
    expect(judge('w x 1; w y 1', 'w y 2; r x 0', 'r y 1; r y 2')).toEqual(sequentialAtMost);
  });

  test('S: a process reads the second write of another process, but its own write is ordered before the first', () => {
    expect(judge('w x 2; w y 1', 'r y 1; w x 1', 'r x 1; r x 2').breaks).toEqual(['causal']);
  });
});

describe('Hutto & Ahamad 1990; Ahamad, Neiger, Burns, Kohli & Hutto 1995', () => {
  test('slow memory: writes are seen in order per key, but not across keys', () => {
    expect(judge('w x 1; w x 2; w y 3', 'r y 3; r x 1; r x 2').breaks).toEqual(['pram', 'causal']);
  });

  test('causal memory: concurrent writes are seen in either order', () => {
    expect(judge('w x 1; w x 3', 'r x 1; w x 2', 'r x 1; r x 3; r x 2', 'r x 1; r x 2; r x 3')).toEqual({
      holds: ['causal-memory'],
      breaks: ['causal-convergence'],
    });
  });

  test('not causal memory: a write is seen before the write that it depends on', () => {
    expect(judge('w x 1', 'r x 1; w x 2', 'r x 2; r x 1', 'r x 1; r x 2')).toEqual({
      holds: ['pram', 'writes-follow-reads'],
      breaks: ['causal'],
    });
  });
});

describe('Terry et al. 1994, for lists', () => {
  test('each guarantee can be violated independently of the other three', () => {
    expect(judge('a x 1; l x -')).toEqual({
      holds: ['monotonic-reads', 'monotonic-writes', 'writes-follow-reads'],
      breaks: ['read-your-writes'],
    });
    expect(judge('a x 1', 'l x 1; l x -')).toMatchObject({
      holds: ['read-your-writes', 'monotonic-writes', 'writes-follow-reads'],
      breaks: ['causal', 'monotonic-reads'],
    });
    expect(judge('a x 1; a x 2', 'l x 2,1')).toEqual({
      holds: ['read-your-writes', 'monotonic-reads', 'writes-follow-reads'],
      breaks: ['monotonic-writes'],
    });
    expect(judge('a x 1', 'l x 1; a x 2', 'l x 2,1')).toEqual({
      holds: ['pram'],
      breaks: ['writes-follow-reads'],
    });
  });

  test('read your writes: an append precedes an element that its process had already read', () => {
    expect(judge('l x 1; a x 2; l x 2,1', 'a x 1').breaks).toEqual(['read-your-writes', 'writes-follow-reads']);
  });

  test('writes follow reads is transitive across processes', () => {
    expect(judge('a x 1', 'l x 1; a y 1', 'l y 1; a z 1', 'l z 1; a x 2', 'l x 2').breaks).toEqual([
      'writes-follow-reads',
    ]);
    expect(judge('a x 1', 'l x 1; a y 1', 'a y 2', 'l y 1,2; a x 2', 'l x 2').breaks).toEqual(['writes-follow-reads']);
  });

  test('writes follow reads is transitive across keys', () => {
    expect(judge('a x 1', 'l x 1; a y 1', 'l y 1; a x 2', 'l x 2').breaks).toEqual(['writes-follow-reads']);
  });
});

describe('anomalies from Burckhardt 2014 and Viotti & Vukolić 2016', () => {
  test('long fork: two readers each see a different one of two writes', () => {
    expect(judge('a x 1', 'a y 1', 'l x 1; l y -', 'l y 1; l x -')).toEqual({
      holds: ['causal-memory', 'causal-convergence'],
      breaks: ['sequential'],
    });
  });

  test('sequential consistency ignores real time: a read may miss a completed write', () => {
    expect(judge('a x 1', ' ; l x -; l x 1')).toEqual({ holds: ['sequential'], breaks: ['linearizable'] });
  });

  test('photo album: a comment on a photo is visible, but the album is not', () => {
    expect(judge('a album 1; a photos 1', 'l photos 1; a comments 1', 'l comments 1; l album -').breaks).toEqual([
      'causal',
    ]);
  });
});

describe('cas and indeterminate operations', () => {
  test('a failed cas that reports the current value counts as a read', () => {
    expect(judge('w x 1; w x 2', 'r x 2; f x 7 1').breaks).toEqual(['causal', 'monotonic-reads']);
    expect(judge('w x 1', 'f x 7 1; r x 1').holds).toEqual(['linearizable']);
  });

  test('an observed indeterminate cas took effect and replaced its expected value', () => {
    expect(judge('?c x 0 1', 'r x 1; c x 0 2').breaks).toEqual(['causal', 'monotonic-reads']);
    expect(judge('?c x 0 1', 'c x 0 2; r x 2').holds).toEqual(['linearizable']);
    expect(judge('?c x 0 1', '?c x 1 2', 'r x 2; r x 0').breaks).toEqual(['causal', 'monotonic-reads']);
  });

  test('cas operations on two keys can be sequential per key but not together', () => {
    expect(judge('c x 0 1; r y 0', 'c y 0 1; r x 0')).toEqual({
      holds: ['causal-memory', 'causal-convergence'],
      breaks: ['sequential'],
    });
  });
});
