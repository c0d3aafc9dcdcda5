/** Finds the ports and volumes that a Dockerfile declares, without building it. */
import { Arg, DockerfileParser, Env, From, type Instruction } from 'dockerfile-ast';

export interface Stage {
  /** The TCP ports of EXPOSE. A range counts as its first port. */
  readonly ports: number[];
  readonly volumes: string[];
  /** The arguments of EXPOSE and VOLUME that are invalid or depend on an unknown variable, with their keyword. */
  readonly unresolved: string[];
}

type Variables = Map<string, string>;
type StageState = Stage & { readonly args: Variables; readonly environment: Variables };

const emptyStage = (): StageState => ({
  ports: [],
  volumes: [],
  unresolved: [],
  args: new Map(),
  environment: new Map(),
});

/**
 * Returns the declarations of the last stage and of the stages that it extends, or null if there is no FROM. Those of
 * the base image are unknown.
 */
export function readLastStage(text: string): Stage | null {
  const named = new Map<string, StageState>();
  const global = emptyStage();
  let stage = global;
  for (const instruction of DockerfileParser.parse(text).getInstructions())
    if (instruction instanceof From) {
      const parent = expand(instruction.getImage() ?? '', global.args).toLowerCase();
      stage = structuredClone(named.get(parent)) ?? emptyStage();
      named.set(instruction.getBuildStage()?.toLowerCase() ?? '', stage);
    } else apply(instruction, stage, global.args);
  if (stage === global) return null;
  return { ports: [...new Set(stage.ports)], volumes: [...new Set(stage.volumes)], unresolved: stage.unresolved };
}

function apply(instruction: Instruction, stage: StageState, globalArgs: Variables): void {
  const variables = new Map([...stage.args, ...stage.environment]);
  const keyword = instruction.getKeyword();
  const words = instruction.getArguments().map((argument) => argument.getValue());
  const text = expand(words.join(' '), variables);
  if (instruction instanceof Arg || instruction instanceof Env)
    for (const property of instruction.getProperties()) {
      const value = property.getValue() ?? globalArgs.get(property.getName());
      const target = instruction instanceof Arg ? stage.args : stage.environment;
      if (value !== undefined) target.set(property.getName(), expand(value, variables));
    }
  else if (keyword === 'EXPOSE')
    for (const word of splitArguments(text).filter((port) => !/\/(?:udp|sctp)$/i.test(port))) {
      const port = Number(/^(?:\d+:)?(\d+)(?:-\d+)?(?:\/tcp)?$/i.exec(word)?.[1]);
      if (port > 0 && port < 2 ** 16) stage.ports.push(port);
      else stage.unresolved.push(`EXPOSE ${word}`);
    }
  else if (keyword === 'VOLUME')
    for (const path of splitArguments(text))
      if (/^\/[^$]+$/.test(path)) stage.volumes.push(path);
      else stage.unresolved.push(`VOLUME ${path}`);
}

/** Expands `$NAME`, `${NAME}` and `${NAME:-default}`. An unknown variable stays, because the base image may set it. */
const expand = (text: string, variables: Variables): string =>
  text.replaceAll(
    /\$(?:(\w+)|\{(\w+)(?::-([^}]*))?\})/g,
    (whole, plain?: string, braced?: string, fallback?: string) => {
      const value = variables.get(plain ?? braced ?? '');
      return value === '' ? (fallback ?? '') : (value ?? fallback ?? whole);
    },
  );

/** Like Docker, reads a JSON array if the text is one, and otherwise words. */
function splitArguments(text: string): readonly string[] {
  try {
    const parsed: unknown = JSON.parse(text);
    if (Array.isArray(parsed)) return parsed.map(String);
  } catch {
    // The text is not JSON.
  }
  return text.replaceAll(/["']/g, '').match(/\S+/g) ?? [];
}
