import { mayCall } from "../../../base/auth/mod.ts";
import {
  findPipelineIds,
  getGroupOffsets,
  getPublicPartitions,
  listCheckpoints,
  listGroupsWithOffsets,
  listSources,
  listWatermarks,
  type ReplicatedState,
} from "../../../cluster/state/mod.ts";
import type { CheckpointServiceDefinition } from "../../../../proto/gen/conveyor_etl/checkpoint/CheckpointService.ts";
import { isUnderName, permissionOf } from "../../table/mod.ts";
import type { CallAccess } from "../rpc/call_access.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { parseSourcesQuery } from "./requests.ts";
import { toCheckpointInfo, toGetWatermarkResponse, toOffsetsBySource } from "./responses.ts";

const PIPELINE_METHOD = "conveyor_etl.checkpoint.CheckpointService/GetPipelineCheckpoints";

/** CheckpointService.ListCheckpoints, ListWatermarks, ListSources and ListGroupOffsets. */
export function addLists(
  methods: MethodRegistrar,
  { ListCheckpoints, ListWatermarks, ListSources, ListGroupOffsets }: CheckpointServiceDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(ListCheckpoints, ({ name, ...page }, call) => {
    const query = parseSourcesQuery(page);
    return plane.read((state, revision) => {
      const serviceIds = findReadableIds(state, name, call.access)?.serviceIds;
      const isSelected = (id: string) =>
        serviceIds?.has(id) || (isUnderName(id, name) && call.access.mayUse(id));
      const { items, next } = listCheckpoints(state, { ...query, isSelected });
      return { checkpoints: items.map(toCheckpointInfo), next, revision };
    }, call.readOptions());
  });

  methods.unary(ListWatermarks, ({ name, ...page }, call) => {
    const query = parseSourcesQuery(page);
    return plane.read((state, revision) => {
      const isSelected = selectSources(state, name, call.access);
      const { items, next } = listWatermarks(state, { ...query, isSelected });
      const sources = items.map((source) => toGetWatermarkResponse(source.sourceId, source));
      return { sources, next, revision };
    }, call.readOptions());
  });

  methods.unary(ListSources, ({ name, ...page }, call) => {
    const query = parseSourcesQuery(page);
    return plane.read((state, revision) => {
      const isSelected = selectSources(state, name, call.access);
      const { sourceIds, next } = listSources(state, query, isSelected);
      return { source_ids: [...sourceIds], next, revision, name };
    }, call.readOptions());
  });

  methods.unary(ListGroupOffsets, ({ name, ...page }, call) => {
    const query = parseSourcesQuery(page);
    return plane.read((state, revision) => {
      const isSelected = (id: string) => isUnderName(id, name);
      const { items, next } = listGroupsWithOffsets(state, { ...query, isSelected });
      const groups = items.map((groupId) => {
        const committed = getGroupOffsets(state, groupId);
        const latest = committed.keys().map((id) => [id, getPublicPartitions(state, id)] as const);
        return {
          group_id: groupId,
          source_offsets: toOffsetsBySource(committed),
          members: state.groups.get(groupId)?.members.length ?? 0,
          latest_offsets: toOffsetsBySource(new Map(latest)),
        };
      });
      return { groups, next, revision };
    }, call.readOptions());
  });
}

function selectSources(
  state: ReplicatedState,
  name: string,
  access: CallAccess,
): (id: string) => boolean {
  const sourceIds = findReadableIds(state, name, access)?.sourceIds;
  return (id) => sourceIds?.has(id) || isUnderName(id, name);
}

/** A list reveals no more of a pipeline than GetPipelineCheckpoints does. */
function findReadableIds(
  state: ReplicatedState,
  pipelineId: string,
  access: CallAccess,
): ReturnType<typeof findPipelineIds> {
  const mayRead = mayCall(access.identity, permissionOf(PIPELINE_METHOD)) &&
    access.mayUse(pipelineId);
  return mayRead ? findPipelineIds(state, pipelineId) : undefined;
}
