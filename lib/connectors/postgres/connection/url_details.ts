/** For the page of the source. */
export const URL_DETAILS =
  `The URL has the syntax of \`psql\`, with several hosts, socket folders, \`target_session_attrs\`, \`channel_binding\`
and every \`sslmode\`. Without one, [the address decides](../security.md#without-a-stated-mode). It can name the files \`sslrootcert\`, \`sslcert\` and \`sslkey\`. Parameters that
\`psql\` does not know are settings of the server, such as \`search_path\`. PgBouncer works in transaction mode.
A sync needs a pool of two sessions in its target; with one, it replaces each table after a wait.`;
