import { ConveyorError, invalidArgument } from "../../../base/mod.ts";
import type { JobSpec } from "../../../model/job/mod.ts";
import {
  checkPutJob,
  isSameJobSpec,
  JOBS_VERSION,
  type PutJob,
  type ReplicatedState,
  requireFeatureVersion,
} from "../../../cluster/state/mod.ts";
import {
  requireFeatures,
  toJobSpec,
  validateJob,
  validateNode,
  withHomeNode,
} from "../../../engine/catalog/mod.ts";
import type { JobServiceDefinition } from "../../../../proto/gen/conveyor_etl/job/JobService.ts";
import type { PutJobRequest__Output } from "../../../../proto/gen/conveyor_etl/job/PutJobRequest.ts";
import { awaitFeatures } from "../pipelines/await_features.ts";
import { parseValidSpec } from "../pipelines/requests.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { RequestErrors } from "../rpc/validation.ts";
import { fromWireSettings, validateSettings } from "./job_settings.ts";

/** JobService.PutJob. */
export function addPutJob(
  methods: MethodRegistrar,
  { PutJob }: JobServiceDefinition,
  context: HandlerContext,
): void {
  const { plane } = context;
  methods.unary(PutJob, async (request, call, requestBytes) => {
    const given = parseJobSpec(request, requestBytes);
    const spec = withHomeNode(
      given,
      plane.localMembers,
      plane.localState.jobs.get(given.pipeline.id)?.spec,
    );
    const errors = validateNode(spec.pipeline, (await plane.status()).members);
    if (errors.length > 0) throw invalidArgument(errors);
    await awaitFeatures(context, (version) => {
      requireFeatureVersion(JOBS_VERSION, version);
      requireFeatures(spec.pipeline, version);
    }, call.signal);
    const command: PutJob = { type: "put_job", spec, expectedVersion: request.expected_version };
    const assumedIds = request.validate_only ? request.assumed_jobs : [];
    const planned = await plane.read(
      (state) => planPut(state, command, assumedIds),
      { consistency: "linearizable", signal: call.signal },
    );
    if (!planned.changed) return planned;
    const report = planned.version > 1
      ? await context.progress.report(spec.pipeline.id)
      : undefined;
    const response = { ...planned, manifest_files: [...report?.manifestFiles ?? []] };
    if (request.validate_only) return response;
    // The version of the response is right only if no other change comes first.
    const expectedVersion = planned.version - 1;
    const { result } = await plane.propose({ ...command, expectedVersion }, call);
    return { ...response, changed: result.changed };
  });
}

/** Throws `invalid_argument` that lists the errors. */
function parseJobSpec({ config }: PutJobRequest__Output, requestBytes: number): JobSpec {
  const errors = new RequestErrors();
  const settings = fromWireSettings(config?.settings ?? null);
  for (const { path, message } of validateSettings(settings)) errors.add(path, message);
  const pipeline = parseValidSpec(errors, config?.pipeline ?? null, requestBytes);
  if (pipeline.alerts !== undefined) {
    errors.add("config.alerts", "is only for pipelines; a job has settings.late_ms");
  }
  for (const { path, message } of validateJob(pipeline, settings)) errors.add(path, message);
  errors.throwIfAny();
  return toJobSpec(pipeline, settings);
}

/** Returns the result that the command would have. Throws the error with which it would fail. */
function planPut(
  state: ReplicatedState,
  { spec, expectedVersion }: PutJob,
  assumedIds: readonly string[],
): { readonly changed: boolean; readonly version: number } {
  const stored = state.jobs.get(spec.pipeline.id);
  const version = stored?.version ?? 0;
  if (stored !== undefined && isSameJobSpec(stored.spec, spec)) return { changed: false, version };
  const after = spec.settings.after.filter(({ jobId }) => !assumedIds.includes(jobId));
  const checked = { ...spec, settings: { ...spec.settings, after } };
  const refusal = checkPutJob(state, { spec: checked, expectedVersion });
  if (refusal !== undefined) throw new ConveyorError(refusal.code, refusal.message);
  return { changed: true, version: version + 1 };
}
