/** `doctor --server`: lists the pipelines of a running cluster that this version blocks. */
import { mapConcurrently } from "../../../../base/concurrency.ts";
import { systemRng } from "../../../../base/system.ts";
import { silentLogger } from "../../../../base/telemetry/mod.ts";
import { parsePipelineConfig } from "../../../../api/grpc/pipelines/requests.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { WORKING_VERSION } from "../../../../cluster/state/mod.ts";
import { type Inspection, inspectPipeline } from "../../../../engine/catalog/mod.ts";
import { AllowedFiles } from "../../../../formats/mod.ts";
import { ON_NODE } from "../../../../steps/mod.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { readConfig } from "../../jobs/job_config.ts";
import { escapeControlCharacters, formatCount } from "../../output/format.ts";
import { printResult } from "../../output/output.ts";
import { listPipelines } from "../../pipelines/pipelines.ts";

type Inspected = Inspection & { readonly id: string; readonly isEnabled: boolean };

const PIPELINES_AT_ONCE = 8;
const UNREADABLE: Inspection = {
  verdicts: [{ stageId: "", kind: "unchecked", reason: "this version cannot read the pipeline" }],
  whyCannotWait: undefined,
};

export async function checkPipelines(invocation: Invocation, io: Io): Promise<number> {
  if (invocation.dataDir !== undefined) {
    throw new UsageError("--server: cannot be combined with --data-dir; remove one");
  }
  const { node, steps } = readConfig(invocation, io);
  const context = {
    mode: ON_NODE,
    files: new AllowedFiles({ folders: [".", ...steps.paths], dataDir: node.dataDir }),
    env: (name: string) => io.env[name],
    clock: io.clock,
    timers: io.timers,
    rng: systemRng,
    logger: silentLogger(),
  };
  const configs = await withClient(invocation.servers, io, async (client) => {
    await requireRollingUpgrade(client);
    return await listPipelines(client);
  });
  const all = await mapConcurrently(PIPELINES_AT_ONCE, configs, async (config) => {
    const spec = parsePipelineConfig(config);
    const inspection = spec === undefined ? UNREADABLE : await inspectPipeline(spec, context);
    return { ...inspection, id: config.id, isEnabled: config.enabled };
  });
  const listed = all.filter(({ verdicts }) => verdicts.length > 0);
  const data = { checked: all.length, pipelines: listed.map(toJson) };
  printResult(io, invocation, data, () => formatReport(listed, all.length));
  return listed.length === 0 ? EXIT.ok : EXIT.failure;
}

async function requireRollingUpgrade(client: ClusterClient): Promise<void> {
  const { feature_version: version } = await client.call(loadProtos().admin.GetClusterStatus, {});
  if (version >= WORKING_VERSION) return;
  throw new CommandError(
    `the cluster has feature version ${version}, so its upgrade needs a stop of all nodes; see "help upgrading"`,
  );
}

function blocks({ verdicts }: Inspection): boolean {
  return verdicts.some(({ kind }) => kind === "blocks");
}

function toJson(pipeline: Inspected): object {
  const { id, isEnabled, verdicts, whyCannotWait } = pipeline;
  return {
    id,
    enabled: isEnabled,
    blocks: blocks(pipeline),
    cannot_wait: whyCannotWait ?? null,
    stages: verdicts.map(({ stageId, kind, reason }) => ({ id: stageId, verdict: kind, reason })),
  };
}

function formatReport(listed: readonly Inspected[], total: number): string {
  const blockedCount = listed.filter(blocks).length;
  const uncheckedCount = listed.length - blockedCount;
  const summary = `${formatCount(total, "pipeline")}: ${blockedCount} will block` +
    (uncheckedCount > 0 ? `, ${uncheckedCount} not checked` : "");
  const isUnchecked = listed.some(({ verdicts }) => verdicts.some((it) => it.kind === "unchecked"));
  const advice =
    "to check all stages, run doctor with the directory, variables and network of a node";
  return [...listed.flatMap(formatPipeline), summary, ...isUnchecked ? [advice] : []]
    .map(escapeControlCharacters).join("\n");
}

function formatPipeline(pipeline: Inspected): string[] {
  const { id, isEnabled, verdicts, whyCannotWait } = pipeline;
  const verdict = blocks(pipeline) ? "will block" : "is not checked";
  return [
    `pipeline ${id}${isEnabled ? "" : " (disabled)"} ${verdict}`,
    ...verdicts.map(({ stageId, kind, reason }) =>
      `  stage ${stageId}${kind === "unchecked" ? " (not checked)" : ""}: ${reason}`
    ),
    ...whyCannotWait === undefined ? [] : [`  its source cannot wait: ${whyCannotWait}`],
  ];
}
