import { CREDIT_TTL_MS, type PushRouter } from "../../../engine/mod.ts";
import type { CreditRequest__Output } from "../../../../proto/gen/conveyor_etl/source/CreditRequest.ts";
import type { CreditResponse } from "../../../../proto/gen/conveyor_etl/source/CreditResponse.ts";
import type { SourceRouterDefinition } from "../../../../proto/gen/conveyor_etl/source/SourceRouter.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { checkId, checkName, parseEnum, RequestErrors } from "../rpc/validation.ts";
import { PushSession } from "./push.ts";
import { PushBudget } from "./push_budget.ts";
import { decodePush, type PushMessage } from "./source_codec.ts";
import { byWireName, toWireEnum } from "../rpc/encoding/enum.ts";

const CREDIT_PRIORITY_FROM_WIRE = byWireName("CREDIT_PRIORITY", ["normal", "high", "critical"]);

export function addSourceRouter(
  methods: MethodRegistrar,
  { PushRecords, RequestCredits }: SourceRouterDefinition,
  context: HandlerContext,
  intake: PushRouter,
): void {
  const budget = new PushBudget(context.admission.memory);
  const dependencies = { method: PushRecords, intake, budget, context };
  methods.bidiWithDecoder(
    PushRecords.path,
    decodePush,
    (message, { access }) => {
      if (access.identity.only.length > 0) access.checkNames(sourceIdsOf(message));
      if (access.identity.isOwner !== undefined) access.checkPushedSources(sourceIdsOf(message));
    },
    (stream, flow) => new PushSession(dependencies, stream, flow),
  );

  methods.unary(RequestCredits, async (request): Promise<CreditResponse> => {
    const { sourceId, pipelineId, credits, priority } = parseCreditRequest(request);
    const grant = await intake.grant(sourceId, credits, priority, pipelineId);
    return {
      granted_credits: grant.credits,
      total_available: grant.freeCapacity,
      expires_in_ms: CREDIT_TTL_MS,
      current_pressure: toWireEnum("BACKPRESSURE_LEVEL", grant.backpressure.level),
    };
  });
}

function sourceIdsOf(message: PushMessage): ReadonlySet<string> {
  if (message.kind !== "batch") return new Set();
  return new Set(message.batch.records.ranges.map(({ id }) => id?.sourceId ?? ""));
}

function parseCreditRequest(request: CreditRequest__Output) {
  const errors = new RequestErrors();
  checkId(errors, "source_id", request.source_id);
  checkName(errors, "pipeline_id", request.pipeline_id);
  const priority = parseEnum(errors, "priority", CREDIT_PRIORITY_FROM_WIRE, request.priority);
  errors.throwIfAny();
  return {
    sourceId: request.source_id,
    pipelineId: request.pipeline_id,
    credits: Math.min(Number(request.requested_credits), Number.MAX_SAFE_INTEGER),
    priority: priority ?? "normal",
  };
}
