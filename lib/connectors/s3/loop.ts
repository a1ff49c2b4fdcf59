/** A pipeline that reads its own objects would write new ones without end. */
import { COMPRESSIONS } from "../../formats/compression.ts";
import { OUTPUT_NAMES, outputOf } from "../../formats/formats.ts";
import { sampleTarget } from "../../formats/objects/file_layout.ts";
import { partitionsIn } from "../../steps/options/layout_options.ts";
import { fromStageConfig } from "../../steps/options/stage_config.ts";
import { parseTemplate } from "../../steps/options/template.ts";
import type { ConfiguredStep, Finding } from "../../steps/step.ts";
import { keyFilter } from "./options.ts";

export function checkBucketLoop(
  source: ConfiguredStep,
  sinks: readonly ConfiguredStep[],
): Finding[] {
  const { prefix = "", match } = fromStageConfig(source.config);
  // The value of a reference is not known here.
  if (typeof prefix !== "string" || (match !== undefined && typeof match !== "string")) return [];
  const isWanted = keyFilter(prefix, match);
  const key = sinks.map((sink) => isSameBucket(source, sink) ? sampleKey(sink) : undefined)
    .find((key) => key?.startsWith(prefix) && isWanted(key));
  const message = `includes keys such as ${key}, which a sink of this pipeline writes; ` +
    "write to another prefix, or set match";
  return key === undefined ? [] : [{ severity: "error", path: "config.prefix", message }];
}

function isSameBucket(a: ConfiguredStep, b: ConfiguredStep): boolean {
  return a.builtin === b.builtin &&
    ["bucket", "endpoint"].every((name) => a.config.get(name) === b.config.get(name));
}

function sampleKey({ config }: ConfiguredStep): string | undefined {
  const { object, prefix = "", format = "jsonl", compression } = fromStageConfig(config);
  if (typeof object === "string") return parseTemplate(object).sample("x");
  const name = OUTPUT_NAMES.find((it) => it === format);
  if (typeof prefix !== "string" || name === undefined) return undefined;
  const { extension, isBinary } = outputOf(name);
  const isCompressed = !isBinary && (compression === "gzip" || compression === "zstd");
  const folder = sampleTarget(parseTemplate(prefix), "prefix", partitionsIn(config), "x");
  return `${folder}20261217T101500000Z-9f86d081884c7d65${extension}` +
    (isCompressed ? COMPRESSIONS[compression].extension : "");
}
