// Original file: router.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type {
  StageStatus as _conveyor_etl_router_StageStatus,
  StageStatus__Output as _conveyor_etl_router_StageStatus__Output,
} from "../../conveyor_etl/router/StageStatus.ts";
import type {
  Rejection as _conveyor_etl_router_Rejection,
  Rejection__Output as _conveyor_etl_router_Rejection__Output,
} from "../../conveyor_etl/router/Rejection.ts";
import type {
  Ledger as _conveyor_etl_router_Ledger,
  Ledger__Output as _conveyor_etl_router_Ledger__Output,
} from "../../conveyor_etl/router/Ledger.ts";
import type {
  VanishedInput as _conveyor_etl_router_VanishedInput,
  VanishedInput__Output as _conveyor_etl_router_VanishedInput__Output,
} from "../../conveyor_etl/router/VanishedInput.ts";
import type { Long } from "@grpc/proto-loader";

export interface PipelineStatus {
  "enabled"?: boolean;
  "version"?: number | string | Long;
  "created_at"?: _google_protobuf_Timestamp | null;
  "updated_at"?: _google_protobuf_Timestamp | null;
  /**
   * By stage id.
   */
  "stage_statuses"?: { [key: string]: _conveyor_etl_router_StageStatus };
  /**
   * Stages without an endpoint, sidecar or healthy service.
   */
  "unhosted_stages"?: (string)[];
  /**
   * Assignments that sidecars rejected.
   */
  "rejections"?: (_conveyor_etl_router_Rejection)[];
  /**
   * Includes stages that have paused a partition. All stages if the whole pipeline is paused.
   */
  "paused_stages"?: (string)[];
  /**
   * Sums of all nodes.
   */
  "ledger"?: _conveyor_etl_router_Ledger | null;
  /**
   * Not set if there is none.
   */
  "vanished_input"?: _conveyor_etl_router_VanishedInput | null;
  /**
   * Paths on the nodes that apply the pipeline from a directory of manifests, and so undo other changes.
   */
  "manifest_files"?: (string)[];
  /**
   * The nodes that own its partitions, ascending. Empty if the cluster has only one node.
   */
  "node_ids"?: (number | string | Long)[];
  /**
   * The revision of the last change of the pipeline or its pauses.
   */
  "revision"?: number | string | Long;
}

export interface PipelineStatus__Output {
  "enabled": boolean;
  "version": string;
  "created_at": _google_protobuf_Timestamp__Output | null;
  "updated_at": _google_protobuf_Timestamp__Output | null;
  /**
   * By stage id.
   */
  "stage_statuses": { [key: string]: _conveyor_etl_router_StageStatus__Output };
  /**
   * Stages without an endpoint, sidecar or healthy service.
   */
  "unhosted_stages": (string)[];
  /**
   * Assignments that sidecars rejected.
   */
  "rejections": (_conveyor_etl_router_Rejection__Output)[];
  /**
   * Includes stages that have paused a partition. All stages if the whole pipeline is paused.
   */
  "paused_stages": (string)[];
  /**
   * Sums of all nodes.
   */
  "ledger": _conveyor_etl_router_Ledger__Output | null;
  /**
   * Not set if there is none.
   */
  "vanished_input": _conveyor_etl_router_VanishedInput__Output | null;
  /**
   * Paths on the nodes that apply the pipeline from a directory of manifests, and so undo other changes.
   */
  "manifest_files": (string)[];
  /**
   * The nodes that own its partitions, ascending. Empty if the cluster has only one node.
   */
  "node_ids": (string)[];
  /**
   * The revision of the last change of the pipeline or its pauses.
   */
  "revision": string;
}
