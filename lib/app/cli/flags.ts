import { ROLES } from "../../base/auth/mod.ts";
import { DEFAULT_CONFIG_FILE, type FlagSyntax } from "../../base/config/mod.ts";
import { COPY_FLAGS } from "./copy_flags.ts";
import { REGISTER_FLAGS } from "./register_flags.ts";

export type FlagName = keyof typeof DECLARED_FLAGS;

/** Every command with the flag `server` has these too. */
export const CONNECTION_FLAGS: readonly FlagName[] = [
  "token",
  "token-file",
  "tls-ca",
  "tls-cert",
  "tls-key",
];

export type CommandFlag = FlagSyntax<FlagName> & {
  readonly choices?: readonly string[];
  /** Whether the flag can be repeated. Otherwise the last occurrence wins. */
  readonly isRepeatable?: boolean;
  readonly help: string;
};

export const OUTPUT_FORMATS = ["table", "json", "yaml"] as const;
export type OutputFormat = typeof OUTPUT_FORMATS[number];

/** Of `new`. */
export const LANGUAGES = ["python", "typescript", "go", "java"] as const;
export type Language = typeof LANGUAGES[number];

export const GRAPH_FORMATS = ["text", "dot", "mermaid"] as const;
export type GraphFormat = typeof GRAPH_FORMATS[number];

export const DEFAULT_SERVER = "127.0.0.1:50051";
export const SERVER_VARIABLE = "CONVEYOR_SERVER";
export const TOKEN_VARIABLE = "CONVEYOR_TOKEN";
export const TOKEN_FILE_VARIABLE = "CONVEYOR_TOKEN_FILE";
/** The same as those of a node, so that commands in its container need no flags. */
export const TLS_VARIABLES = {
  "tls-ca": "CONVEYOR_TLS__CA",
  "tls-cert": "CONVEYOR_TLS__CERT",
  "tls-key": "CONVEYOR_TLS__KEY",
} as const;
export const DEFAULT_SEARCH_LIMIT = 10;
export const INTERVAL_SECONDS = { min: 0.1, max: 3_600, default: 2 } as const;

/** A flag has the name of its key, unless it sets `name`. */
const DECLARED_FLAGS = {
  ...COPY_FLAGS,
  ...REGISTER_FLAGS,
  file: {
    short: "f",
    value: "PATH",
    isRepeatable: true,
    help: "Manifest file, directory with .yaml and .yml files, or -; can be repeated",
  },
  config: {
    short: "c",
    value: "FILE",
    help: `Settings file of the node (default ${DEFAULT_CONFIG_FILE}, if it exists)`,
  },
  "data-dir": {
    value: "DIR",
    help: "Data directory (default: from the settings; none for once and copy)",
  },
  scratch: {
    value: "DIR",
    help: "Directory for a temporary copy of the data (default: the temporary folder)",
  },
  "dry-run": { help: "Check and show what would change, without changing it" },
  drain: { help: "Wait until all accepted records are processed" },
  force: { help: "Proceed even if records can be lost, skip a step or overwrite newer rows" },
  committed: { help: "Replay only what the committed offset has passed" },
  format: {
    value: "FORMAT",
    choices: GRAPH_FORMATS,
    help: `Output format: ${GRAPH_FORMATS.join(", ")} (default ${GRAPH_FORMATS[0]})`,
  },
  watch: { short: "w", help: "Refresh until interrupted" },
  interval: {
    value: "SECONDS",
    help: `Refresh interval of --watch (default ${INTERVAL_SECONDS.default})`,
  },
  lang: {
    value: "LANGUAGE",
    choices: LANGUAGES,
    help: `Language: ${LANGUAGES.join(", ")} (default ${LANGUAGES[0]})`,
  },
  from: { value: "FILE", help: "Lines of `dead export`, with corrected payloads" },
  "fail-on": {
    value: "EFFECT",
    help: "Also fail on this effect or a worse one: repeat, stalled, advice",
  },
  schedule: {
    value: "CRON",
    help: 'With --print: print a job for this schedule, such as "0 2 * * *"',
  },
  "time-zone": {
    value: "ZONE",
    help: "Time zone of --schedule, such as Europe/Berlin (default UTC)",
  },
  "from-start": {
    help: "Forget what --data-dir has of these pipelines, and read everything again",
  },
  "no-wait": { help: "Return once the cluster has accepted the request" },
  run: { value: "N", help: "Show this run of a job (default: the last one)" },
  // `register` has a flag of the same name, with a value.
  "status-check": { name: "check", help: "Exit with 1 if there is a problem other than advice" },
  where: {
    value: "EXPRESSION",
    help: "Only records for which this is true, such as 'record.json.id == 17'",
  },
  plan: { help: "Print the statements that the target still needs; change nothing" },
  prepare: { help: "Run the slow statements and verify while changes flow" },
  strict: { help: "Fail if the target lacks anything that is not accepted" },
  incremental: { help: "In both steps: compare in the last one only what has changed" },
  "keep-schema": {
    help: "In every step: alter no table that you have created, and name what it lacks",
  },
  accept: {
    value: "NAME",
    isRepeatable: true,
    help: "What the target may lack, or a pattern such as 'view *'; can be repeated",
  },
  repair: { help: "Send the rows that differ through the pipeline again" },
  reason: { value: "TEXT", help: "Only those with this reason, as the web page lists it" },
  rejects: { value: "FILE", help: "Append dead letters to this file" },
  replay: { help: "Deliver the dead letters of --rejects again, in place of reading the sources" },
  timeout: {
    value: "TIME",
    help: "How long a stage may be blocked, such as 30s or 2h (default 1m)",
  },
  example: { help: "Print a request with all fields, and call nothing" },
  metadata: {
    value: "KEY=VALUE",
    isRepeatable: true,
    help: "Metadata of the call; can be repeated",
  },
  save: {
    value: "FILE",
    help: "Write the data of one checkpoint to this file; - for standard output",
  },
  search: { value: "WORDS", help: "List the sections that have all these words" },
  input: { value: "FILE", help: "Sample records: JSON lines, or CSV" },
  limit: { value: "COUNT", help: "Stop after this many results" },
  expect: { value: "FILE", help: "Expected results of --input, as JSON" },
  cases: {
    value: "DIR",
    help: "Test cases: PIPELINE/NAME.jsonl or .csv, with PIPELINE/NAME.expected.json",
  },
  update: { help: "Write the expected results of the cases that do not pass" },
  junit: { value: "FILE", help: "Write a report in JUnit XML" },
  "if-revision": {
    value: "N",
    help: "Fail if it has another revision; see `describe -o json`",
  },
  "if-backlog": { value: "COUNT", help: "Fail if more records wait" },
  "if-created": { value: "TIME", help: "Fail if the checkpoint was created at another time" },
  "if-failed": { value: "TIME", help: "Do nothing if the dead letter has failed at another time" },
  "if-run": { value: "N", help: "Do nothing if the job has a later run" },
  "if-version": {
    value: "NAME=N",
    isRepeatable: true,
    help: "Apply nothing unless NAME has this version, or is new for 0; can be repeated",
  },
  stage: { value: "STAGE", help: "Only this stage (default: the whole pipeline)" },
  partition: {
    value: "NUMBER",
    help: "Only this partition (default: all partitions of the source)",
  },
  "if-offset": { value: "OFFSET", help: "Reset nothing unless --partition has this offset" },
  to: { value: "OFFSET", help: "Number of the last record that counts as processed" },
  output: {
    short: "o",
    value: "FORMAT",
    choices: OUTPUT_FORMATS,
    help: `Output format: ${OUTPUT_FORMATS.join(", ")} (default ${OUTPUT_FORMATS[0]})`,
  },
  server: {
    short: "s",
    value: "HOST:PORT,...",
    help: `Addresses of nodes, tried in order (default $${SERVER_VARIABLE} or ${DEFAULT_SERVER})`,
  },
  token: {
    value: "TOKEN",
    help: `Token for clusters with authentication (default $${TOKEN_VARIABLE})`,
  },
  "token-file": {
    value: "FILE",
    help: `File with the token, read for each call (default $${TOKEN_FILE_VARIABLE})`,
  },
  "tls-ca": {
    value: "FILE",
    help: `CA of the nodes; connects with TLS (default $${TLS_VARIABLES["tls-ca"]})`,
  },
  "tls-cert": {
    value: "FILE",
    help: `Certificate of this client (default $${TLS_VARIABLES["tls-cert"]})`,
  },
  "tls-key": {
    value: "FILE",
    help: `Private key of the certificate (default $${TLS_VARIABLES["tls-key"]})`,
  },
  role: { value: "ROLE", choices: ROLES, help: `Role: ${ROLES.join(", ")}` },
  only: {
    value: "PATTERN",
    isRepeatable: true,
    help: "Name that the token is limited to; * matches any characters; can be repeated",
  },
  expires: { value: "TIME", help: "Lifetime, such as 30s, 12h or 30d (default: forever)" },
  certificate: { help: "Give the role to client certificates with the common name NAME" },
  nodes: {
    value: "HOST,...",
    help: "Names or IP addresses of the nodes, one certificate for each",
  },
  client: { value: "NAME", help: "Name of the client certificate (default admin)" },
  days: { value: "N", help: "Lifetime of the certificates (default 365)" },
  help: { short: "h", help: "Show help" },
} as const;

/** Flags of the subcommands. Those of `run` are in lib/base/config. */
export const COMMAND_FLAGS = Object.fromEntries(
  Object.entries(DECLARED_FLAGS).map((
    [name, flag],
  ): [string, CommandFlag] => [name, { name: name as FlagName, ...flag }]),
) as Readonly<Record<FlagName, CommandFlag>>;
