/** What an edit of a mirror leaves behind in its databases. Each function returns warnings. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { fromStageConfig } from "../../steps/mod.ts";
import { identitiesOf } from "./identify_stages.ts";
import { findStep } from "./steps.ts";
import { sourceIdOf } from "./validate_steps.ts";

/** Only `delete pipeline` removes what a source has created in its database. */
export function findLeftBehind(before: PipelineSpec, after: PipelineSpec): string[] {
  return before.stages.flatMap((old) => {
    const state = old.stageType === "source" && findStep("source", old.builtin)?.remoteState;
    if (!state) return [];
    const remedy = state.manualCleanUp(fromStageConfig(old.config), sourceIdOf(before.id, old.id));
    const { address, name } = state.locate(old.config);
    const successor = after.stages.find(({ id, builtin, config }) =>
      builtin === old.builtin && state.locate(config).name === name &&
      (id === old.id || name !== undefined)
    );
    if (successor === undefined) return `source ${old.id} is replaced; ${remedy}`;
    return state.locate(successor.config).address === address
      ? []
      : `source ${old.id} has another url; if the old one leads to another database, ${remedy} there`;
  });
}

/** The steps of a pipeline see a row only when it changes or is read. */
export function findOutdatedCopies(before: PipelineSpec, after: PipelineSpec): string[] {
  const isContinued = after.stages.some(({ id, builtin }) =>
    findStep("source", builtin)?.changes &&
    before.stages.some((it) => it.id === id && it.builtin === builtin)
  );
  if (!isContinued) return [];
  const old = [...identitiesOf(before).values()];
  const remedy = `run \`reread ${after.id} TABLE\` for each table`;
  return [...identitiesOf(after).values()].flatMap(({ stage, key, input }) => {
    if (!keepsCopy(stage)) return [];
    const former = old.find((it) => it.key === key) ?? old.find((it) => it.stage.id === stage.id);
    if (former === undefined || !keepsCopy(former.stage)) {
      return `sink ${stage.id} applies only the changes from now on; ${remedy}`;
    }
    return former.input === input
      ? []
      : `the rows in sink ${stage.id} stay as the old steps have left them, until they change; ${remedy}`;
  });
}

function keepsCopy({ stageType, builtin, config }: Stage): boolean {
  const kind = stageType === "sink" ? findStep("sink", builtin) : undefined;
  return kind?.replica?.readOptions(config).deletes === "yes" ||
    kind?.target?.logsChanges?.(config) === true;
}
