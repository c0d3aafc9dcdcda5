/** Whether a path is a plain relative path inside a folder, with no scheme, host or `..`. */
export const isInFolder = (path: string): boolean => /^[\w+-][\w.+-]*(?:\/[\w+-][\w.+-]*)*$/.test(path);
