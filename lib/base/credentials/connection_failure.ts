import { env } from "node:process";
import { describeProxyFailure } from "./proxy.ts";

/** The reason in grpc-js's description of a failed connection, such as `connect ECONNREFUSED …`. */
export function connectionFailure(
  details: string,
): { readonly reason: string; readonly isOfProxy: boolean } | undefined {
  const [, given] =
    /Last error: (?:\w*Error(?: \[\w+\])?: )?(.*?)\.? Resolution note/.exec(details) ??
      [];
  const isOfProxy = given === "undefined";
  const reason = isOfProxy ? describeProxyFailure(env) : given;
  return reason === undefined ? undefined : { reason, isOfProxy };
}
