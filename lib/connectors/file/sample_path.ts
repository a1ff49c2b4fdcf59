import type { Stage } from "../../model/pipeline/mod.ts";
import { parseTemplate } from "../../steps/options/template.ts";

/** The path of a sink, with a sample for each `${…}`. */
export function samplePath(config: Stage["config"]): string | undefined {
  const path = config.get("path");
  return path === undefined ? undefined : parseTemplate(path).sample("x");
}
