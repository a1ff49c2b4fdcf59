// Original file: sidecar.proto

import type {
  SidecarInfo as _conveyor_etl_sidecar_SidecarInfo,
  SidecarInfo__Output as _conveyor_etl_sidecar_SidecarInfo__Output,
} from "../../conveyor_etl/sidecar/SidecarInfo.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * An event with neither `sidecar` nor `removed_id` ends the initial state.
 */
export interface SidecarEvent {
  /**
   * Replaces the sidecar with its id.
   */
  "sidecar"?: _conveyor_etl_sidecar_SidecarInfo | null;
  "removed_id"?: string;
  "revision"?: number | string | Long;
}

/**
 * An event with neither `sidecar` nor `removed_id` ends the initial state.
 */
export interface SidecarEvent__Output {
  /**
   * Replaces the sidecar with its id.
   */
  "sidecar": _conveyor_etl_sidecar_SidecarInfo__Output | null;
  "removed_id": string;
  "revision": string;
}
