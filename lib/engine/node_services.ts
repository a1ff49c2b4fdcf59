/** The parts of the engine that only a node runs. Apart from `mod.ts`, so that a job does not load them. */
export { Notifier } from "./alerts/notifier.ts";
export { deleteAbandonedOffsets } from "./all_nodes/abandoned_offsets.ts";
export { ClusterRecords } from "./all_nodes/cluster_records.ts";
export { handOverHistory } from "./all_nodes/history_hand_over.ts";
export { takeReadings } from "./all_nodes/history_readings.ts";
export { departWorker } from "./all_nodes/worker_departure.ts";
export { Balancer } from "./balance/balancer.ts";
