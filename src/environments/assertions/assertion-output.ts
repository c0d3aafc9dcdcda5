/** Where a program is told to write its assertions. This file has no imports, because the network sidecar uses it too. */

export const assertionFile = 'sdk.jsonl';

/** The most bytes that harness reads from one node or service in a run. */
export const maxAssertionBytes: number = 64 * 2 ** 20;

/** If this file exists, the SDKs give their assertions to it, and write nothing. */
export const nativeLibrary = '/usr/lib/libvoidstar.so';

/** The SDKs read the first variable. A program without an SDK uses the second, and some programs need both. */
export const assertionVariables = (folder: string): { readonly [name: string]: string } => ({
  ANTITHESIS_SDK_LOCAL_OUTPUT: `${folder}/${assertionFile}`,
  ANTITHESIS_OUTPUT_DIR: folder,
});
