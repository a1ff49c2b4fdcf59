// Original file: access.proto

/**
 * `help permissions` lists what each role may do.
 */
export const Role = {
  ROLE_UNSPECIFIED: "ROLE_UNSPECIFIED",
  ROLE_VIEWER: "ROLE_VIEWER",
  ROLE_OPERATOR: "ROLE_OPERATOR",
  ROLE_ADMIN: "ROLE_ADMIN",
  /**
   * Roles of services.
   */
  ROLE_SOURCE: "ROLE_SOURCE",
  ROLE_WORKER: "ROLE_WORKER",
  ROLE_SIDECAR: "ROLE_SIDECAR",
} as const;

/**
 * `help permissions` lists what each role may do.
 */
export type Role =
  | "ROLE_UNSPECIFIED"
  | 0
  | "ROLE_VIEWER"
  | 1
  | "ROLE_OPERATOR"
  | 2
  | "ROLE_ADMIN"
  | 3
  /**
   * Roles of services.
   */
  | "ROLE_SOURCE"
  | 4
  | "ROLE_WORKER"
  | 5
  | "ROLE_SIDECAR"
  | 6;

/**
 * `help permissions` lists what each role may do.
 */
export type Role__Output = typeof Role[keyof typeof Role];
