import { expect, test } from 'vitest';
import { writeFile } from '../cli/testing/run-command.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { below, pick, seeded, type Random } from '../testing/seeded.ts';
import { checkFile } from './check-file.ts';

const runs = sampleSize(40, 120, 5_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

/** Returns a concurrent history of correct reentrant locks, which may have names, count their acquires, and return tokens. */
function lockHistory(random: Random): string {
  const names = random() < 0.5 ? ['nil'] : ['"a"', '"b"'];
  const counts = random() < 0.5;
  const tokens = names.length > 1 && random() < 0.7 ? new Map<string, number>() : undefined;
  const shape = pick(random, ['N', '{:token N}']);
  const refusal = tokens && random() < 0.5 ? '0' : 'false';
  const locks = new Map<string, { readonly owner: number; readonly depth: number }>();
  const calls = new Map<number, { readonly f: string; readonly name: string; result?: string }>();
  let text = '';
  const record = (process: number, type: string, f: string, value: string): string =>
    (text += `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`);
  for (let step = 0; step < 60; step++) {
    const process = below(random, 3);
    const call = calls.get(process);
    const name = call?.name ?? pick(random, names);
    const { owner = process, depth = 0 } = locks.get(name) ?? {};
    if (call === undefined) {
      const f = owner === process && depth > 0 && random() < 0.6 ? 'release' : 'acquire';
      calls.set(process, { f, name });
      record(process, 'invoke', f, name);
    } else if (call.result !== undefined) {
      calls.delete(process);
      record(process, 'ok', call.f, call.result);
    } else {
      call.result = owner === process ? name : refusal;
      if (tokens !== undefined && owner === process && call.f === 'acquire') {
        tokens.set(name, (tokens.get(name) ?? 0) + Number(depth === 0));
        call.result = shape.replace('N', String(tokens.get(name)));
      }
      const next = call.f === 'acquire' ? depth + 1 : counts ? depth - 1 : 0;
      if (owner === process && next === 0) locks.delete(name);
      else if (owner === process) locks.set(name, { owner, depth: next });
    }
  }
  return text;
}

test(`detection blames none of ${runs} correct reentrant locks (seed ${seed})`, async () => {
  for (let run = 0; run < runs; run++) {
    const history = lockHistory(seeded(seed + run));
    const { verdict } = await checkFile(writeFile('lock.edn', history), { workers: 0 });

    expect({ history, valid: verdict.valid }).not.toMatchObject({ valid: false });
  }
});
