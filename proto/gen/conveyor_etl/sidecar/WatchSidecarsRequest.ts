// Original file: sidecar.proto

export interface WatchSidecarsRequest {
}

export interface WatchSidecarsRequest__Output {
}
