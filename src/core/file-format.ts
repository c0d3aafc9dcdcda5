/** The `schema` of the plans, scripts, reports, shard results and known failures that this version writes. */
export const currentFormat = 2;

export type CurrentFormat = typeof currentFormat;
