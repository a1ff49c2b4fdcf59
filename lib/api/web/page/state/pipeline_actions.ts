/** Actions on a pipeline or one of its stages. Each names what the page has shown, and reports the words of the node. */
import { COMMANDS } from "../../../http/api/commands.ts";
import type { Pipeline, Stage } from "../../../http/api/contract.ts";
import { call } from "../api/client.ts";
import { plural } from "../format.ts";
import type { Action } from "./actions.ts";

/** Without a stage, the whole pipeline. */
export function pause({ id, revision, when_full }: Pipeline, stage?: Stage): Action {
  const name = stage?.id ?? id;
  const input = { id, revision, stage_id: stage?.id };
  const stop = stage?.type === "source" ? "its records wait" : "delivery stops";
  const rest = when_full === "pause"
    ? "Records are accepted until the queue is full. None is lost."
    : "When the queue is full, its oldest records become dead letters.";
  return {
    title: `Pause ${name}?`,
    text: `Batches that are being delivered are finished, then ${stop}. ${rest}`,
    button: `Pause ${name}`,
    command: () => COMMANDS.pausePipeline(input),
    run: () => call("POST /api/pipelines/{id}/pause", input).then(answerOf),
  };
}

export function resume({ id, revision }: Pipeline, stage?: Stage): Action {
  const name = stage?.id ?? id;
  const input = { id, revision, stage_id: stage?.id };
  return {
    title: `Resume ${name}?`,
    text: "Delivery continues with the oldest record.",
    button: `Resume ${name}`,
    command: () => COMMANDS.resumePipeline(input),
    run: () => call("POST /api/pipelines/{id}/resume", input).then(answerOf),
  };
}

export function enable({ id, revision }: Pipeline): Action {
  return {
    title: `Enable ${id}?`,
    text: "Records of its sources enter the pipeline again.",
    button: `Enable ${id}`,
    command: () => COMMANDS.enablePipeline({ id, revision }),
    run: () => call("POST /api/pipelines/{id}/enable", { id, revision }).then(answerOf),
  };
}

export function disable(pipeline: Pipeline): Action {
  const { id, revision } = pipeline;
  const delivery = isPaused(pipeline) ? "wait until you resume it" : "are still delivered";
  return {
    title: `Disable ${id}?`,
    text:
      "Records that arrive from now on don't enter the pipeline. If no other pipeline takes them, " +
      `they are rejected. Records that were accepted before ${delivery}.`,
    button: `Disable ${id}`,
    isRisk: true,
    command: () => COMMANDS.disablePipeline({ id, revision }),
    run: () => call("POST /api/pipelines/{id}/disable", { id, revision }).then(answerOf),
  };
}

export function dismiss({ id, vanished_input, problems }: Pipeline): Action {
  const losses = problems.filter(({ effect }) => effect === "loss").length;
  const input = { id, losses, up_to: vanished_input?.last_number ?? 0 };
  return {
    title: `Dismiss the notices of ${id}?`,
    text: "The notices of vanished input and of lost records of built-in sources are deleted. " +
      "Nothing is read again.",
    button: `Dismiss the notices of ${id}`,
    isRisk: true,
    command: () => COMMANDS.dismissNotices({ id }),
    run: () => call("POST /api/pipelines/{id}/dismiss", input).then(answerOf),
  };
}

export function remove(pipeline: Pipeline, onDone: () => void): Action {
  const { id, revision, backlog, manifest_files: [file] } = pipeline;
  // Without force, the node refuses a pipeline that would return from its file.
  const force = backlog > 0 && file === undefined;
  const sentences = [
    file !== undefined && `First remove it from ${file}, or it would return.`,
    "Its manifest and its counts are deleted, and its built-in sources forget their offsets.",
    backlog > 0 && `Its backlog of ${plural(backlog, "record")} is kept as dead letters.`,
  ];
  return {
    title: `Delete ${id}?`,
    text: sentences.filter(Boolean).join(" "),
    button: `Delete ${id}`,
    isRisk: true,
    command: () => COMMANDS.deletePipeline({ id, force, revision, backlog }),
    run: async () => {
      const input = { id, revision, backlog, force: String(force) };
      const answer = await call("DELETE /api/pipelines/{id}", input);
      onDone();
      return answerOf(answer);
    },
  };
}

export function isPaused({ stages }: Pipeline): boolean {
  return stages.some(({ state }) => state === "paused");
}

type Answer = { readonly message: string; readonly warning?: string | undefined };

function answerOf({ message, warning }: Answer): string {
  return warning === undefined ? message : `${message}; ${warning}`;
}
