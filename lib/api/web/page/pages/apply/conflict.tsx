import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { PipelineChange } from "../../../../http/api/contract.ts";
import { messageOf } from "../../api/errors.ts";
import { Notice } from "../../components/basics.tsx";
import { Diff } from "../../components/code.tsx";
import { mergeTexts } from "./merge.ts";
import { type Base, type Edit, loadBase, NO_BASE } from "./use_manifest.ts";

type Props = {
  /** The node's result, whose tag shows that the stored manifest has changed since the edit began. */
  readonly change: PipelineChange;
  readonly edit: Edit;
  readonly onResolve: (edit: Edit) => void;
};

/** Shows what another client has changed, and moves the edit to the stored version. */
export function Conflict({ change, edit: { base, text }, onResolve }: Props): JSX.Element {
  const { pipeline_id: id, is_job: isJob = false, tag, version } = change;
  const isDeleted = tag === NO_BASE.tag;
  const [stored, setStored] = useState<Base | undefined>(isDeleted ? NO_BASE : undefined);
  const [error, setError] = useState("");
  useEffect(() => {
    if (!isDeleted) loadBase(id, isJob).then(setStored, (cause) => setError(messageOf(cause)));
  }, []);
  const isRecreated = version <= parseInt(base.tag);
  const event = isDeleted ? "deleted" : isRecreated ? "deleted and created again" : "changed";
  const title = `${id} was ${event} after you opened it`;
  if (stored === undefined) return <Notice state="held" title={title}>{error}</Notice>;
  const merged = isDeleted ? undefined : mergeTexts(base.manifest, text, stored.manifest);
  const choice = (label: string, chosen: string): JSX.Element => (
    <button
      type="button"
      class="btn"
      onClick={() => onResolve({ base: stored, text: chosen })}
    >
      {label}
    </button>
  );
  return (
    <section class="conflict" aria-label={title}>
      <Notice state="held" title={title}>
        {isDeleted
          ? "Your text would create it again, and its source would start from the beginning."
          : merged === undefined
          ? "This change concerns lines that you have edited. Your text would undo it."
          : "Your text would undo this change."}
      </Notice>
      {!isDeleted && <Diff before={base.manifest} after={stored.manifest} />}
      <div class="row">
        {merged !== undefined && choice("Add this change to my text", merged)}
        {choice("Keep my text as it is", text)}
      </div>
    </section>
  );
}
