// Original file: registry.proto

import type {
  ServiceType as _conveyor_etl_common_ServiceType,
  ServiceType__Output as _conveyor_etl_common_ServiceType__Output,
} from "../../conveyor_etl/common/ServiceType.ts";

/**
 * Empty filters match all services.
 */
export interface ListServicesRequest {
  "type_filter"?: _conveyor_etl_common_ServiceType;
  /**
   * Labels that a service must have.
   */
  "label_selector"?: { [key: string]: string };
  "include_unhealthy"?: boolean;
  /**
   * Only services with this name.
   */
  "name"?: string;
  /**
   * Maximum number of items in the response. 0 disables the limit.
   */
  "limit"?: number;
  /**
   * `next` of the previous response.
   */
  "after"?: string;
  /**
   * Ask the leader for `last_heartbeat` also in a stale read, if it answers within a second.
   */
  "with_heartbeats"?: boolean;
}

/**
 * Empty filters match all services.
 */
export interface ListServicesRequest__Output {
  "type_filter": _conveyor_etl_common_ServiceType__Output;
  /**
   * Labels that a service must have.
   */
  "label_selector": { [key: string]: string };
  "include_unhealthy": boolean;
  /**
   * Only services with this name.
   */
  "name": string;
  /**
   * Maximum number of items in the response. 0 disables the limit.
   */
  "limit": number;
  /**
   * `next` of the previous response.
   */
  "after": string;
  /**
   * Ask the leader for `last_heartbeat` also in a stale read, if it answers within a second.
   */
  "with_heartbeats": boolean;
}
