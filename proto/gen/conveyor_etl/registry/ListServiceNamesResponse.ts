// Original file: registry.proto

import type {
  ServiceName as _conveyor_etl_registry_ServiceName,
  ServiceName__Output as _conveyor_etl_registry_ServiceName__Output,
} from "../../conveyor_etl/registry/ServiceName.ts";

/**
 * Sorted by name.
 */
export interface ListServiceNamesResponse {
  "names"?: (_conveyor_etl_registry_ServiceName)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next"?: string;
  /**
   * All instances of the cluster, whatever the request selects.
   */
  "total_instances"?: number;
  /**
   * Those of them that are not healthy.
   */
  "unhealthy_instances"?: number;
}

/**
 * Sorted by name.
 */
export interface ListServiceNamesResponse__Output {
  "names": (_conveyor_etl_registry_ServiceName__Output)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next": string;
  /**
   * All instances of the cluster, whatever the request selects.
   */
  "total_instances": number;
  /**
   * Those of them that are not healthy.
   */
  "unhealthy_instances": number;
}
