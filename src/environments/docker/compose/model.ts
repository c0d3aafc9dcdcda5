/**
 * The output of `docker compose config --format json`: the Compose specification's model, with files merged, variables
 * replaced, paths made absolute and short forms expanded. Only the fields that the harness reads are declared.
 */
import type { ComposeProject, ComposeService } from '../../../protocol/compose-project.ts';
import type { Dependency } from '../../../protocol/members.ts';

type Named<T> = { readonly [name: string]: T };

export interface Model {
  readonly name: string;
  readonly services: Named<ServiceModel>;
  readonly networks?: Named<{
    readonly internal?: boolean;
    readonly ipam?: { readonly config?: readonly { readonly subnet?: string; readonly gateway?: string }[] };
  }>;
  readonly volumes?: Named<{
    readonly external?: unknown;
    readonly driver?: string;
    readonly driver_opts?: Named<string>;
  }>;
  readonly configs?: Named<FileModel>;
  readonly secrets?: Named<FileModel>;
}

/** A config or a secret. */
export interface FileModel {
  readonly file?: string;
  readonly content?: string;
  readonly environment?: string;
}

/** A service's use of a config or a secret. */
export interface FileReference {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** An octal string. Older versions of Compose print a number. */
  readonly mode?: string | number;
}

export interface MountModel {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly volume?: { readonly subpath?: string };
}

export interface BuildModel {
  readonly [field: string]: unknown;
  readonly context: string;
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly args?: Named<string | null>;
  readonly additional_contexts?: Named<string>;
}

export interface ServiceModel {
  readonly [field: string]: unknown;
  readonly image?: string;
  readonly build?: BuildModel;
  readonly platform?: string;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly domainname?: string;
  readonly entrypoint?: readonly string[] | null;
  readonly command?: readonly string[] | null;
  readonly environment?: Named<string | null>;
  readonly user?: string;
  readonly working_dir?: string;
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: {
    readonly replicas?: number;
    readonly resources?: { readonly limits?: Named<unknown> };
    readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
  };
  readonly depends_on?: Named<{ readonly condition: Dependency['condition']; readonly required?: boolean }>;
  readonly links?: readonly string[];
  readonly network_mode?: string;
  readonly networks?: Named<{ readonly aliases?: readonly string[]; readonly ipv4_address?: string } | null>;
  readonly ports?: readonly { readonly target: number; readonly published?: string; readonly protocol?: string }[];
  readonly expose?: readonly string[];
  /** Older versions of Compose print a map. */
  readonly extra_hosts?: readonly string[] | Named<string>;
  readonly dns?: readonly string[];
  readonly dns_opt?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly sysctls?: Named<string>;
  readonly pid?: string;
  readonly ipc?: string;
  readonly volumes?: readonly MountModel[];
  readonly volumes_from?: readonly string[];
  readonly tmpfs?: readonly string[];
  readonly configs?: readonly FileReference[];
  readonly secrets?: readonly FileReference[];
}

export const projectModel = ({ model }: ComposeProject): Model => model as Model;

export const serviceModel = (project: ComposeProject, { service }: ComposeService): ServiceModel =>
  projectModel(project).services[service] as ServiceModel;

/** Returns the service that builds this service's image: itself, another one, or none. */
export const findBuilder = ({ services }: Model, own: ServiceModel): ServiceModel | undefined =>
  [own, ...Object.values(services)].find((other) => other.build !== undefined && imageTag(other) === imageTag(own));

export const imageTag = ({ image }: ServiceModel): string | undefined => image?.replace(/:latest$/, '');
