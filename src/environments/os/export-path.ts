/** The variable that selects a file of `harness export`, which then takes the place of Docker and Compose. */
export const exportVariable = 'HARNESS_EXPORT';

export const findExportPath = (variables: NodeJS.ProcessEnv = process.env): string | undefined =>
  variables[exportVariable] || undefined;

/** The advice for a machine that lacks Docker or Compose. */
export const exportAdvice: string = `To simulate the store without Docker, run harness export on another machine, and set ${exportVariable} to its file.`;
