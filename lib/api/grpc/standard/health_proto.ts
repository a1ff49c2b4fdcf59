/** The definition of grpc.health.v1, for clients. */
import "../../../base/runtime/patch_embedded_files.ts";

export { protoPath as HEALTH_PROTO } from "grpc-health-check";
