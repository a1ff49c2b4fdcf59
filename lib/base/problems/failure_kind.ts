const TEXTS = {
  unreachable: "cannot connect to its server or service",
  no_answer: "its server or service does not answer in time",
  locked: "another session of its database holds a lock",
  server: "its server is out of disk space or memory, or takes no writes",
  login: "its server refuses the login; check the user, password, database and TLS options",
  tls: "the TLS handshake with its server fails",
  setup: "its options, credentials or privileges do not fit its input or target",
  mask: "a mask does not fit the columns of its input, so values could pass in clear",
  target_emptied: "its target is missing or empty, although earlier runs have written to it",
  input_file: "a file or folder of its input is missing, not readable or not valid",
  file_cut: "the file is cut or damaged",
  file_format: "the file has another format than its options say",
  file_html: "the file is HTML or XML, such as an error page, and has no rows",
  no_column: "its target lacks a table or a column",
  no_service: "no healthy service is registered",
  no_majority: "its node has no contact with a majority",
  failing: "every record fails",
  disk: "its node cannot store or copy records",
} as const;

/** Why a stage is blocked, or a job has failed. An alert has this in place of the error, which can quote a record. */
export type FailureKind = keyof typeof TEXTS | `http_${number}`;

/** Returns undefined for a kind that only a later version knows. */
export function describeFailureKind(kind: string): string | undefined {
  const status = /^http_(\d{3})$/.exec(kind)?.[1];
  if (status !== undefined) return `its server responds with status ${status}`;
  return Object.hasOwn(TEXTS, kind) ? TEXTS[kind as keyof typeof TEXTS] : undefined;
}
