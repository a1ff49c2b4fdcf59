/** Writes that benchmarks send. */
import { Buffer } from "node:buffer";
import protobuf from "protobufjs";
import type { RegisterRequest } from "../../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import type { ClientMethod } from "../../../tests/support/grpc_client.ts";

/** Leases outlive every benchmark. */
const HEARTBEAT_SECONDS = 600;

/** A registration of service `number`, with labels as an orchestrator sets them. */
export function registration(number: number): RegisterRequest {
  const id = String(number).padStart(12, "0");
  return {
    identity: {
      service_id: `orders-transform-${id}`,
      service_type: "SERVICE_TYPE_TRANSFORM",
      name: "orders-transform",
      version: "1.4.2",
    },
    endpoint: { host: "10.0.3.17", port: 8_080 },
    metadata: {
      labels: {
        pod: `orders-transform-7d9c5bf4c8-${id}`,
        node: `ip-10-0-3-17.eu-central-1.compute.internal/${id}`,
        image: `registry.internal.example.com/etl/orders-transform:1.4.2@sha256:9f2b54${id}`,
        owner: `apps/v1/ReplicaSet/etl-production/orders-transform-${id}`,
      },
    },
    heartbeat_interval: { seconds: HEARTBEAT_SECONDS },
  };
}

/** `KV.Put` of etcd, with requests and responses as bytes. */
export const ETCD_PUT: ClientMethod<Uint8Array, Uint8Array> = {
  path: "/etcdserverpb.KV/Put",
  requestSerialize: (bytes) => Buffer.from(bytes),
  responseDeserialize: (bytes) => bytes,
};

/** Encodes `PutRequest { bytes key = 1; bytes value = 2; }`. */
export function etcdPut(key: string, value: Uint8Array): Uint8Array {
  return new protobuf.Writer().uint32(10).string(key).uint32(18).bytes(value).finish();
}

/** Compressed flag and length before each gRPC message. */
export const PREFIX_BYTES = 5;

export function frameMessage(message: Uint8Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + message.length);
  bytes[0] = 0;
  bytes.writeUInt32BE(message.length, 1);
  bytes.set(message, PREFIX_BYTES);
  return bytes;
}
