import process from "node:process";
import { Histogram } from "prom-client";
import type { Cancel, Clock, Millis, Timers } from "../../base/mod.ts";
import { type MetricFamilies, single } from "./metric_families.ts";
import { memoryLimit } from "../../base/memory/mod.ts";

export type BuildInfo = {
  readonly version: string;
  /** Empty when running from source. */
  readonly commit: string;
};

const LAG_INTERVAL: Millis = 500;
const LAG_BUCKETS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

export function addProcessMetrics(families: MetricFamilies, build: BuildInfo, clock: Clock): void {
  const startedAt = (clock.wall() - clock.monotonic()) / 1_000;
  families.gauge({
    name: "conveyor_build_info",
    help: "Always 1; the labels identify the build.",
    labels: ["version", "commit", "deno"],
    read: () => [[{ ...build, deno: Deno.version.deno }, 1]],
  });
  families.counter({
    name: "process_cpu_seconds_total",
    help: "User and system CPU time used by the process.",
    read: () => {
      const { user, system } = process.cpuUsage();
      return single((user + system) / 1e6);
    },
  });
  families.gauge({
    name: "process_start_time_seconds",
    help: "Start time of the process in seconds since the Unix epoch.",
    read: () => single(startedAt),
  });
  families.gauge({
    name: "process_resident_memory_bytes",
    help: "Resident memory of the process.",
    read: () => single(Deno.memoryUsage().rss),
  });
  families.gauge({
    name: "conveyor_heap_used_bytes",
    help: "Memory used by objects on the V8 heap.",
    read: () => single(Deno.memoryUsage().heapUsed),
  });
  families.gauge({
    name: "conveyor_memory_limit_bytes",
    help: "Memory limit of the process: its cgroup's limit, or the machine's memory.",
    read: () => single(memoryLimit().bytes),
  });
}

/** Measures how late timers fire: long tasks on the event loop delay everything the node does. */
export class EventLoopLag {
  readonly #histogram: Histogram;
  #cancel: Cancel;

  constructor(
    families: MetricFamilies,
    private readonly clock: Pick<Clock, "monotonic">,
    private readonly timers: Timers,
  ) {
    this.#histogram = new Histogram({
      name: "conveyor_event_loop_lag_seconds",
      help: `Delay of the event loop, measured every ${LAG_INTERVAL} ms.`,
      buckets: LAG_BUCKETS,
      registers: [families.registry],
    });
    this.#cancel = this.#measure();
  }

  stop(): void {
    this.#cancel();
  }

  #measure(): Cancel {
    const due = this.clock.monotonic() + LAG_INTERVAL;
    return this.timers.after(LAG_INTERVAL, () => {
      this.#histogram.observe(Math.max(0, this.clock.monotonic() - due) / 1_000);
      this.#cancel = this.#measure();
    });
  }
}
