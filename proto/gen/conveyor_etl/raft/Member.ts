// Original file: raft.proto

import type { Long } from "@grpc/proto-loader";

export interface Member {
  "node_id"?: number | string | Long;
  "address"?: string;
  "incarnation"?: string;
  "voter"?: boolean;
  "worker"?: boolean;
}

export interface Member__Output {
  "node_id": string;
  "address": string;
  "incarnation": string;
  "voter": boolean;
  "worker": boolean;
}
