import { ConveyorError, messageOf } from "../../base/mod.ts";
import { join } from "../../base/paths/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import { fromStageConfig } from "../../steps/mod.ts";
import { readSample } from "./read_sample.ts";

type Sample = { readonly payload: string; readonly metadata: Readonly<Record<string, string>> };

/** The options that select files, which the sample replaces. */
const FILE_CHOICE = ["exclude", "since", "unzip", "encoding"];

/** Returns the records that a source of CSV makes of pasted lines. Other samples stay as they are. */
export async function readPastedRows(
  spec: PipelineSpec,
  samples: readonly Sample[],
): Promise<readonly Sample[]> {
  const source = spec.stages.find(({ stageType }) => stageType === "source");
  const extension = source && findExtension(source);
  const text = samples.map(({ payload }) => `${payload}\n`).join("");
  if (source === undefined || extension === undefined || /^\s*\{/.test(text)) return samples;
  const records = await readText(spec, source, `sample.${extension}`, text).catch((error) => {
    // The path of the temporary file would mean nothing to the client.
    const cause = messageOf(error).replace(/^.*[\\/]sample\./, "sample.");
    throw new ConveyorError("failed_precondition", `cannot read the CSV: ${cause}`);
  });
  if (records.length === 0) {
    const message = "the sample has only one line of CSV; paste the header, and then the rows";
    throw new ConveyorError("invalid_argument", message);
  }
  return records.map(({ text, metadata }) => ({
    payload: text,
    metadata: Object.fromEntries(metadata),
  }));
}

/** Returns undefined unless the source reads CSV. */
function findExtension({ config }: Stage): string | undefined {
  const named = /\.(csv|tsv)\b/i.exec(config.get("path") ?? config.get("url") ?? "")?.[1];
  const hasDialect = ["delimiter", "columns", "header"].some((name) => config.has(name));
  const format = config.get("format") ?? named?.toLowerCase() ?? (hasDialect ? "csv" : "");
  return format === "csv" || format === "tsv" ? format : undefined;
}

async function readText(
  spec: PipelineSpec,
  source: Stage,
  name: string,
  text: string,
): Promise<StepRecord[]> {
  // A sample is read without the node's limits on files and variables, so it gets no references.
  const written = fromStageConfig(source.config);
  const config = new Map(
    source.config.entries()
      .filter(([key]) => typeof written[key] === "string" && !FILE_CHOICE.includes(key)),
  );
  const records: StepRecord[] = [];
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(join(folder, name), text);
    await readSample(spec, { ...source, config }, join(folder, name), (encoded) => {
      records.push(...encoded.map((bytes) => new StepRecord(bytes)));
      return Promise.resolve();
    }, { nowMs: 0, metadata: new Map() });
    return records;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}
