/** First bytes of every HTTP/2 client (RFC 9113, 3.4). */
export const HTTP2_PREFACE: Uint8Array = new TextEncoder().encode(
  "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
);

/**
 * The SETTINGS frame by which a node recognizes the `health` command. Other servers ignore its only
 * setting, 0xf0c0, and answer the call that follows.
 */
export const HEALTH_PROBE_SETTINGS: Uint8Array = Uint8Array.from([
  ...[0, 0, 6, 4, 0, 0, 0, 0, 0],
  ...[0xf0, 0xc0, 0, 0, 0, 1],
]);
