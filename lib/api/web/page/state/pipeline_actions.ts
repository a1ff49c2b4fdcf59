/** Actions on a pipeline or one of its stages. */
import { COMMANDS } from "../../../http/api/commands.ts";
import { call } from "../api/client.ts";
import { plural } from "../format.ts";
import type { Action } from "./actions.ts";

/** Without a stage, the whole pipeline. */
export function pause(id: string, stageId?: string): Action {
  const name = stageId ?? id;
  return {
    title: `Pause ${name}?`,
    text:
      "Batches that are being delivered are finished, then delivery stops. Sources keep pushing " +
      "until the queue is full. No record is rejected or lost.",
    button: `Pause ${name}`,
    command: () => COMMANDS.pausePipeline({ id, stage_id: stageId }),
    run: async () => {
      await call("POST /api/pipelines/{id}/pause", { id, stage_id: stageId });
      return `${name} is paused`;
    },
  };
}

export function resume(id: string, stageId?: string): Action {
  const name = stageId ?? id;
  return {
    title: `Resume ${name}?`,
    text: "Delivery continues with the oldest record.",
    button: `Resume ${name}`,
    command: () => COMMANDS.resumePipeline({ id, stage_id: stageId }),
    run: async () => {
      await call("POST /api/pipelines/{id}/resume", { id, stage_id: stageId });
      return `${name} is resumed`;
    },
  };
}

export function enable(id: string): Action {
  return {
    title: `Enable ${id}?`,
    text: "Records of its sources enter the pipeline again.",
    button: `Enable ${id}`,
    command: () => COMMANDS.enablePipeline({ id }),
    run: async () => {
      await call("POST /api/pipelines/{id}/enable", { id });
      return `${id} is enabled`;
    },
  };
}

export function disable(id: string): Action {
  return {
    title: `Disable ${id}?`,
    text:
      "Records that arrive from now on don't enter the pipeline. If no other pipeline takes them, " +
      "they are rejected. Records that were accepted before are still delivered.",
    button: `Disable ${id}`,
    isRisk: true,
    command: () => COMMANDS.disablePipeline({ id }),
    run: async () => {
      const { backlog } = await call("POST /api/pipelines/{id}/disable", { id });
      const rest = backlog === 0 ? "" : `; ${plural(backlog, "record")} will still be delivered`;
      return `${id} is disabled${rest}`;
    },
  };
}

/** Notices after the number `upTo` stay. */
export function dismiss(id: string, upTo: number): Action {
  return {
    title: `Dismiss the notices of ${id}?`,
    text: "The notices of vanished input and of lost records of built-in sources are deleted. " +
      "Nothing is read again.",
    button: `Dismiss the notices of ${id}`,
    isRisk: true,
    command: () => COMMANDS.dismissNotices({ id }),
    run: async () => {
      await call("POST /api/pipelines/{id}/dismiss", { id, up_to: upTo });
      return `The notices of ${id} are dismissed`;
    },
  };
}

export function remove(id: string, backlog: number, onDone: () => void): Action {
  const isForced = backlog > 0;
  return {
    title: `Delete ${id}?`,
    text: isForced
      ? `${
        plural(backlog, "record")
      } of its backlog will not be delivered. Its manifest is deleted too.`
      : "Its manifest and its counts are deleted. Records that were delivered stay where they are.",
    button: `Delete ${id}`,
    isRisk: true,
    command: () => COMMANDS.deletePipeline({ id, force: isForced }),
    run: async () => {
      const force = isForced ? "true" : undefined;
      const { warning } = await call("DELETE /api/pipelines/{id}", { id, ...(force && { force }) });
      onDone();
      return `${id} is deleted${warning === undefined ? "" : `; ${warning}`}`;
    },
  };
}
