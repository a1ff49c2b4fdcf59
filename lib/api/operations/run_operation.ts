import type { ClientMethod, GrpcCaller } from "../grpc/mod.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import type { AnyOperation } from "../table/mod.ts";

/** Runs a row of the table of operations. `input` must fit its schema. */
export function runOperation(
  { service, method, run }: AnyOperation,
  input: unknown,
  grpc: GrpcCaller,
): Promise<unknown> {
  const definition = loadProtos()[service][method] as ClientMethod<object, unknown>;
  return run(input as never, (request) => grpc.call(definition, request) as Promise<never>);
}
