import type { SourceKind } from "../../steps/mod.ts";
import { STEPS } from "../catalog/mod.ts";

type SampleSource = SourceKind & Required<Pick<SourceKind, "sampleOptions">>;

/** The source that reads sample files, whatever the source of the pipeline is. */
export function findSampleSource(): SampleSource {
  const kind = STEPS.find((it): it is SampleSource => "sampleOptions" in it);
  if (kind === undefined) throw new Error("no source declares `sampleOptions`");
  return kind;
}
