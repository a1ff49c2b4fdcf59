/**
 * A worker that says whether a node responds: it gets the URL of the node's icon, and answers through the port of
 * the message. Only the icon may be loaded by other sites, so a node that refuses the name in the URL fails too.
 */
const PROBE_MS = 3_000;

addEventListener("message", async ({ data: url, ports: [port] }: MessageEvent<string>) => {
  const signal = AbortSignal.timeout(PROBE_MS);
  const response = fetch(url, { mode: "no-cors", cache: "no-store", signal });
  port?.postMessage(await response.then(() => true, () => false));
});
