/**
 * Returns the environment variables that load libfaketime into a program. With NO_CACHE, the file is read on every
 * clock access, so a step takes effect immediately. The monotonic clock is left alone, because timers would jump too.
 */
export const clockVariables = (library: string, file: string): { readonly [name: string]: string } => ({
  LD_PRELOAD: library,
  FAKETIME_TIMESTAMP_FILE: file,
  FAKETIME_NO_CACHE: '1',
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  NO_FAKE_STAT: '1',
});
