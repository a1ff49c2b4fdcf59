/** Copies of another node's dead letters are stored under a pipeline id that names this node. */

/** Ids have no control characters. */
const MARK = "\x01";

/** In place of a node: dead letters of this node whose replay is not finished. */
export const REPLAYED = 0;

export function copiedPipelineId(nodeId: number, pipelineId: string): string {
  return `${MARK}${nodeId}${MARK}${pipelineId}`;
}

/** Undefined for the dead letters of this node. */
export function originOfCopy(
  storedId: string,
): { readonly nodeId: number; readonly pipelineId: string } | undefined {
  if (!storedId.startsWith(MARK)) return undefined;
  const [, nodeId, pipelineId = ""] = storedId.split(MARK);
  return { nodeId: Number(nodeId), pipelineId };
}
