/** Puts a breach of a rule, or a difference between two dumps, into words. */
import type { Operation } from 'knossos-ts';
import { formatCommand, kindOfCommand } from '../../src/core/command-syntax.ts';
import { joinNames } from '../../src/core/format.ts';
import type { Json } from '../../src/core/json.ts';
import { generalizeLine } from '../../src/core/observed/thread-stalls.ts';
import { type CommandSupport, type Difference, type QuietPoint, runCommand } from '../../src/core/store-commands.ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import type { PropertyViolation } from '../../src/generators/workload.ts';
import { type Breach, isAccepted, pointOf } from './rules.ts';

const maxTextLength = 200;
const maxErrorWords = 12;

export const shorten = (text: string): string =>
  text.length > maxTextLength ? `${text.slice(0, maxTextLength)}...` : text;

const nameObject = ({ object, type }: Difference): string => `the ${type ?? 'object'} ${shorten(object)}`;

const nameObjectFacet = (facet: string, { object, type }: Difference): string =>
  `the facet “${facet}” of the ${type ?? 'object'} “${shorten(object)}”`;

export function describeChange(difference: Difference): string {
  const { facet, values } = difference;
  if (facet !== undefined)
    return `${nameObjectFacet(facet, difference)} changed from ${values[0] ?? 'nothing'} to ${values[1] ?? 'nothing'}`;
  return values[1] === null
    ? `${nameObject(difference)} disappeared. It was ${values[0]}`
    : `${nameObject(difference)} appeared as ${values[1]}`;
}

export function describeDivergence(difference: QuietPoint['differences'][number]): string {
  const { facet, values, nodes } = difference;
  const subject = facet === undefined ? nameObject(difference) : nameObjectFacet(facet, difference);
  return `${subject} is ${values[0] ?? 'missing'} on ${nodes[0]} and ${values[1] ?? 'missing'} on ${nodes[1]}`;
}

/** Names a difference without the name of its object, so that the same bug gets the same name in every run. */
const nameFacet = ({ type = 'object', facet, values }: Difference): string =>
  facet === undefined ? `${values[1] === null ? 'missing' : 'extra'} ${type}` : `${type} ${facet}`;

/** Names an error by its first words. Quoted names are left out, because they differ between runs with the same bug. */
const nameError = (text: string): string =>
  generalizeLine(text.replaceAll(/"[^"]*"|'[^']*'/g, ''))
    .split(' ')
    .slice(0, maxErrorWords)
    .join(' ');

export function describeBreach(breach: Breach, { syntax }: CommandSupport): PropertyViolation {
  const { offending } = breach;
  const time = formatElapsed(offending.completedAt - offending.invokedAt);
  const quote = ({ input }: Operation): string => shorten(formatCommand(syntax, input as Json));
  const base = { offending, others: [] };
  switch (breach.rule) {
    case 'stable': {
      const faults = [...new Set(breach.faults.map(({ label }) => `“${label}”`))];
      const sentence = `No command ${breach.commands.some(isAccepted) ? 'that may change the data ' : ''}was accepted ${faults.length === 0 ? 'between two dumps' : `between the dumps before and after ${joinNames(faults)}`}, but ${describeChange(breach.difference)}.`;
      return { ...base, name: `data changed (${nameFacet(breach.difference)})`, sentence, others: [breach.previous] };
    }
    case 'rejected': {
      const commands = breach.commands.slice(-3);
      const quoted = joinNames(commands.map((one) => `“${quote(one)}”`));
      const [name, clause] = breach.commands.some(isAccepted)
        ? ['data changed without a write', `${quoted} must not change the data`]
        : ['rejected command took effect', `The store rejected ${quoted}`];
      const sentence = `${clause}, but ${describeChange(breach.difference)}.`;
      return {
        ...base,
        name: `${name} (${nameFacet(breach.difference)})`,
        sentence,
        others: [breach.previous, ...commands],
      };
    }
    case 'internal': {
      const request = offending.f === runCommand ? `“${quote(offending)}”` : 'the request for its dump';
      const sentence = `${breach.node} answered ${request} with an internal error: ${shorten(breach.text.split('\n', 1).join())}`;
      const hint =
        "If the store uses this error for an ordinary refusal, exclude it in the definition's commands.isInternalError.";
      return { ...base, name: `internal error (${nameError(breach.text)})`, sentence, hint };
    }
    case 'replicas': {
      const when =
        pointOf(offending).end === 'caught-up' ? 'The replicas had caught up' : `No command had been sent for ${time}`;
      const sentence = `${when}, but ${describeDivergence(breach.difference)}.`;
      return { ...base, name: `replicas differ (${nameFacet(breach.difference)})`, sentence };
    }
    case 'verify':
      return {
        ...base,
        name: 'failed integrity check',
        sentence: `The integrity check failed on ${breach.node}: ${shorten(breach.text)}`,
      };
    case 'absent': {
      const { node, text, command } = breach;
      const name = 'node stopped serving';
      if (command === undefined)
        return {
          ...base,
          name,
          sentence: `${node} gave no dump for ${time}, although no fault was active: ${shorten(text)}`,
        };
      const sentence = `${node} answered, but refused its dump for ${time}: ${shorten(text)}. No fault had occurred since its last dump. The likely cause is the command “${quote(command)}”.`;
      const hint =
        'If the store may rightly refuse that request after this command, let dump handle the error, or do not draw the command.';
      return { ...base, name, sentence, hint, others: [command] };
    }
    case 'unanswered':
  }
  const sentence = `${offending.node ?? 'The store'} did not answer within ${time}, although no fault was active. The command was “${quote(offending)}”.`;
  const name = `unanswered command (${kindOfCommand(syntax, offending.input as Json)})`;
  return { ...base, name, sentence, isOverdue: true };
}
