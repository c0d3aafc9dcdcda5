/**
 * `npm run bench`: measures throughput and compares it with the baselines and targets. The comparison uses CPU time,
 * which depends less on the load of the machine than wall-clock time does. Results are in bench/README.md.
 */
import { baselines } from './baselines.ts';
import { clientFigure, driverFigure } from './driver.ts';
import { type Figure, perCpuSecond, perSecond } from './figure.ts';
import { realtimeFigure } from './realtime.ts';
import { exploreFigure, scalingFigures } from './scaling.ts';
import { simulatorFigure } from './simulator.ts';
import { startLines } from './start.ts';

const thousands = (number: number): string =>
  number < 1000 ? number.toFixed(number < 50 ? 1 : 0) : `${(number / 1000).toFixed(1)}k`;

function line(figure: Figure): string {
  const { name, unit, count } = figure;
  const baseline = baselines[name as keyof typeof baselines];
  const wall = perSecond(figure);
  const cpu = perCpuSecond(figure);
  return [
    name.padEnd(10),
    `${thousands(count)} ${unit}:`,
    `${thousands(wall)} per wall-clock second,`,
    `${thousands(cpu)} per CPU second;`,
    `${(cpu / baseline.perCpuSecond).toFixed(2)} of the baseline,`,
    `${(cpu / baseline.target).toFixed(2)} of the target ${thousands(baseline.target)}`,
  ].join(' ');
}

/** Formats a scaling measurement. Scaling has no baseline, so compare the output lines only with each other. */
const scaling = (figure: Figure): string => {
  const { cpuSeconds, seconds, count, unit } = figure;
  return [
    `${figure.name.padEnd(10)} ${count} ${unit} in ${seconds.toFixed(2)} s of wall-clock time, ${cpuSeconds.toFixed(2)} s of CPU time:`,
    `${perSecond(figure).toFixed(1)} per wall-clock second, ${perCpuSecond(figure).toFixed(1)} per CPU second`,
  ].join(' ');
};

for (const text of startLines()) process.stdout.write(`${text}\n`);
for (const figure of [driverFigure, clientFigure, simulatorFigure]) process.stdout.write(`${line(await figure())}\n`);
process.stdout.write(`${line(await realtimeFigure())}\n`);
process.stdout.write(`${line(await exploreFigure())}\n`);
for (const figure of await scalingFigures()) process.stdout.write(`${scaling(figure)}\n`);
