/** The commands for offsets, passing records and dead letters. */
import type { CliCommand } from "../command.ts";
import { PEEK } from "./peek_command.ts";

const DEAD_LETTER_ACTIONS = ["list", "show", "export", "replay", "discard"] as const;

export const RECORD_COMMANDS: readonly CliCommand[] = [
  {
    name: "offsets",
    summary: "Reset or delete the offsets of a source",
    description: `Actions:
  reset   continue after another record: all partitions go back, one can also go forward
  delete  forget offsets and watermarks of a source that does not exist any more

A source resumes after the new offset when it starts again; built-in sources do so at once. Going forward skips records. Most built-in sources, such as file, can only be reset to 0.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: ["reset", "delete"] },
      { name: "SOURCE", isRequired: true },
    ],
    flags: ["to", "partition", "if-offset", "group", "output", "server"],
    flagHelp: { group: "Reset the offsets of this consumer group, which must have no members" },
    examples: [
      ["Process all records of a source again", "offsets reset shop --to 0"],
      ["Skip the records of a partition up to 5000", "offsets reset shop --to 5000 --partition 3"],
      ["Let a consumer group start again", "offsets reset shop --to 0 --group billing"],
      ["Forget a source", "offsets delete shop"],
    ],
    load: () => import("../commands/records/offsets.ts"),
  },
  {
    name: "tap",
    summary: "Show records while they pass through a pipeline",
    description:
      "Prints a sample of the records of all nodes, before and after each transform and sink, or " +
      "those of one STAGE. Delivery does not wait for it.",
    arguments: [
      { name: "PIPELINE", isRequired: true },
      { name: "STAGE", isRequired: false },
    ],
    flags: ["where", "limit", "output", "server"],
    examples: [
      ["Follow records through a pipeline", "tap orders"],
      ["Follow those of one customer", "tap orders --where record.json.customer==17"],
      ["Show what a transform makes of records", "tap orders mask"],
      ["Print one record as JSON", "tap orders mask --limit 1 -o json"],
    ],
    load: () => import("../commands/records/tap.ts"),
  },
  PEEK,
  {
    name: "dead",
    summary: "Show, replay or discard dead letters",
    description: `Dead letters are records that failed for good.

Actions:
  list     list dead letters with the reason and the payload
  show     show one dead letter with its whole payload
  export   print dead letters as JSON lines
  replay   deliver dead letters again, and wait for the result; Ctrl-C leaves the rest as it is
  discard  delete dead letters

Without an ID, all dead letters of the stage or pipeline are selected. list prints each ID as SOURCE/PARTITION/SEQUENCE, with a suffix if records share that. An ID that names several records is refused.

In place of an ID, replay and discard take the mark that the web page shows in its commands. They then keep records that have failed since, and do nothing if one of those shown is gone.

replay exits with 1 if records fail again. It needs --force for records that no longer fit an edited pipeline, and for a sink with a key, where they can overwrite newer rows. With --from, PIPELINE can be left out.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: DEAD_LETTER_ACTIONS },
      { name: "PIPELINE", isRequired: false },
      { name: "STAGE", isRequired: false },
      { name: "ID", isRequired: false, isRepeated: true },
    ],
    flags: ["from", "where", "reason", "force", "committed", "if-failed", "output", "server"],
    examples: [
      ["List the dead letters of a pipeline", "dead list orders"],
      ["Find those of one customer", "dead list orders --where record.json.customer==17"],
      ["Show the payload of one", "dead show orders shop/0/17"],
      ["Replay all dead letters of a stage", "dead replay orders warehouse"],
      ["Replay one", "dead replay orders shop/0/17"],
      ["Save them, to correct payloads in an editor", "dead export orders > dead.jsonl"],
      ["Replay them with the payloads of the file", "dead replay orders --from dead.jsonl"],
      ["Delete all dead letters of a pipeline", "dead discard orders"],
    ],
    topics: [["troubleshooting", "Finding, correcting and replaying dead letters"]],
    load: () => import("../commands/records/dead.ts"),
  },
];
