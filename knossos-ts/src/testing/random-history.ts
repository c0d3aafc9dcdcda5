/**
 * Generates small random histories of every data type. Each operation takes effect at some instant on a simulated
 * object. A few operations report a wrong result, so histories are close to the boundary between legal and illegal.
 * Times and values come from small ranges, so operations often share them. All choices come from one random number
 * generator, so a seed reproduces a history.
 */
import type { Operation, Value } from '../history/operation.ts';
import { dataTypes, type DataTypeName } from '../data-types/catalogue.ts';
import { Rejection } from '../data-types/data-type.ts';
import { operationSources, type OperationTemplate } from './operation-sources.ts';
import { below, pick, type Random } from './seeded.ts';

export interface Drawn {
  readonly initial: Value;
  readonly operations: readonly Operation[];
}

interface Draft {
  readonly template: OperationTemplate;
  readonly type: Operation['type'];
  readonly happens: boolean;
  readonly lies: boolean;
  readonly called: number;
  readonly returned: number;
  readonly point: number;
}

/** Generates two to nine operations, sorted by invocation. */
export function randomHistory(name: DataTypeName, random: Random): Drawn {
  const { initial, nextOperation } = operationSources[name](random);
  const span = 2 + below(random, 13);
  const honesty = pick(random, [2, 4, 8, 30]);
  const info = pick(random, [0, 0.2, 0.4]);
  const fail = pick(random, [0, 0.05]);
  const drafts = Array.from({ length: 2 + below(random, 8) }, (): Draft => {
    const called = below(random, span);
    const length = below(random, random() < 0.5 ? 3 : 9);
    const draw = random();
    return {
      template: nextOperation(),
      type: draw < info ? 'info' : draw < info + fail ? 'fail' : 'ok',
      happens: random() < 0.5,
      lies: below(random, honesty) === 0,
      called,
      returned: called + length,
      point: called + (below(random, 5) / 4) * length,
    };
  });
  return { initial, operations: perform(name, initial, drafts, random) };
}

function perform(name: DataTypeName, initial: Value, drafts: readonly Draft[], random: Random): Operation[] {
  const dataType = dataTypes[name](initial);
  let state = dataType.init;
  const outputs = new Map<Draft, Value>();
  for (const draft of drafts.toSorted((one, other) => one.point - other.point)) {
    const { template: act, type } = draft;
    if (type === 'fail' || (type === 'info' && !draft.happens)) continue;
    const results = shuffled(random, act.outputs);
    const candidates = type === 'ok' ? results : [null];
    for (const output of candidates) {
      const next = dataType.step(state, operation(draft, 0, output));
      if (next instanceof Rejection) continue;
      outputs.set(draft, output);
      state = next;
      break;
    }
    if (draft.lies || !outputs.has(draft)) outputs.set(draft, pick(random, act.outputs));
  }
  return drafts
    .toSorted((one, other) => one.called - other.called)
    .map((draft, id) => operation(draft, id, draft.type === 'ok' ? (outputs.get(draft) ?? null) : null));
}

function shuffled<T>(random: Random, items: readonly T[]): readonly T[] {
  return items
    .map((item) => ({ item, rank: random() }))
    .toSorted((one, other) => one.rank - other.rank)
    .map(({ item }) => item);
}

const operation = ({ template: act, type, called, returned }: Draft, id: number, output: Value): Operation => ({
  id,
  process: id,
  f: act.f,
  key: act.key ?? null,
  input: act.input,
  type,
  output,
  called,
  returned: type === 'info' ? Infinity : returned,
  invokedAt: called * 1e6,
  completedAt: returned * 1e6,
});
