/** The rules that each connector has in its `layer.json`, so that no shared table lists connectors. */
import * as z from "zod";
import { findCycles } from "./cycles.ts";
import { findClosest, folderPathOf, type Place } from "./place.ts";

export const RULES_FILE = "layer.json";

const RULES = z.strictObject({
  purpose: z.string(),
  packages: z.array(z.string()),
  /** The parts without `await`, timers, clock, randomness, input or output. */
  pure: z.array(z.string()).optional(),
  /**
   * A part is a sub-folder, a file, or `.` for the other files directly in the folder. It lists the
   * parts that it may import: its own, and those of `STEP_FOLDERS`.
   */
  parts: z.record(z.string(), z.array(z.string())),
});

export type ConnectorRules = z.infer<typeof RULES>;

/** By `connectors/NAME`. */
export type Connectors = ReadonlyMap<string, ConnectorRules>;

/** Throws if the rules are invalid. */
export function parseRules(text: string): ConnectorRules {
  const { data, error } = RULES.safeParse(JSON.parse(text));
  if (error !== undefined) throw new Error(z.prettifyError(error));
  const [cycle] = findCycles(new Map(Object.entries(data.parts)));
  if (cycle !== undefined) throw new Error(`cycle of parts: ${cycle.join(" → ")}`);
  return data;
}

export function partOf({ path, subfolder }: Place, { parts }: ConnectorRules): string {
  return findClosest(Object.keys(parts), path) ?? subfolder ?? ".";
}

/** Checks an import of the connector's own files, or of a part of `STEP_FOLDERS`. */
export function partProblem(from: Place, to: Place, rules: ConnectorRules): string | undefined {
  const isOwn = to.folder === from.folder;
  if (isOwn && to.path === "limits.ts") return undefined;
  if (to.folder === "transforms" && to.subfolder !== "lookup_systems") {
    return `${from.folder} may not import transforms/${to.path}`;
  }
  const part = partOf(from, rules);
  const target = isOwn ? partOf(to, rules) : folderPathOf(to);
  if (target === part || rules.parts[part]?.includes(target)) return undefined;
  return `"${part}" may not import "${target}"; see lib/${from.folder}/${RULES_FILE}`;
}
