import type { Identity } from "./identity.ts";
import type { Role } from "./role.ts";

/** What a caller needs to make a call. */
export type Permission<Request = never> = {
  /** Roles that may call, besides `admin`; undefined if no identity is required. */
  readonly roles: readonly Role[] | undefined;
  /** Names that the request is about. The patterns of a token must match all of them. */
  readonly names?: (request: Request) => readonly string[];
  /** The first name is a service id, which can also be made from an allowed name. */
  readonly startsWithServiceId?: boolean;
  /** Whether the audit log records the call. It records every refused call. */
  readonly isAudited?: (request: Request, client: Identity) => boolean;
  /** On a node without tokens, other users may make the call unless it changes built-in steps. See `isForOwner`. */
  readonly changes?: (request: Request) => ChangedObject;
};

/** What a call changes. Empty if that belongs to no pipeline. */
export type ChangedObject = { readonly pipelineId?: string; readonly sourceId?: string };

/** Whether a node without tokens refuses the call to other users. That is the default for calls of operators and admins. */
export function isForOwner({ roles, changes }: Pick<Permission, "roles" | "changes">): boolean {
  return roles !== undefined && changes === undefined && roles.every((role) => role === "operator");
}

/** Whether the role is sufficient. Names are checked when the request is decoded. */
export function mayCall({ role, only }: Identity, { roles }: Pick<Permission, "roles">): boolean {
  if (roles === undefined || roles.includes(role)) return true;
  // With tokens, backups or members, a limited admin could lift its own limit.
  return role === "admin" && (only.length === 0 || roles.length > 0);
}

type Names<Request> = NonNullable<Permission<Request>["names"]>;

/** Health checks and the like. */
export const PUBLIC = { roles: undefined } as const satisfies Permission;

export const EVERYONE: readonly Role[] = ["viewer", "operator", "source", "worker", "sidecar"];
export const READERS: readonly Role[] = ["viewer", "operator"];

/** A call that the audit log does not record, since services make it all the time. */
export function allow<Request = unknown>(
  roles: readonly Role[],
  names?: Names<Request>,
): Permission<Request> {
  return { roles, ...(names && { names }) };
}

/** A change of a registration or a group. The audit log records it if the client is identified. */
export function enroll<Request = unknown>(
  roles: readonly Role[],
  names: Names<Request>,
): Permission<Request> {
  return { roles, names, isAudited: (_, { name }) => name !== "" };
}

/** A call about one instance of a service, whose id is the first of the names. */
export function ofInstance<Request>(permission: Permission<Request>): Permission<Request> {
  return { ...permission, startsWithServiceId: true };
}

/** A change by an operator, which the audit log records. */
export function operate<Request = unknown>(names?: Names<Request>): Permission<Request> {
  return { ...allow(["operator"], names), isAudited: () => true };
}

/** A change of one pipeline by an operator. */
export function operatePipeline<Request extends { readonly pipeline_id: string }>(): Permission<
  Request
> {
  return {
    ...operate<Request>(({ pipeline_id }) => [pipeline_id]),
    changes: ({ pipeline_id }) => ({ pipelineId: pipeline_id }),
  };
}

/** A change by an operator of what only services use, such as a checkpoint. */
export function operateServices<Request = unknown>(names: Names<Request>): Permission<Request> {
  return { ...operate(names), changes: () => ({}) };
}

/** A change that only `admin` may make, which the audit log records. */
export function administer<Request = unknown>(names?: Names<Request>): Permission<Request> {
  return { ...allow([], names), isAudited: () => true };
}
