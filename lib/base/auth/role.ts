/** `source`, `worker` and `sidecar` are the roles of services. Stored in logs: only append. */
export const ROLES = ["viewer", "operator", "admin", "source", "worker", "sidecar"] as const;

export type Role = typeof ROLES[number];
