import { type IdPageQuery, listCheckpoints, listWatermarks } from "../../../cluster/state/mod.ts";
import type { CheckpointServiceDefinition } from "../../../../proto/gen/conveyor_etl/checkpoint/CheckpointService.ts";
import type { ListByNameRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/ListByNameRequest.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { parseSourcesQuery } from "./requests.ts";
import { toCheckpointInfo, toGetWatermarkResponse } from "./responses.ts";

/** CheckpointService.ListCheckpoints and ListWatermarks. */
export function addLists(
  methods: MethodRegistrar,
  { ListCheckpoints, ListWatermarks }: CheckpointServiceDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(ListCheckpoints, (request, call) => {
    const query = parseQuery(request);
    const isSelected = (id: string) => query.isSelected(id) && call.access.mayUse(id);
    return plane.read((state, revision) => {
      const { items, next } = listCheckpoints(state, { ...query, isSelected });
      return { checkpoints: items.map(toCheckpointInfo), next, revision };
    }, call.readOptions());
  });

  methods.unary(ListWatermarks, (request, call) => {
    const query = parseQuery(request);
    return plane.read((state, revision) => {
      const { items, next } = listWatermarks(state, query);
      const sources = items.map((source) => toGetWatermarkResponse(source.sourceId, source));
      return { sources, next, revision };
    }, call.readOptions());
  });
}

function parseQuery(request: ListByNameRequest__Output): IdPageQuery {
  const { name } = request;
  const isSelected = (id: string) => name === "" || id === name || id.startsWith(`${name}/`);
  return { ...parseSourcesQuery(request), isSelected };
}
