import { toSlashes } from "../../base/paths/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { sampleTarget } from "../../formats/objects/file_layout.ts";
import { partitionsIn } from "../../steps/options/layout_options.ts";
import { parseTemplate } from "../../steps/options/template.ts";

/** The path of a sink, with a sample for each `${…}` and partition. */
export function samplePath(config: Stage["config"]): string | undefined {
  const path = config.get("path");
  if (path === undefined) return undefined;
  return sampleTarget(parseTemplate(path).mapTexts(toSlashes), "path", partitionsIn(config), "x");
}
