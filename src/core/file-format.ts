/** The `schema` of the plans, scripts, reports, shard results and known failures that this version writes. */
export const currentFormat = 3;

export type CurrentFormat = typeof currentFormat;
