import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { interruption, useLive } from "../api/live.ts";
import { question } from "../state/actions.ts";
import { bulk } from "../state/bulk.ts";
import { now } from "../state/clock.ts";
import { hasDrafts } from "../state/drafts.ts";
import { findResponding, type NodePage, pagesOfOtherNodes } from "../state/other_node.ts";
import { Notice } from "./basics.tsx";
import { ROOT } from "../state/address.ts";

/** A node that restarts is often back sooner. */
const LOST_AFTER_MS = 4_000;
const LOST_AFTER_ATTEMPTS = 2;

const PROBE_INTERVAL_MS = 2_000;

/** Says why the page isn't live, and continues on the next node when its own is lost. */
export function InterruptionNotice(): JSX.Element | null {
  const current = interruption.value;
  if (current?.type === "refused") {
    return <Notice state="held" title="This page isn't live">{current.reason}</Notice>;
  }
  const isLost = current !== undefined && current.attempts >= LOST_AFTER_ATTEMPTS &&
    now.value - current.since >= LOST_AFTER_MS;
  return isLost ? <LostNode /> : null;
}

function LostNode(): JSX.Element | null {
  const { data: cluster } = useLive("GET /api/cluster", {});
  const [pages] = useState(() => {
    // Below a path of a proxy, the page stays at its address.
    return cluster === undefined || ROOT !== "/"
      ? []
      : pagesOfOtherNodes(cluster, new URL(location.href));
  });
  const next = useResponding(pages);
  // It would be lost with the page.
  const hasWork = hasDrafts.value || question.value !== undefined || bulk.value !== undefined;
  useEffect(() => {
    if (next !== undefined && !hasWork) location.replace(next.href);
  }, [next, hasWork]);
  const offered = next ?? pages[0];
  if (cluster === undefined || offered === undefined) return null;
  return (
    <Notice state="held" title={`Node ${cluster.node_id} doesn't respond`}>
      {hasWork && "What you have typed is only on this page: copy it before you leave. "}
      <a href={offered.href}>Continue on node {offered.id}</a>
    </Notice>
  );
}

function useResponding(pages: readonly NodePage[]): NodePage | undefined {
  const [found, setFound] = useState<NodePage>();
  useEffect(() => {
    const find = async () => setFound(await findResponding(pages));
    void find();
    const timer = setInterval(() => void find(), PROBE_INTERVAL_MS);
    return () => clearInterval(timer);
  }, [pages]);
  return found;
}
