/** The commands of `COMMANDS` that run a job. */
import type { CliCommand } from "../command.ts";

const EXIT_CODES = `  0  all records are delivered or filtered, and no dead letter waits
  1  not finished: a permanent error, or a stage is blocked for longer than --timeout
  2  invalid command line
  3  finished, but this or an earlier run has left dead letters
  4  finished, but records are lost or changed, or --fail-on selects a problem`;

export const JOB_COMMANDS: readonly CliCommand[] = [
  {
    name: "copy",
    summary: "Copy a file, a query or a whole database",
    description:
      `FROM and TO are a path, - for standard input or output, s3://BUCKET/KEY, a URL of postgres:// or mysql://, a SQLite file, or env:NAME for a variable that has one of these. FROM can also be a URL of http:// or https://, or a zip archive. It reads CSV, Excel, JSON, Parquet and Avro, and writes CSV, Excel, JSON, JSON lines and Parquet. A target that has data needs --sync, --append, --key or --replace. With --sync, each run makes the tables of a database equal in the target. With --data-dir, each run copies only new files, or the rows after --cursor.`,
    exitCodes: EXIT_CODES,
    arguments: [{ name: "FROM", isRequired: true, isPattern: true }, {
      name: "TO",
      isRequired: true,
    }],
    flags: [
      "table",
      "exclude",
      "exclude-column",
      "mask",
      "mask-secret",
      "query",
      "into",
      "append",
      "key",
      "replace",
      "sync",
      "data-dir",
      "cursor",
      "overlap",
      "from-start",
      "sheet",
      "type",
      "null",
      "snake-case",
      "flatten",
      "file-column",
      "http-header",
      "convert",
      "read",
      "write",
      "dry-run",
      "print",
      "schedule",
      "time-zone",
      "rejects",
      "replay",
      "force",
      "timeout",
      "fail-on",
      "config",
      "output",
    ],
    examples: [
      ["Load a workbook into SQLite", "copy orders.xlsx shop.db"],
      [
        "Update a table from several files",
        'copy "exports/*.csv" postgres://app@db/shop --into orders --key id',
      ],
      ["Load only new files", 'copy "in/*.csv" env:SHOP --into sales --data-dir state'],
      ["Make a second database equal to the first", "copy env:SHOP env:REPORTS --sync"],
      [
        "The same, with hashes in place of the addresses",
        "copy env:SHOP env:REPORTS --sync --mask customer.email=hash --mask-secret env:SECRET",
      ],
      [
        "Show the tables and columns, and write nothing",
        "copy orders.csv shop.db --replace --dry-run",
      ],
      ["Export a query", 'copy env:SHOP report.parquet --query "select * from orders" --replace'],
      ["Copy some tables", 'copy mysql://app@old/shop postgres://app@db/shop --table "order*"'],
      ["Start a pipeline with more steps", "copy orders.csv shop.db --print > load.yaml"],
    ],
    topics: [
      ["copy-guide", "A first job"],
      ["sync", "Keeping a database equal"],
      ["masking", "Hiding personal data"],
      ["nightly-loads", "Loading only what is new"],
      ["replace", "Replacing a table or file"],
      ["steps/file source", "The options of --read for a file"],
      ["steps/file sink", "The options of --write for a file"],
      ["copy-reference options", "Those for databases, S3 and URLs"],
      ["copy-reference", "All rules and exceptions"],
    ],
    load: () => import("../commands/pipelines/copy.ts"),
  },
  {
    name: "once",
    summary: "Run pipelines without a server until their sources end",
    description:
      `Prints dead letters and the ledger. With --data-dir the next run continues where this one ended, and dead letters go to rejects.jsonl in it. The path "-" of a file source is standard input. Manifests of \`kind: Job\` run one after another, each for its last complete period.`,
    exitCodes: EXIT_CODES,
    arguments: [],
    flags: [
      "file",
      "from",
      "to",
      "data-dir",
      "from-start",
      "rejects",
      "replay",
      "force",
      "dry-run",
      "timeout",
      "fail-on",
      "config",
      "output",
    ],
    flagHelp: {
      from: "Run a job for each period that starts at or after this date or time",
      to: "End of that range, which is not part of it",
    },
    flagValueNames: { from: "TIME", to: "TIME" },
    requiredFlags: ["file"],
    examples: [
      ["Load a file", "once -f load.yaml"],
      ["Load what is new, from cron", "once -f load.yaml --data-dir state --rejects rejects.jsonl"],
      ["Backfill a week of a job", "once -f payments.yaml --from 2026-03-01 --to 2026-03-08"],
      [
        "Deliver the dead letters again",
        "once -f load.yaml --data-dir state --rejects rejects.jsonl --replay",
      ],
    ],
    topics: [["once-guide", "Jobs without a node"]],
    load: () => import("../commands/pipelines/once.ts"),
  },
];
