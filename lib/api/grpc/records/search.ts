import { ConveyorError, DELIVERY_LIMITS, SEARCH_LIMITS } from "../../../base/mod.ts";
import type { ClusterSearch } from "../../../engine/mod.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import { type MethodRegistrar, singleChunk } from "../rpc/method_registrar.ts";
import { checkId, checkName, checkPageSize, RequestErrors } from "../rpc/validation.ts";
import { isMarked, MarkedDeadLetters, type SearchPart } from "./marked_dead_letters.ts";

/** Finds records on all nodes. */
export type SearchAccess = Pick<ClusterSearch, "searchDeadLetters" | "listWaitingRecords">;

/** RouterAdmin.SearchDeadRecords with its replay and discard, and ListWaitingRecords. */
export function addSearch(
  methods: MethodRegistrar,
  definition: RouterAdminDefinition,
  { plane }: HandlerContext,
  search: SearchAccess,
): void {
  const actions = [
    ["list", definition.SearchDeadRecords, DELIVERY_LIMITS.deadLetterPageSize],
    ["replay", definition.ReplayMatchingDeadRecords, SEARCH_LIMITS.changedRecords],
    ["discard", definition.DiscardMatchingDeadRecords, SEARCH_LIMITS.changedRecords],
  ] as const;
  for (const [action, method, maxLimit] of actions) {
    methods.unaryChunked(method, async (request, { signal }) => {
      const { pipeline_id: pipelineId, stage_id: stageId, reason, where, limit, after } = request;
      const errors = new RequestErrors();
      checkId(errors, "pipeline_id", pipelineId);
      checkName(errors, "stage_id", stageId);
      checkPageSize(errors, limit, maxLimit);
      errors.throwIfAny();
      const filter = {
        ...{ pipelineId, stageId },
        ...(reason !== "" && { reason }),
        ...(request.force && { isForced: true as const }),
        ...(request.committed && { needsCommit: true as const }),
      };
      const query = { action, filter, where };
      const isList = action === "list";
      if (isList ? !request.count_only : !isMarked(after)) {
        return singleChunk(
          await search.searchDeadLetters(query, after, limit || maxLimit, { signal }),
        );
      }
      const searchPart: SearchPart = async (...part) =>
        method.responseDeserialize(await search.searchDeadLetters(...part, { signal }));
      const marked = new MarkedDeadLetters(searchPart, query);
      const part = await (isList ? marked.count(after) : marked.change(after, limit || maxLimit));
      return singleChunk(method.responseSerialize(part));
    });
  }

  methods.unaryChunked(definition.ListWaitingRecords, async (request, call) => {
    const { pipeline_id: id, limit, where } = request;
    const { waitingRecords, waitingRecordsMax } = SEARCH_LIMITS;
    const errors = new RequestErrors();
    checkId(errors, "pipeline_id", id);
    checkPageSize(errors, limit, waitingRecordsMax);
    errors.throwIfAny();
    if (await plane.read(({ pipelines }) => pipelines.get(id), call.readOptions()) === undefined) {
      throw new ConveyorError("not_found", `pipeline ${JSON.stringify(id)} not found`);
    }
    const query = { pipelineId: id, limit: limit || waitingRecords, where };
    return singleChunk(await search.listWaitingRecords(query));
  });
}
