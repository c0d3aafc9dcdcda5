/**
 * The compiled code of the user's modules that this thread has loaded, keyed by a hash of the source and the compiler's
 * options. The client process of a simulated store receives a copy, because loading the compiler would be about half
 * of its startup time.
 */
export const compiledModules: Map<string, string> = new Map();
