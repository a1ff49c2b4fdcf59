/** The outer class that protoc generates for Java, by file. Clients import these names. */
export const JAVA_CLASSES: Readonly<Record<string, string>> = {
  "access.proto": "conveyor_etl.access.Access",
  "backup.proto": "conveyor_etl.backup.Backup",
  "checkpoint.proto": "conveyor_etl.checkpoint.Checkpoint",
  "common.proto": "conveyor_etl.common.Common",
  "job.proto": "conveyor_etl.job.Job",
  "lookup.proto": "conveyor_etl.lookup.Lookup",
  "raft.proto": "conveyor_etl.raft.Raft",
  "registry.proto": "conveyor_etl.registry.Registry",
  "router.proto": "conveyor_etl.router.Router",
  "sidecar.proto": "conveyor_etl.sidecar.Sidecar",
  "sink.proto": "conveyor_etl.sink.Sink",
  "source.proto": "conveyor_etl.source.Source",
  "transform.proto": "conveyor_etl.transform.Transform",
};
