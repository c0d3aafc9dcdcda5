/**
 * The values of a command's options. A path is a string and a time is a number, but their types are marked, so that the
 * API can derive what else it accepts for them: a URL, a duration such as `5m`, or any JSON value.
 */

export type Path = string & { readonly isPath?: true };
export type JsonText = string & { readonly isJson?: true };
export type Seconds = number & { readonly unit?: 'seconds' };
export type Bytes = number & { readonly unit?: 'bytes' };

/** Every option may be missing or undefined. */
export type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };
