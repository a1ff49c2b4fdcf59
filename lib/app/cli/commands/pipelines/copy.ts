import { COPY_BATCH_LIMITS } from "../../../../base/mod.ts";
import { randomHex } from "../../../../base/system.ts";
import { formatYaml } from "../../../../api/operations/format_yaml.ts";
import { loadPipelines } from "../../../../api/operations/load_pipelines.ts";
import type { CompiledPipeline, ManifestError } from "../../../../model/manifest/mod.ts";
import type { Invocation } from "../../command.ts";
import { FlagHints } from "../../copy/flag_hints.ts";
import { findEarlierPattern, type RunCopy, runIncrement } from "../../copy/increment.ts";
import { checkIncrement, routeOf } from "../../copy/increment_rules.ts";
import { locateOrigin, locateTarget } from "../../copy/locations.ts";
import { manifestOf, planCopy } from "../../copy/manifest.ts";
import { DATABASE_FLAGS, FILE_FLAGS, parseRequest } from "../../copy/request.ts";
import { EXIT, UsageError } from "../../errors.ts";
import { escapeControlCharacters } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { runPipelines } from "../../jobs/run_pipelines.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [from = "", to = ""], flagValues, dataDir } = invocation;
  const request = parseRequest(invocation);
  const origin = await locateOrigin(from, io.env, await findEarlierPattern(invocation));
  const target = await locateTarget(to, io.env);
  const isDatabase = origin.place.kind === "database";
  const misplaced = (isDatabase ? FILE_FLAGS : DATABASE_FLAGS).find((it) => flagValues.has(it));
  if (misplaced !== undefined) {
    const remedy = misplaced === "table" ? "; --into names the table of TO" : "";
    throw new UsageError(
      `--${misplaced}: needs ${isDatabase ? "files" : "a database"} as FROM${remedy}`,
    );
  }
  if (dataDir !== undefined) checkIncrement(origin.place, target.place, request);
  const steps = planCopy(origin.place, target.place, request);
  const warning = origin.place.kind === "files" && origin.place.warning;
  if (warning) io.err(`warning: FROM: ${escapeControlCharacters(warning)}\n`);
  const content = formatYaml(manifestOf(steps));
  const pipelines = await compile(content, io);
  const secrets = Object.entries({ ...origin.secrets, ...target.secrets });
  if (flagValues.has("print")) {
    for (const [name] of secrets) io.out(`# Set ${name} to the URL with its password.\n`);
    io.out(content);
    return EXIT.ok;
  }
  for (const [name, value] of secrets) Deno.env.set(name, value);
  const runCopy: RunCopy = (invocation, io, guard) => {
    const hints = new FlagHints(steps, request.continues);
    const hinting = { ...io, err: (text: string) => io.err(hints.apply(text)) };
    return runPipelines(pipelines, invocation, hinting, {
      canContinue: false,
      batchLimits: COPY_BATCH_LIMITS,
      guard,
      replayRemedy: hints.replayRemedy,
      onMessage: (stageId, message) => hints.add(stageId === "from" ? "source" : "sink", message),
    });
  };
  if (dataDir === undefined) return await runCopy(invocation, io);
  const options = {
    dataDir,
    route: routeOf(origin.place, steps),
    runId: randomHex(16),
    readsFiles: !isDatabase,
    isDatabase: target.place.kind === "database",
    hasAppend: flagValues.has("append"),
    hasKey: flagValues.has("key"),
  };
  return await runIncrement(invocation, io, options, runCopy);
}

async function compile(content: string, io: Io): Promise<readonly CompiledPipeline[]> {
  const { pipelines, errors } = await loadPipelines([{ name: "copy", content }]);
  if (errors.length > 0) throw new UsageError(errors.map(describe).join("\n"));
  for (const warning of pipelines.flatMap(({ warnings }) => warnings)) {
    io.err(`warning: ${escapeControlCharacters(describe(warning))}\n`);
  }
  return pipelines;
}

/** The user has not seen the manifest, so its lines say nothing. */
function describe({ path, message }: ManifestError): string {
  const [, role, option] = /^spec\.(source|sink)(?:\.\w+\.(.*))?/.exec(path) ?? [];
  const side = role === undefined ? [] : [role === "source" ? "FROM" : "TO"];
  return [...side, ...option ? [option] : [], message].join(": ");
}
