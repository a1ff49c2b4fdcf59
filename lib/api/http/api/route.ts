import type { z } from "zod";
import type { Permission } from "../../../base/auth/mod.ts";

export type Route = {
  readonly summary: string;
  /** Those of the gRPC method that does the work. It also checks names and writes the audit log. */
  readonly roles: Permission["roles"];
  readonly input: z.ZodObject;
  /** Body of the response; for a stream, the data of one event. */
  readonly output: z.ZodType;
  /** The command line that does the same. */
  readonly command?: (input: never) => string;
  /** Whether the response is a stream of server-sent events. */
  readonly isStream?: boolean;
  /** Whether `GET /api/events` can watch it. */
  readonly isWatchable?: boolean;
};
