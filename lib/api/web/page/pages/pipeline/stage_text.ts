/** What a stage is and does, in a few words. */
import type { Stage } from "../../../../http/api/contract.ts";
import { formatCount, formatDuration, formatLatency, plural } from "../../format.ts";

export function kindOf({ type, builtin }: Stage): string {
  if (type === "source") return "Source";
  if (type === "sink") return "Sink";
  return builtin === "" ? "Service" : builtin.charAt(0).toUpperCase() + builtin.slice(1);
}

/** Options that explain themselves, those that say most first. */
const MAIN_OPTIONS = ["where", "topic", "topics", "table", "tables", "path", "url", "fields"];

export function describeStage(stage: Stage): string {
  const { builtin, type, service, endpoint, healthy_instances: instances } = stage;
  if (builtin !== "") {
    const option = mainOptionOf(stage);
    return type === "transform" && option !== ""
      ? option
      : [builtin, option].filter(Boolean).join(" · ");
  }
  if (endpoint !== "") return endpoint;
  return instances === null ? service : plural(instances, "instance");
}

function mainOptionOf({ config }: Stage): string {
  const name = MAIN_OPTIONS.find((option) => config[option] !== undefined);
  // Lists are stored as JSON.
  if (name !== undefined) {
    return (config[name] ?? "").replace(/^\["|"\]$/g, "").replaceAll('","', ", ");
  }
  const [[first, value] = []] = Object.entries(config);
  return first === undefined ? "" : `${first}: ${value}`;
}

export function backlogText({ backlog, latency_ms: latency, type }: Stage): string {
  if (type === "source") return `Backlog ${formatCount(backlog)}`;
  return `Backlog ${formatCount(backlog)} · ${formatLatency(latency)}`;
}

/** Why nothing moves, for how long. Undefined if records move. */
export function problemOf(stage: Stage, now: number): string | undefined {
  const { state, blocked_since: since } = stage;
  if (state !== "blocked" && state !== "paused" && state !== "held") return undefined;
  const name = { blocked: "Blocked", paused: "Paused", held: "Held" }[state];
  if (since === null) return name;
  return `${name} for ${formatDuration(now - new Date(since).getTime())}`;
}
