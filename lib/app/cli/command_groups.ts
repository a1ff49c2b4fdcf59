/** The names of all commands by task, in the order of `--help`. */
export const COMMAND_GROUPS: Readonly<Record<string, readonly string[]>> = {
  "Get started": ["quickstart", "init", "help"],
  "Move data without a node": ["copy", "once"],
  "Write pipelines": ["validate", "test", "graph", "schema", "new"],
  "Run pipelines and jobs": [
    "apply",
    "get",
    "describe",
    "pause",
    "resume",
    "enable",
    "disable",
    "delete",
  ],
  "Run scheduled jobs": ["run job", "cancel"],
  "Inspect and repair records": ["tap", "peek", "dead", "offsets", "dismiss"],
  "Mirror a database": ["verify", "reread", "cutover"],
  "Work with services": ["register", "call", "explain"],
  "Run nodes": ["run", "status", "health", "cluster", "token", "certs"],
  "Back up and recover": ["backup", "restore", "doctor", "refill"],
  "Other": ["version", "licenses", "completion"],
};
