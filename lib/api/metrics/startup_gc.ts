/** V8's `gc`, available with `--expose-gc`. */
type CollectGarbage = (options: { readonly type: "major"; readonly flavor: "last-resort" }) => void;

/**
 * Frees the garbage from loading the program, an eighth of an idle node's memory: V8 would keep it
 * until there is load. Call this before the node joins the cluster, since it blocks the event loop
 * and would delay heartbeats.
 */
export function collectStartupGarbage(): void {
  (globalThis as { readonly gc?: CollectGarbage }).gc?.({ type: "major", flavor: "last-resort" });
}
