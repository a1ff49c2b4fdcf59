/** The service id of the checkpoint in which a sink with `exactlyOnce` notes its last write. */
export function witnessIdOf(pipelineId: string, stageId: string): string {
  return `${pipelineId}/${stageId}/progress`;
}
