/** What the logical types of Avro, and the names of Kafka Connect and Debezium, say about a value. */
import type { TimeType } from "../../model/values/mod.ts";

export const VARIABLE_DECIMAL = "io.debezium.data.VariableScaleDecimal";
export const JSON_STRING = "io.debezium.data.Json";
export const ZONED_TIMESTAMP = "io.debezium.time.ZonedTimestamp";
export const NANO_TIME = "io.debezium.time.NanoTime";

const UNITS = [["millis", "", 3], ["micros", "Micro", 6], ["nanos", "Nano", 9]] as const;

/** Integers that are times. */
export const TIME_TYPES: ReadonlyMap<unknown, TimeType> = new Map<unknown, TimeType>([
  ["date", { kind: "date" }],
  ["io.debezium.time.Date", { kind: "date" }],
  ["org.apache.kafka.connect.data.Date", { kind: "date" }],
  ["org.apache.kafka.connect.data.Time", { kind: "time", precision: 3 }],
  ["org.apache.kafka.connect.data.Timestamp", { kind: "timestamp", hasZone: true, precision: 3 }],
  ...UNITS.flatMap(([unit, prefix, precision]): [string, TimeType][] => [
    [`time-${unit}`, { kind: "time", precision }],
    [`timestamp-${unit}`, { kind: "timestamp", hasZone: true, precision }],
    [`local-timestamp-${unit}`, { kind: "timestamp", hasZone: false, precision }],
    [`io.debezium.time.${prefix}Time`, { kind: "time", precision }],
    [`io.debezium.time.${prefix}Timestamp`, { kind: "timestamp", hasZone: false, precision }],
  ]),
]);
