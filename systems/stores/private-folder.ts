/**
 * The options of `setpriv` that let a server with its own user reach the node's folder. Under `sudo`, that folder is
 * usually inside a home folder that other users may not enter. The server can then read every file on the machine, so
 * use these options only if it cannot reach the folder otherwise.
 */
export const readAnyFolder =
  '--inh-caps +dac_read_search --ambient-caps +dac_read_search --securebits +no_setuid_fixup';
