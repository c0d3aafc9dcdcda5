/** Writes the sentences that describe a violation of the workload `commands`, or a difference between two dumps. */
import type { Operation } from 'knossos-ts';
import { formatCommand, kindOfCommand } from '../../src/core/command-syntax.ts';
import { joinNames, pluralize } from '../../src/core/format.ts';
import type { Json } from '../../src/core/json.ts';
import { generalizeLine } from '../../src/core/observed/thread-stalls.ts';
import {
  type CommandSupport,
  type Difference,
  type DifferingPart,
  type QuietPoint,
  identifyError,
  nameChange,
  nameFacet,
  runCommand,
} from '../../src/core/store-commands.ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import type { PropertyViolation } from '../../src/generators/workload.ts';
import { type Breach, isAccepted, pointOf } from './rules.ts';

const maxTextLength = 200;
const maxErrorWords = 12;

export const shorten = (text: string): string =>
  text.length > maxTextLength ? `${text.slice(0, maxTextLength)}...` : text;

/** Returns the start of an error's first line. */
export const shortenError = (text: string): string => shorten(text.trim().replace(/\n.*/s, '...'));

const nameObject = ({ object, type }: Difference): string => `the ${type ?? 'object'} “${shorten(object)}”`;

const namePlace = ({ facet, part }: Difference): string => `“${facet}${shorten(part?.path ?? '')}”`;

const nameElements = ({ first, count }: Extract<DifferingPart, { readonly kind: 'elements' }>): string =>
  count === 1 ? first : `${first} and ${pluralize(count - 1, 'more element')}`;

const noteOrder = ({ part }: Difference): string =>
  part?.kind === 'order' ? ' (the same elements in another order)' : '';

export function describeChange(difference: Difference): string {
  const { facet, part } = difference;
  const object = nameObject(difference);
  const place = namePlace(difference);
  if (facet === undefined) return `${object} ${difference.values[1] === null ? 'disappeared' : 'appeared'}`;
  if (part?.kind === 'elements')
    return part.side === 0
      ? `${object} lost ${nameElements(part)} from ${place}`
      : `${object} gained ${nameElements(part)} in ${place}`;
  const { values } = part ?? difference;
  return `${place} of ${object} changed from ${values[0] ?? 'nothing'} to ${values[1] ?? 'nothing'}${noteOrder(difference)}`;
}

export function describeDivergence(difference: QuietPoint['differences'][number]): string {
  const { facet, part, nodes } = difference;
  const object = nameObject(difference);
  const place = namePlace(difference);
  const onlyOn = (isFirst: boolean): string => `on ${nodes[isFirst ? 0 : 1]} and not on ${nodes[isFirst ? 1 : 0]}`;
  if (facet === undefined) return `${object} exists ${onlyOn(difference.values[1] === null)}`;
  if (part?.kind === 'elements') return `${object} has ${nameElements(part)} in ${place} ${onlyOn(part.side === 0)}`;
  const { values } = part ?? difference;
  return `${place} of ${object} is ${values[0] ?? 'missing'} on ${nodes[0]} and ${values[1] ?? 'missing'} on ${nodes[1]}${noteOrder(difference)}`;
}

/** Names an error by its first words. Quoted names are left out, because they differ between runs with the same bug. */
const nameError = (text: string): string =>
  generalizeLine(identifyError(text).replaceAll(/"[^"]*"|'[^']*'/g, ''))
    .split(' ')
    .slice(0, maxErrorWords)
    .join(' ');

/**
 * Describes a violation. `sentence` quotes the store's error and the commands in full, and `brief` shortens them for a
 * headline.
 */
export function describeBreach(breach: Breach, support: CommandSupport): PropertyViolation {
  const whole = wordBreach(breach, support, { command: (text) => text, error: (text) => text });
  const { sentence } = wordBreach(breach, support, { command: shorten, error: shortenError });
  return sentence === whole.sentence ? whole : { ...whole, brief: sentence };
}

type Quoting = Readonly<Record<'command' | 'error', (text: string) => string>>;

function wordBreach(breach: Breach, { syntax }: CommandSupport, quoting: Quoting): PropertyViolation {
  const { offending } = breach;
  const time = formatElapsed(offending.completedAt - offending.invokedAt);
  const quote = ({ input }: Operation): string => quoting.command(formatCommand(syntax, input as Json));
  const base = { offending, others: [] };
  switch (breach.rule) {
    case 'stable': {
      const faults = [...new Set(breach.faults.map(({ label }) => `“${label}”`))];
      const sentence = `No command ${breach.commands.some(isAccepted) ? 'that may change the data ' : ''}was accepted ${faults.length === 0 ? 'between two dumps' : `between the dumps before and after ${joinNames(faults)}`}, but ${describeChange(breach.difference)}.`;
      return { ...base, name: nameChange(breach.difference), sentence, others: [breach.previous] };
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
      const sentence = `${breach.node} answered ${request} with an internal error: ${quoting.error(breach.text)}`;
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
        sentence: `The integrity check failed on ${breach.node}: ${quoting.error(breach.text)}`,
      };
    case 'absent':
      return {
        offending,
        name: 'node stopped serving',
        ...wordAbsence(breach, time, quoting.error(breach.text), quote),
      };
    case 'unanswered':
  }
  const circumstances = breach.isHang ? 'it had little data and no fault' : 'no fault was active';
  const sentence = `${offending.node ?? 'The store'} did not answer within ${time}, although ${circumstances}. The command was “${quote(offending)}”.`;
  const name = `${breach.isHang ? 'hang' : 'unanswered command'} (${kindOfCommand(syntax, offending.input as Json)})`;
  return { ...base, name, sentence, isOverdue: true };
}

/** Describes a node that has not returned its data for `time`. `error` is the text of its last error. */
function wordAbsence(
  { node, hasAnswered, command }: Extract<Breach, { readonly rule: 'absent' }>,
  time: string,
  error: string,
  quote: (command: Operation) => string,
): Pick<PropertyViolation, 'sentence' | 'hint' | 'others'> {
  if (!hasAnswered)
    return { sentence: `${node} gave no dump for ${time}, although no fault was active: ${error}`, others: [] };
  const refusal = `${node} answered, but refused its dump for ${time}: ${error}.`;
  if (command === undefined)
    return {
      sentence: `${refusal} It had returned its data before. No fault was active during this request.`,
      others: [],
    };
  return {
    sentence: `${refusal} No fault had occurred since its last dump. The likely cause is the command “${quote(command)}”.`,
    hint: 'If the store may rightly refuse that request after this command, let dump handle the error, or do not draw the command.',
    others: [command],
  };
}
