/**
 * Draws SQL from a dialect's grammar. It has no model of the data, and knows only the names of the tables and columns
 * that exist. A column's name says what it holds: `t3` has the kind `t`, and `t3g` is generated. `i0` is the usual key.
 *
 * A template is text with placeholders, and each of its lines is one statement:
 * - `{rule}` is a template of that rule. The rule `rule.i0` or `rule.t` takes precedence if the current column is `i0`,
 *   or has the kind `t`.
 * - `{rule?}` is a space and the rule, or nothing. It is always nothing if the grammar lacks the rule.
 * - `{rule,}` is the rule one to three times, with commas.
 * - `{each.rule}` is the rule for each of the columns that `{targets}` has picked, with commas.
 * - `{A|B}` is one of the texts, and `{1..9}` is a number.
 * - The other placeholders pick a table or a column. `Expansion` lists them.
 *
 * A run has phases. Each phase turns some templates off and favors others, because many bugs need one feature several
 * times, and another one not at all (swarm testing, Groce et al. 2012).
 */
import { groupBy } from '../../../src/core/group-by.ts';
import type { Json } from '../../../src/core/json.ts';
import { type Random, logUniform } from '../../../src/core/random.ts';
import type { SqlCommand } from './command.ts';
import type { Grammar } from './dialect.ts';

export type Table = { readonly name: string; readonly columns: readonly string[] };

/** Groups the result of a dialect's `listColumns`, and leaves out the columns that the generator has not made. */
export function toTables(rows: readonly (readonly Json[])[]): readonly Table[] {
  const own = (rows as readonly (readonly string[])[]).filter(([, column = '']) => /^[a-z]\d+g?$/.test(column));
  return [...groupBy(own, ([table = '']) => table)].map(([name, list]) => ({
    name,
    columns: list.map(([, column = '']) => column),
  }));
}

/** The choices that hold for a stretch of commands. */
class Phase {
  readonly length: number;
  /** The probability that a command which should change nothing is checked by dumps of its own. */
  readonly checkProbability: number;
  readonly transactionProbability: number;
  readonly #grammar: Grammar;
  readonly #random: Random;
  readonly #offProbability: number;
  readonly #bags = new Map<string, readonly string[]>();
  readonly #odds = new Map<string, number>();

  constructor(grammar: Grammar, random: Random) {
    this.#grammar = grammar;
    this.#random = random;
    this.length = logUniform(30, 200, random);
    this.checkProbability = random.pick([0, 0.2, 0.8]);
    this.transactionProbability = random.pick([0, 0.1, 0.3]);
    this.#offProbability = random.pick([0.2, 0.4, 0.6]);
  }

  /** Returns the templates of a rule, each as often as this phase favors it. The first template is never turned off. */
  templatesOf(rule: string): readonly string[] | undefined {
    const templates = this.#grammar[rule];
    if (templates === undefined || this.#bags.has(rule)) return this.#bags.get(rule);
    const bag = templates.flatMap((template) => {
      const random = this.#random.fork(`${rule} ${template}`);
      const isOff = random.chance(this.#offProbability) && template !== templates[0];
      return Array<string>(isOff ? 0 : random.pick([1, 1, 1, 4])).fill(template);
    });
    this.#bags.set(rule, bag);
    return bag;
  }

  /** Returns the probability that an optional rule is used. */
  oddsOf(rule: string): number {
    const odds = this.#odds.get(rule) ?? this.#random.fork(`${rule}?`).pick([0, 0.15, 0.3, 0.6]);
    this.#odds.set(rule, odds);
    return odds;
  }
}

const placeholder = /\{(?:([\w.]+)([?,]?)|([^{}|]*\|[^{}]*))\}/g;
const firstTable: Table = { name: 't0', columns: ['i0'] };
/** A grammar whose rules nest more deeply has a cycle. */
const maxDepth = 30;

/** Expands templates. It has a current table and a current column, which some placeholders change. */
class Expansion {
  phase: Phase;
  tables: readonly Table[] = [];
  readonly #random: Random;
  #table = firstTable;
  #column = 'i0';
  #targets: readonly string[] = [];
  #lastKey = 100;
  #depth = 0;

  readonly #pickers: Readonly<Record<string, () => string>> = {
    /** `table` is the current table, and `other` a random one. `switch` picks a random table and makes it the current one. */
    table: () => this.#table.name,
    other: () => this.#pickTable().name,
    switch: () => (this.#table = this.#pickTable()).name,
    /** A name from the rule `tableName`, if possible an unused one. It becomes the current table, with the column i0. */
    newTable: () => {
      const names = Array.from({ length: 3 }, () => this.expand('{tableName}'));
      const name = names.find((one) => this.tables.every((table) => table.name !== one)) ?? names[0]!;
      this.#table = { name, columns: [(this.#column = 'i0')] };
      return name;
    },
    /** Any column, or one that is not generated. It becomes the current column, which `it` repeats. */
    column: () => (this.#column = this.#random.pick(this.#table.columns)),
    writable: () => (this.#column = this.#random.pick(this.#listWritable())),
    it: () => this.#column,
    /** Up to three different columns, and the columns that an INSERT fills. */
    columns: () => this.#pickSome(this.#table.columns).join(', '),
    targets: () => {
      const writable = this.#listWritable();
      this.#targets = this.#random.chance(0.8) ? writable : this.#pickSome(writable);
      return this.#targets.join(', ');
    },
    /** A new column with a kind from the rule `kind`. It becomes the current column. */
    newColumn: () => (this.#column = this.#addColumn(this.expand('{kind}'), '')),
    /** A new generated column with the kind of the current column, which stays the current one. */
    derived: () => this.#addColumn(this.#column.charAt(0), 'g'),
    /** Another name for the current column. */
    renamed: () => this.#column.replace(/\d+/, String(30 + this.#random.below(20))),
    /** An unused key, the key that was drawn last, and the end of a series of keys whose length is the rule `count`. */
    key: () => String(++this.#lastKey),
    lastKey: () => String(this.#lastKey),
    endKey: () => String((this.#lastKey += Number(this.expand('{count}')))),
  };

  constructor(phase: Phase, random: Random) {
    this.phase = phase;
    this.#random = random;
  }

  /** Returns the statements of a template, for a table that is picked at random unless it is given. */
  draw(template: string, table: Table = this.#pickTable()): readonly string[] {
    this.#table = table;
    this.#column = this.#random.pick(table.columns);
    return this.expand(template)
      .split('\n')
      .map((sql) => sql.trim())
      .filter(Boolean);
  }

  expand(template: string): string {
    if (++this.#depth > maxDepth) throw new Error(`the SQL grammar has a cycle at ${template}`);
    const text = template.replaceAll(placeholder, (_, name?: string, mark?: string, choices: string = '') => {
      if (name === undefined) return this.#random.pick(choices.split('|'));
      if (mark === ',') return Array.from({ length: 1 + this.#random.below(3) }, () => this.#fill(name)).join(', ');
      if (mark !== '?') return this.#fill(name);
      const isUsed = this.#findTemplates(name) !== undefined && this.#random.chance(this.phase.oddsOf(name));
      return isUsed ? ` ${this.#fill(name)}`.replace(/^ ,/, ',') : '';
    });
    this.#depth--;
    return text;
  }

  #fill(name: string): string {
    const [, min, max] = /^(\d+)\.\.(\d+)$/.exec(name) ?? [];
    if (min !== undefined) return String(Number(min) + this.#random.below(Number(max) - Number(min) + 1));
    if (Object.hasOwn(this.#pickers, name)) return this.#pickers[name]!();
    if (name.startsWith('each.'))
      return this.#targets
        .map((column) => {
          this.#column = column;
          return this.#fill(name.slice('each.'.length));
        })
        .join(', ');
    const templates = this.#findTemplates(name);
    if (templates === undefined) throw new Error(`the SQL grammar has no rule ${name} for the column ${this.#column}`);
    return this.expand(this.#random.pick(templates));
  }

  #findTemplates(rule: string): readonly string[] | undefined {
    const { phase } = this;
    const column = this.#column;
    return (
      phase.templatesOf(`${rule}.${column}`) ?? phase.templatesOf(`${rule}.${column[0]}`) ?? phase.templatesOf(rule)
    );
  }

  #pickTable(): Table {
    return this.tables.length === 0 ? firstTable : this.#random.pick(this.tables);
  }

  #listWritable(): readonly string[] {
    const { columns } = this.#table;
    const writable = columns.filter((column) => !column.endsWith('g'));
    return writable.length === 0 ? columns : writable;
  }

  #pickSome(columns: readonly string[]): readonly string[] {
    return this.#random.shuffle(columns).slice(0, 1 + this.#random.below(3));
  }

  #addColumn(kind: string, suffix: string): string {
    const { name, columns } = this.#table;
    const column = `${kind}${1 + Math.max(...columns.map((one) => parseInt(one.slice(1))))}${suffix}`;
    this.#table = { name, columns: [...columns, column] };
    return column;
  }
}

/** The probabilities of the commands that should change nothing. A `doomed` statement is likely to fail halfway. */
const probabilities = { maintenance: 0.05, doomed: 0.08, rollback: 0.3 };

function drawTransaction(expansion: Expansion, random: Random, isChecked: Pick<SqlCommand, 'isChecked'>): SqlCommand {
  const begin = expansion.draw('{begin}');
  const drawSteps = (template: string): readonly string[] =>
    Array.from({ length: 1 + random.below(4) }, () => expansion.draw(template)).flat();
  if (!random.chance(probabilities.rollback)) return { begin, statements: drawSteps('{step}'), end: ['COMMIT'] };
  const hasSavepoints = expansion.phase.templatesOf('savepoint') !== undefined;
  const bracket =
    hasSavepoints && random.chance(0.5)
      ? { begin: [...begin, 'SAVEPOINT everything'], end: ['ROLLBACK TO everything', 'COMMIT'] }
      : { begin, end: ['ROLLBACK'] };
  return { ...bracket, statements: drawSteps('{step}'), isNeutral: true, ...isChecked };
}

function drawCommand(expansion: Expansion, random: Random): SqlCommand {
  const { phase, tables } = expansion;
  if (tables.length === 0 || (tables.length === 1 && random.chance(0.1)))
    return { statements: expansion.draw('{createTable}') };
  const isChecked = random.chance(phase.checkProbability) ? ({ isChecked: true } as const) : {};
  if (random.chance(probabilities.maintenance))
    return { statements: expansion.draw('{maintenance}'), isNeutral: true, ...isChecked };
  if (random.chance(probabilities.doomed)) {
    // Inside a transaction, an engine must undo the statement alone, which takes other code than a rollback.
    const bracket = random.chance(0.6) && { begin: expansion.draw('{begin}'), end: ['COMMIT'] };
    return { ...bracket, statements: expansion.draw('{doomed}'), ...isChecked };
  }
  if (random.chance(phase.transactionProbability)) return drawTransaction(expansion, random, isChecked);
  return { statements: expansion.draw('{statement}') };
}

/**
 * Returns the function that draws the commands of one run. The run starts with every template of the rule `setup`. Each
 * later phase starts by dropping some tables, so that it has room for tables with its own features.
 */
export function createGenerator(grammar: Grammar, random: Random): (tables: readonly Table[] | null) => SqlCommand {
  const draws = random.fork('draws');
  const expansion = new Expansion(new Phase(grammar, random.fork('phase 0')), draws);
  let queue = (grammar['setup'] ?? []).flatMap((template) => expansion.draw(template));
  let phases = 1;
  let drawn = 0;
  return (tables) => {
    expansion.tables = tables ?? [];
    if (++drawn > expansion.phase.length) {
      drawn = 0;
      expansion.phase = new Phase(grammar, random.fork(`phase ${phases++}`));
      queue = expansion.tables.flatMap((table) => (draws.chance(0.7) ? expansion.draw('{dropTable}', table) : []));
    }
    const next = queue.shift();
    return next === undefined ? drawCommand(expansion, draws) : { statements: [next] };
  };
}
