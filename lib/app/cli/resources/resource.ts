import type { ClusterClient } from "../client.ts";

export type ResourceList = {
  /** For JSON and YAML. */
  readonly data: unknown;
  readonly text: () => string;
};

/** Lists the resources of one kind. Without `names`, it lists all. A table needs no `data`. */
export type ResourceLister = (
  client: ClusterClient,
  names: readonly string[],
  isTable: boolean,
) => Promise<ResourceList>;

/** Whether a resource is selected by one of its names. */
export function isSelected(
  names: readonly string[],
  ...ownNames: readonly (string | undefined)[]
): boolean {
  return names.length === 0 || names.some((name) => ownNames.includes(name));
}
