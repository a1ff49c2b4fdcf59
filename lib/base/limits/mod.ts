/** Limits that are not configurable, by area. A test checks each at its boundary. */
export * from "./access.ts";
export * from "./api.ts";
export * from "./backup.ts";
export * from "./cli.ts";
export * from "./cluster.ts";
export * from "./grpc.ts";
export * from "./history.ts";
export * from "./http.ts";
export * from "./log.ts";
export * from "./pipelines.ts";
export * from "./ports.ts";
export * from "./records.ts";
export * from "./requests.ts";
export * from "./state.ts";
export * from "./steps.ts";
export * from "./tls.ts";
export * from "./units.ts";
