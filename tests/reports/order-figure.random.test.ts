/** Checks the picture of a violation that ignores real time against brute force. KNOSSOS_SEED repeats a run. */
import { type Operation, checkSync, consistencyModels, effectsOf } from 'knossos-ts';
import { expect, test } from 'vitest';
import { toEvents } from '../../knossos-ts/src/consistency/testing/events-of.ts';
import { createOracle } from '../../knossos-ts/src/consistency/testing/oracle.ts';
import { generators } from '../../knossos-ts/src/consistency/testing/trial.ts';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { seeded } from '../../knossos-ts/src/testing/seeded.ts';
import { orderFigure } from '../../reports/html/incidents/order-figure.ts';
import { cycleEvidence } from '../../src/report/cycle-evidence.ts';
import type { Reason } from '../../src/report/incident.ts';

const runs = sampleSize(100, 300, 5_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Math.floor(Math.random() * 2 ** 31));
const models = consistencyModels.filter((model) => model !== 'linearizable' && model !== 'regular');

type Box = readonly [left: number, top: number, right: number, bottom: number];

/** Reads the operations, the arrows and their numbers back from the SVG. */
function readPicture(svg: string) {
  const boxes = [
    ...svg.matchAll(
      /data-operation="(\d+)"[^>]*>\s*<rect x="([\d.]+)" y="([\d.]+)" width="([\d.]+)" height="([\d.]+)"/g,
    ),
  ].map((match) => {
    const [id = 0, x = 0, y = 0, width = 0, height = 0] = match.slice(1).map(Number);
    return { id, box: [x, y, x + width, y + height] as Box };
  });
  const arrows = [
    ...svg.matchAll(
      /data-before="(\d+)"\s+data-after="(\d+)".*?"line" d="M(.*?)".*?cx="(.*?)" cy="(.*?)".*?>(\d+)<\/text>/gs,
    ),
  ].map(([, before, after, path = '', x, y, number]) => {
    const points = path.split('L').map((point) => point.split(' ').map(Number) as [number, number]);
    const segments = points.slice(1).map(([x2, y2], index): Box => {
      const [x1, y1] = points[index]!;
      return [Math.min(x1, x2), Math.min(y1, y2), Math.max(x1, x2), Math.max(y1, y2)];
    });
    const digits: Box = [Number(x) - 6, Number(y) - 6, Number(x) + 6, Number(y) + 6];
    return { step: [Number(number), Number(before), Number(after)], segments, digits };
  });
  return { boxes, arrows };
}

const overlaps = (one: Box, other: Box): boolean =>
  one[0] < other[2] && other[0] < one[2] && one[1] < other[3] && other[1] < one[3];

const findUnwritten = (operations: readonly Operation[], history: readonly Operation[]): Operation[] => {
  const isWritten = (some: readonly Operation[], read: object): boolean =>
    some.some((one) => effectsOf(one).writes.some((written) => JSON.stringify(written) === JSON.stringify(read)));
  return operations.filter((one) =>
    effectsOf(one).elementsRead.some((read) => isWritten(history, read) && !isWritten(operations, read)),
  );
};

/** Returns the steps that repeat an earlier one, or that cite themselves or a later step. */
const findCircular = (steps: readonly Reason[]): Reason[] =>
  steps.filter(
    ({ before, after, why }, index) =>
      steps.slice(0, index).some((earlier) => earlier.before === before && earlier.after === after) ||
      (/\(steps? (.*?)\)/.exec(why)?.[1]?.match(/\d+/g) ?? []).some((cited) => Number(cited) > index),
  );

test.each(Object.entries(generators))(
  `the picture proves the violation on its own, for %s (seed ${seed})`,
  (_, make) => {
    const random = seeded(seed);
    let pictures = 0;
    for (let run = 0; run < runs; run++) {
      const generated = make(random);
      const initial = generated.some(({ output }) => Array.isArray(output)) ? [] : 0;
      const events = toEvents(generated);
      for (const model of models) {
        const verdict = checkSync(events, { models: [model], initial: 0 }).verdicts.get(model);
        if (verdict?.valid !== false || verdict.counterexample.cycle.length === 0) continue;
        const evidence = cycleEvidence(model, verdict.counterexample, -1);
        const { boxes, arrows } = readPicture(String(orderFigure(evidence)));
        const drawn = evidence.operations.filter(({ id }) => boxes.some((box) => box.id === id));
        const boxOf = ({ id }: Operation): Box => boxes.find((box) => box.id === id)!.box;
        pictures++;

        expect(
          {
            isLegal: createOracle(drawn, initial)(model),
            unwritten: findUnwritten(drawn, generated),
            outOfOrder: drawn.filter((one) =>
              drawn.some(
                (next) => next.process === one.process && next.called > one.called && boxOf(next)[0] < boxOf(one)[2],
              ),
            ),
            steps: arrows.map(({ step }) => step),
            circular: findCircular(evidence.reasons),
            crossing: arrows.filter((arrow) =>
              [
                ...boxes.map(({ box }) => box),
                ...arrows.filter((other) => other !== arrow).map(({ digits }) => digits),
              ].some((label) => arrow.segments.some((segment) => overlaps(segment, label))),
            ),
          },
          `${model}: ${JSON.stringify(generated)}`,
        ).toEqual({
          isLegal: false,
          unwritten: [],
          outOfOrder: [],
          steps: evidence.reasons.map(({ before, after }, index) => [index + 1, before, after]),
          circular: [],
          crossing: [],
        });
      }
    }
    expect(pictures).toBeGreaterThan(runs / 4);
  },
);
