import { useEffect, useState } from "preact/hooks";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";
import { draftOf, setDraft } from "../../state/drafts.ts";

/** The name of the draft with the records to try. */
export const SAMPLE_DRAFT = "sample";

/** The stored manifest that an edit starts from. */
export type Base = { readonly manifest: string; readonly tag: string };

/** The base of a new pipeline or job. */
export const NO_BASE: Base = { manifest: "", tag: "0" };

/** A draft keeps its base, so that it undoes no change that is made while another view is shown. */
export type Edit = { readonly base: Base; readonly text: string };

type Editing = {
  /** Undefined until it is loaded. */
  readonly edit: Edit | undefined;
  readonly setEdit: (edit: Edit) => void;
  readonly dropDraft: () => void;
  readonly error: string;
};

/** Edits the manifest of a pipeline or job. A new one has the id "", and starts with `example`. */
export function useManifest(id: string, isJob: boolean, example: string): Editing {
  const name = `manifest of ${isJob ? "job" : "pipeline"} ${id}`;
  const [base, setBase] = useState(id === "" ? NO_BASE : undefined);
  const [error, setError] = useState("");
  const draft = draftOf(name);
  useEffect(() => {
    if (id === "" || draft !== undefined) return;
    loadBase(id, isJob).then(setBase, (cause) => setError(messageOf(cause)));
  }, []);
  const originalOf = ({ manifest }: Base): string => manifest || example.trimEnd();
  const setEdit = (edit: Edit): void => {
    setBase(edit.base);
    setDraft(name, edit.text === originalOf(edit.base) ? undefined : JSON.stringify(edit));
  };
  const edit = draft === undefined ? base && { base, text: originalOf(base) } : JSON.parse(draft);
  const dropDraft = () => {
    setDraft(name);
    setDraft(SAMPLE_DRAFT);
  };
  return { edit, setEdit, dropDraft, error };
}

export async function loadBase(id: string, isJob: boolean): Promise<Base> {
  const route = isJob ? "GET /api/jobs/{id}/manifest" : "GET /api/pipelines/{id}/manifest";
  const { manifest, tag } = await call(route, { id });
  if (manifest === null) throw new Error("A manifest can't express it. Use the gRPC interface.");
  return { manifest: manifest.trimEnd(), tag };
}
