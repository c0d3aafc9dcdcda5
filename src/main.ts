/** The entry point of the command line, called by bin/harness. */
export { guardProcess, loadCatalogue, main } from './cli/main.ts';
