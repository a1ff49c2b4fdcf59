// Original file: router.proto

import type {
  Stage as _conveyor_etl_router_Stage,
  Stage__Output as _conveyor_etl_router_Stage__Output,
} from "../../conveyor_etl/router/Stage.ts";
import type {
  Edge as _conveyor_etl_router_Edge,
  Edge__Output as _conveyor_etl_router_Edge__Output,
} from "../../conveyor_etl/router/Edge.ts";
import type {
  DeadLetter as _conveyor_etl_router_DeadLetter,
  DeadLetter__Output as _conveyor_etl_router_DeadLetter__Output,
} from "../../conveyor_etl/router/DeadLetter.ts";
import type {
  WhenFull as _conveyor_etl_router_WhenFull,
  WhenFull__Output as _conveyor_etl_router_WhenFull__Output,
} from "../../conveyor_etl/router/WhenFull.ts";
import type {
  PipelineAlerts as _conveyor_etl_router_PipelineAlerts,
  PipelineAlerts__Output as _conveyor_etl_router_PipelineAlerts__Output,
} from "../../conveyor_etl/router/PipelineAlerts.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * Directed acyclic graph of stages from sources to sinks.
 */
export interface PipelineConfig {
  /**
   * Unique in the cluster.
   */
  "id"?: string;
  "name"?: string;
  "description"?: string;
  "stages"?: (_conveyor_etl_router_Stage)[];
  "edges"?: (_conveyor_etl_router_Edge)[];
  "enabled"?: boolean;
  "metadata"?: { [key: string]: string };
  /**
   * Destination of records that fail all retries. Without it they are stored on the node, and can
   * be listed and replayed.
   */
  "dead_letter"?: _conveyor_etl_router_DeadLetter | null;
  /**
   * Accepted records that may wait for delivery on a node. 0 selects the setting of the node.
   */
  "max_buffered_records"?: number | string | Long;
  "when_full"?: _conveyor_etl_router_WhenFull;
  /**
   * Node that accepts and processes all records of the pipeline, for steps that belong to one machine.
   * 0: any node.
   */
  "node_id"?: number | string | Long;
  "alerts"?: _conveyor_etl_router_PipelineAlerts | null;
}

/**
 * Directed acyclic graph of stages from sources to sinks.
 */
export interface PipelineConfig__Output {
  /**
   * Unique in the cluster.
   */
  "id": string;
  "name": string;
  "description": string;
  "stages": (_conveyor_etl_router_Stage__Output)[];
  "edges": (_conveyor_etl_router_Edge__Output)[];
  "enabled": boolean;
  "metadata": { [key: string]: string };
  /**
   * Destination of records that fail all retries. Without it they are stored on the node, and can
   * be listed and replayed.
   */
  "dead_letter": _conveyor_etl_router_DeadLetter__Output | null;
  /**
   * Accepted records that may wait for delivery on a node. 0 selects the setting of the node.
   */
  "max_buffered_records": string;
  "when_full": _conveyor_etl_router_WhenFull__Output;
  /**
   * Node that accepts and processes all records of the pipeline, for steps that belong to one machine.
   * 0: any node.
   */
  "node_id": string;
  "alerts": _conveyor_etl_router_PipelineAlerts__Output | null;
}
