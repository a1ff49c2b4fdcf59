import type { SourceKind } from "../../steps/mod.ts";
import { STEPS } from "../catalog/mod.ts";

/** The source that reads sample files, whatever the source of the pipeline is. */
export function findSampleSource(): SourceKind {
  const kind = STEPS.find((it) => it.role === "source" && it.samples?.options);
  if (kind?.role !== "source") throw new Error("no source declares `samples.options`");
  return kind;
}
