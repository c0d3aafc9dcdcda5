/** Writes a shell script that repeats a failure with only a server, its command-line client and the usual tools. */
import type { CommandFailure, CommandStep } from '../../../../src/core/command-steps.ts';
import type { RaceFailure } from '../../../../src/core/race.ts';
import { readScript } from '../../read-script.ts';
import { type ActiveStep, describeSoftware, writeJudgingScript } from '../../judging-script.ts';
import { formatOwnStart } from '../../own-start.ts';
import { mayDiffer } from './dump.ts';
import { defineRaceJudge } from './race-script.ts';
import {
  type Batch,
  type RedisCommand,
  type Words,
  isWords,
  largeValue,
  quoteWord,
  serializedValue,
  toWire,
} from './syntax.ts';

const ignoredFields = Object.keys(mayDiffer)
  .map((facet) => facet.slice(facet.indexOf('.') + 1))
  .join(' ');

/**
 * Matches a Unix timestamp from November 2023 to 2096, in seconds or milliseconds. Generated timestamps are later than
 * that.
 */
const absoluteTime = /^(?:1[7-9]|[23]\d)\d{8}(?:\d{3})?$/;

/** Formats a command as one argument of the shell. `quoteWord` has escaped every single quote. */
function formatLine(words: Words, node: string): string {
  const formatWord = (word: string): string => {
    const large = largeValue.exec(word);
    if (large !== null) return `'"$(${large[1]} ${large[2]})"'`;
    const key = serializedValue.exec(word)?.[1];
    return key === undefined ? quoteWord(word) : `'"$(send ${node} 'DUMP ${quoteWord(key)}')"'`;
  };
  return `'${words.map(formatWord).join(' ')}'`;
}

/** Formats a word for `queue`, which reads octal escapes. */
function formatQueued(word: string): string {
  const large = largeValue.exec(word);
  if (large !== null) return `"$(${large[1]} ${large[2]})"`;
  return `'${word.replaceAll(/[^ -&(-[\]-~]/g, (byte) => `\\0${byte.charCodeAt(0).toString(8).padStart(3, '0')}`)}'`;
}

/** Formats the options of the built-in store that affect its files, as lines of redis.conf for `printf`. */
function formatSettings({ fsync, 'rewrite-bytes': rewriteBytes }: CommandFailure['options']): string {
  const rewrites = Number(rewriteBytes) > 0 ? String.raw`auto-aof-rewrite-min-size ${Number(rewriteBytes)}\n` : '';
  return String.raw`appendfsync ${fsync === 'everysec' ? fsync : 'always'}\n${rewrites}`;
}

/**
 * Removes the expected reply from a pipeline or a change of settings. harness records those as accepted even if the
 * server rejects a part, so the script cannot check them.
 */
function withCheckableReply(step: CommandStep<RedisCommand>): CommandStep<RedisCommand> {
  if (step.type !== 'command' || isWords(step.command)) return step;
  const { reply: _, ...unchecked } = step;
  return 'settings' in step.command || step.command.batch === 'pipeline' ? unchecked : step;
}

class Script {
  readonly #failure: CommandFailure<RedisCommand>;
  #primary: string;

  constructor(failure: CommandFailure<RedisCommand>) {
    this.#failure = failure;
    this.#primary = failure.nodes[0] ?? 'n1';
  }

  /** `raceJudge` defines the function `judge_race`, which takes the place of the steps. */
  write(raceJudge?: string): string {
    const { object = '', options, nodes, steps, rule, starts = [] } = this.#failure;
    // dump.ts names a key of another database `KEY (database N)`, and other objects `library NAME` or `index NAME`.
    const [, key = '', database = '0'] = /^(.*?)(?: \(database (\d+)\))?$/s.exec(object) ?? [];
    const readsObject = !/^(?:library|index) /.test(object);
    const compared = this.#failure.object !== undefined && readsObject ? quoteWord(key) : '';
    const own = formatOwnStart(starts);
    const program =
      own?.program ?? (/valkey/i.test(describeSoftware(this.#failure)) ? 'valkey-server' : 'redis-server');
    const verifies = rule === 'verify';
    return writeJudgingScript(
      { ...this.#failure, steps: steps.map(withCheckableReply) },
      {
        definitions: [
          '# Set SERVER and CLI to use other programs. Node N listens on PORT + N.',
          `SERVER=\${SERVER:-${program}} primary=$first key='${compared}' database=${database}`,
          `ignored_fields='${ignoredFields}'`,
          // A fixed configuration stands in for a start command that the script cannot reuse.
          own?.launch ?? `settings='${formatSettings(options)}'\n${readScript('redis-launch.sh')}`,
          readScript('redis.sh'),
          ...(verifies ? [readScript('redis-integrity.sh')] : []),
          ...(raceJudge === undefined ? [] : [raceJudge]),
        ].join('\n'),
        setup: ['require_own_data', ...(nodes.length > 1 ? [`promote ${this.#primary}`] : [])],
        check: verifies ? 'check_integrity' : undefined,
        lastCheck: raceJudge && 'judge_race',
        rules: ['verify', 'unanswered', 'race'],
        software: own === undefined ? /redis|valkey/i : undefined,
        doubt: readsObject ? this.#findTimeDoubt() : 'it reads only keys',
        formatStep: (step) => this.#formatStep(step),
      },
    );
  }

  /**
   * Returns a warning if a command has a timestamp, as in EXPIREAT. It may have been in the future during the original
   * run, and be in the past when the script runs.
   */
  #findTimeDoubt(): string | undefined {
    const words = this.#failure.steps.flatMap((step) => (step.type === 'command' ? toWire(step.command).flat() : []));
    const time = words.find((word) => absoluteTime.test(word));
    return time && `${time} may be a time that has passed since the run`;
  }

  #formatStep(step: ActiveStep<RedisCommand>): readonly string[] | undefined {
    if (step.type === 'command') return this.#formatCommand(step.command, step.node ?? this.#primary);
    const { type, nemesis, variant, nodes } = step;
    if (nemesis === 'pause')
      return nodes.map((node) => `kill -${type === 'inject' ? 'STOP' : 'CONT'} "$(cat "$dir/${node}.pid")"; sleep 1`);
    return nemesis === 'admin' ? this.#formatAdmin(variant, nodes[0] ?? this.#primary) : undefined;
  }

  #formatCommand(command: RedisCommand, node: string): readonly string[] {
    const lines = toWire(command).map((words) => formatLine(words, node));
    if (!isWords(command) && 'settings' in command)
      return this.#failure.nodes.map((one) => `send ${one} ${lines.join(' ')} 'CONFIG REWRITE'`);
    const promotion = node === this.#primary ? [] : this.#promote(node);
    const sent = toWire(command);
    // `queue` cannot ask for a serialized value, so such a pipeline is sent one command at a time.
    if (isWords(command) || command.batch !== 'pipeline' || sent.flat().some((word) => serializedValue.test(word)))
      return [...promotion, `send ${node} ${lines.join(' ')}`];
    return [
      ...promotion,
      ...sent.map((words) => `queue ${words.map(formatQueued).join(' ')}`),
      `flush ${node} ${sent.length}`,
    ];
  }

  #formatAdmin(name: string, node: string): readonly string[] | undefined {
    const replica = node === this.#primary ? this.#failure.nodes.find((other) => other !== node) : node;
    if (name === 'rewrite')
      return [`send ${node} BGREWRITEAOF; retry has_rewritten ${node} || undecided 'the rewrite did not end.'`];
    if (name === 'compact')
      return [`accepted send ${node} COMPACT; retry has_compacted ${node} || undecided 'the compaction did not end.'`];
    if (replica === undefined) return undefined;
    if (name === 'promote') return this.#promote(replica);
    return name === 'resync'
      ? [`follow ${replica} 'NO ONE'; follow ${replica} "127.0.0.1 $(port ${this.#primary})"`]
      : undefined;
  }

  #promote(node: string): readonly string[] {
    this.#primary = node;
    return [`promote ${node}`];
  }
}

export const writeScript = (failure: CommandFailure<RedisCommand>): string => new Script(failure).write();

/** All sessions of a race use the primary, so the script needs only one node. */
export function writeRaceScript(failure: RaceFailure<Words | Batch>): string {
  const { nodes, options, starts } = failure;
  const alone = { nodes: nodes.slice(0, 1), options, starts: starts?.slice(0, 1) };
  return new Script({ ...alone, steps: [], object: undefined, hasCrashed: false, rule: 'race' }).write(
    defineRaceJudge(failure),
  );
}
