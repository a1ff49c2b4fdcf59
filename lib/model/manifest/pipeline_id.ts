export const DEFAULT_NAMESPACE = "default";

export function pipelineId(name: string, namespace: string): string {
  return namespace === DEFAULT_NAMESPACE ? name : `${namespace}/${name}`;
}
