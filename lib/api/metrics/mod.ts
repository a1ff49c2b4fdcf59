/**
 * metrics: the Prometheus metrics of a node. The dashboard and the alerts in `config/deploy/` use
 * their names.
 *
 * In:  statistics, read from the node's components on every scrape; reports of calls, connections
 *      and log writes.
 * Out: the metrics in Prometheus' text format, or as a map.
 * Owns: name, unit and help of every metric; counters that no component keeps itself.
 * Never: uses global state, or does work that grows with the replicated state.
 */
export { collectStartupGarbage } from "./startup_gc.ts";
export { Metrics } from "./metrics.ts";
export { readNodeUsage } from "./node_usage.ts";
export { timedLogStore } from "./timed_log_store.ts";
