/** A pipeline that reads its own files would never end. */
import { wouldRead } from "../../formats/files/path_patterns.ts";
import type { ConfiguredStep, Finding } from "../../steps/step.ts";
import { excluding } from "./exclusions.ts";
import { samplePath } from "./sample_path.ts";
import { pathsIn } from "./source_options.ts";

export function checkFileLoop(source: ConfiguredStep, sinks: readonly ConfiguredStep[]): Finding[] {
  const patterns = pathsIn(source.config);
  const isExcluded = excluding(parseExclude(source.config.get("exclude")));
  const sink = sinks.find(({ builtin, config }) => {
    const sample = builtin === source.builtin ? samplePath(config) : undefined;
    return sample !== undefined && patterns.some((it) => wouldRead(it, sample)) &&
      !isExcluded(sample);
  });
  if (sink === undefined) return [];
  const path = sink.config.get("path");
  const message = `matches ${path}, which a sink of this pipeline writes; write to another folder`;
  return [{ severity: "error", path: "config.path", message }];
}

/** The schema reports an invalid value, and a reference has none yet. */
function parseExclude(json: string = "[]"): string[] {
  try {
    return [JSON.parse(json)].flat().filter((it) => typeof it === "string");
  } catch {
    return [json];
  }
}
