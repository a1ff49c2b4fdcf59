import type { CliCommand } from "../command.ts";

export const PEEK: CliCommand = {
  name: "peek",
  summary: "Show the oldest records that wait in a pipeline",
  description:
    "Prints the 20 oldest records of all nodes as they were accepted, before any step. " +
    "They keep waiting.",
  arguments: [{ name: "PIPELINE", isRequired: true }],
  flags: ["where", "limit", "output", "server"],
  examples: [
    ["See what a blocked pipeline holds", "peek orders"],
    ["Find an order that has not arrived", "peek orders --where 'record.json.id == 17'"],
    ["Print the oldest record as JSON", "peek orders --limit 1 -o json"],
  ],
  load: () => import("../commands/records/peek.ts"),
};
