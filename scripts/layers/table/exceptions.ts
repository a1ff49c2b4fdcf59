/** Files that other folders may import, besides each folder's `mod.ts`. */
export const ENTRIES: readonly string[] = [
  // Apart from base/credentials/mod.ts, so that a health check does not load grpc-js.
  "base/credentials/channel.ts",
  // Apart from base/mod.ts, so that pure folders cannot reach the real clock.
  "base/system.ts",
  // Apart from base/mod.ts, so that pure folders cannot wait.
  "base/concurrency.ts",
  "base/shared_calls.ts",
  "base/wait.ts",
  // Apart from engine/mod.ts, which loads the whole engine.
  "engine/trial/mod.ts",
  // Apart from their mod.ts, so that a job loads neither protobufjs nor grpc-js.
  "cluster/transport/without_peers.ts",
  "api/operations/dead_letter_ids.ts",
  // Apart from their mod.ts, so that a job does not load what only a node runs.
  "databases/cutover.ts",
  "engine/catalog/cutover.ts",
  "engine/node_services.ts",
  // Each process loads one side of a run.
  "app/runs/launcher.ts",
  "app/runs/run_process.ts",
  "app/cli/jobs/mod.ts",
  // The types of a node without its implementation.
  "cluster/node/api.ts",
  // The gRPC method definitions without the server, for clients.
  "api/grpc/rpc/protos.ts",
  "api/grpc/rpc/encoding/problem.ts",
  "api/grpc/standard/descriptor_set.ts",
  "api/grpc/standard/health_proto.ts",
  "api/grpc/jobs/job_settings.ts",
  "api/grpc/pipelines/requests.ts",
  "api/grpc/pipelines/pipeline_config.ts",
  "api/grpc/pipelines/stage_options.ts",
  // Apart from api/operations/mod.ts, so that most commands do not load the built-in steps.
  "api/operations/apply_guard.ts",
  "api/operations/apply_manifests.ts",
  "api/operations/apply_pipeline.ts",
  "api/operations/expression_words.ts",
  "api/operations/find_job.ts",
  "api/operations/load_pipelines.ts",
  "api/operations/manifest_schema.ts",
  "api/operations/format_manifest.ts",
  "api/operations/format_yaml.ts",
  "api/operations/proto_pipeline.ts",
  "api/operations/run_operation.ts",
  "api/operations/verification.ts",
  // What the web page needs of the HTTP API, without the server.
  "api/http/api/contract.ts",
  "api/http/api/commands.ts",
  "api/http/api/request.ts",
  "api/http/api/verification.ts",
];

/** Components whose files are all entries. Importing a patch applies it, and loads the module that it patches. */
export const OPEN_COMPONENTS: readonly string[] = ["base/runtime"];

/** Files that may read the real clock and the system's randomness. */
export const CLOCK_FILES: readonly string[] = [
  "lib/base/system.ts",
  "lib/api/web/page/state/clock.ts",
];

/** Files of a pure folder that may use promises. */
export const ASYNC_FILES: readonly string[] = [
  "lib/base/concurrency.ts",
  "lib/base/shared_calls.ts",
  "lib/base/wait.ts",
];

/** They compose a node from all parts, so they may import everything but a connector. */
export const ROOT_FILES: readonly string[] = [
  "lib/app/node_access.ts",
  "lib/app/components.ts",
  "lib/app/node_components.ts",
  "lib/app/node_http.ts",
  "lib/app/node_jobs.ts",
  "lib/app/node_member.ts",
  "lib/app/node_memory.ts",
  "lib/app/owner_check.ts",
  "lib/app/serve.ts",
  "lib/app/shares.ts",
];

/**
 * Names of steps that also name flags, fields or operations. They are refused only where the code
 * uses them as the name of a step.
 */
export const ORDINARY_WORDS: readonly string[] = [
  "check",
  "download",
  "file",
  "filter",
  "flatten",
  "http",
  "keep",
  "lookup",
  "mask",
  "parse",
  "remove",
  "rename",
  "set",
  "socket",
  "split",
  "text",
];

/** Shared files that may contain the name of a step, or a part of it. */
export const NAMED_STEPS: Readonly<Record<string, string>> = {
  // An option of `Deno.Command`.
  "lib/app/runs/launcher.ts": "stdout",
  // The name of a folder in existing data directories.
  "lib/engine/keys/job_keys.ts": "dedupe",
  // The HTTP API has no traits. A test of the catalog ties this suffix to the capability `changes`.
  "lib/api/web/page/pages/pipeline/mirror.tsx": "_changes",
};
