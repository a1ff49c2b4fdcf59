/** The definition of grpc.health.v1, for clients. */

export { protoPath as HEALTH_PROTO } from "grpc-health-check";
