import { env } from "node:process";
import { describeProxyFailure } from "./proxy.ts";

/** The reason in grpc-js's description of a failed connection, such as `connect ECONNREFUSED …`. */
export function connectionFailure(details: string): string | undefined {
  const [, reason] =
    /Last error: (?:\w*Error(?: \[\w+\])?: )?(.*?)\.? Resolution note/.exec(details) ??
      [];
  return reason === "undefined" ? describeProxyFailure(env) : reason;
}
