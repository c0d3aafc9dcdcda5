export const [port, runs] = process.argv.slice(2).map(Number);

/** It exits with 42, because Node uses 1 for uncaught errors. */
export function found(...lines) {
  console.log(lines.join('\n'));
  process.exit(42);
}

export function undecided(reason) {
  console.error(reason);
  process.exit(2);
}

/** Imports a package from the folder in which the script was started, and prints its path. */
export async function load(name, path = '') {
  const loaded = await import(name + path).catch(() => undecided(`Run "npm install ${name}" in this folder first.`));
  console.log(import.meta.resolve(name));
  return loaded;
}

if (!(runs >= 1)) undecided('RUNS must be a number of at least 1.');

/** Each run of the race must refresh it. */
export const watchdog = setTimeout(() => undecided('A run had not ended after WAIT seconds.'), 1000 * process.env.WAIT);
