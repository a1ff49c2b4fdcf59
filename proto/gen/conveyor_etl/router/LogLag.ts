// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

/**
 * From the committed offset of a source of changes to the end of the database's log.
 */
export interface LogLag {
  /**
   * Changes of other tables and databases count too.
   */
  "bytes"?: number | string | Long;
  /**
   * Age of the oldest change that is not delivered.
   */
  "ms"?: number | string | Long;
}

/**
 * From the committed offset of a source of changes to the end of the database's log.
 */
export interface LogLag__Output {
  /**
   * Changes of other tables and databases count too.
   */
  "bytes": string;
  /**
   * Age of the oldest change that is not delivered.
   */
  "ms": string;
}
