/** Finds the place in a manifest for an error of its specification. */

export type Path = readonly PropertyKey[];

/** The keys of a path such as `config.url` or `config["a.b"]`. */
export function parseConfigPath(member: string): string[] {
  const [, quotedKey] = /^config\[(".*")\]$/s.exec(member) ?? [];
  if (quotedKey !== undefined) return [String(JSON.parse(quotedKey))];
  return member.replace(/^(config|builtin)\b\.?/, "").split(".").filter(Boolean);
}

/** Maps a path of the gRPC request to the manifest. */
export function toManifestPath(path: string): Path {
  const member = path.replace(/^config\.?/, "");
  if (/^(id|name)/.test(member)) return ["metadata", "name"];
  if (/^(metadata|description)/.test(member)) return ["metadata"];
  if (/^dead_letter/.test(member)) return ["spec", "dlq"];
  if (member === "node_id") return ["spec", "node"];
  if (member === "settings.schedule") return ["spec", "schedule"];
  if (member === "settings.continues") return ["spec", "continue"];
  if (member === "edges") return ["spec", "steps"];
  return ["spec"];
}
