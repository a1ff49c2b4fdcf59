import type { PipelineConfig__Output } from "../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";

/** Returns one line per change, for example `stages[mask].config.keep: "4" → "5"`. */
export function diffPipelines(
  before: PipelineConfig__Output,
  after: PipelineConfig__Output,
): string[] {
  const changes: string[] = [];
  compare("", before, after, changes);
  return changes;
}

function compare(path: string, before: unknown, after: unknown, changes: string[]): void {
  if (before === after) return;
  const [oldMembers, newMembers] = [membersOf(before), membersOf(after)];
  if (oldMembers === undefined || newMembers === undefined) {
    changes.push(`${path}: ${formatValue(before)} → ${formatValue(after)}`);
    return;
  }
  for (const key of new Set([...oldMembers.keys(), ...newMembers.keys()])) {
    const memberPath = key.startsWith("[") || path === "" ? `${path}${key}` : `${path}.${key}`;
    if (!oldMembers.has(key)) {
      changes.push(`${memberPath}: added ${formatValue(newMembers.get(key))}`);
    } else if (!newMembers.has(key)) changes.push(`${memberPath}: removed`);
    else compare(memberPath, oldMembers.get(key), newMembers.get(key), changes);
  }
  const [oldOrder, newOrder] = [oldMembers, newMembers].map((members) =>
    [...members.keys()].join("\n")
  );
  const hasSameMembers = oldMembers.size === newMembers.size &&
    [...oldMembers.keys()].every((key) => newMembers.has(key));
  if (Array.isArray(before) && hasSameMembers && oldOrder !== newOrder) {
    changes.push(`${path}: reordered`);
  }
}

/** Members of an object by name, or items of a list by id; undefined for a scalar. */
function membersOf(value: unknown): Map<string, unknown> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  const members = new Map<string, unknown>();
  for (const [i, item] of value.entries()) {
    const key = `[${idOf(item) ?? i}]`;
    members.set(members.has(key) ? `${key}#${i}` : key, item);
  }
  return members;
}

function idOf(item: unknown): string | undefined {
  if (typeof item !== "object" || item === null) return undefined;
  if ("id" in item && typeof item.id === "string") return item.id;
  if ("from_stage" in item && "to_stage" in item) return `${item.from_stage} → ${item.to_stage}`;
  return undefined;
}

function formatValue(value: unknown): string {
  const formatted = value === null ? "none" : JSON.stringify(value);
  return formatted.length <= MAX_SHOWN ? formatted : `${formatted.slice(0, MAX_SHOWN)}…`;
}

const MAX_SHOWN = 200;
