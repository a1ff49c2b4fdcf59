import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Cluster } from "../../../http/api/contract.ts";
import { interruption, useLive } from "../api/live.ts";
import { question, reports } from "../state/actions.ts";
import { bulk } from "../state/bulk.ts";
import { stoppedAt } from "../state/clock.ts";
import { hasDrafts } from "../state/drafts.ts";
import { findResponding, pagesOfOtherNodes, rememberNodes } from "../state/known_nodes.ts";
import { Notice, Time } from "./basics.tsx";

/** A node that restarts is often back before the third attempt, which follows after 3 s. */
const LOST_AFTER_ATTEMPTS = 3;

const PROBE_INTERVAL_MS = 2_000;

/** Says why the page isn't live and from when its figures are, and continues on another node when its own is lost. */
export function InterruptionNotice(): JSX.Element | null {
  const { data: cluster } = useLive("GET /api/cluster", {});
  useEffect(() => cluster && rememberNodes(cluster), [cluster]);
  const current = interruption.value;
  if (current === undefined) {
    return cluster?.leader_id === null ? <NoLeader cluster={cluster} /> : null;
  }
  const node = cluster === undefined ? "The node" : `Node ${cluster.node_id}`;
  const at = stoppedAt.value;
  return (
    <div class="interruption">
      <Notice
        state="held"
        title={current.type === "lost" ? `${node} doesn't respond` : "This page isn't live"}
      >
        {at !== undefined && (
          <>
            The figures are from <Time at={at} precision="seconds" />.{" "}
          </>
        )}
        {current.type !== "lost"
          ? current.reason
          : current.attempts >= LOST_AFTER_ATTEMPTS && cluster && <OtherNode cluster={cluster} />}
      </Notice>
    </div>
  );
}

type Props = { readonly cluster: Cluster };

function NoLeader({ cluster: { node_id: id } }: Props): JSX.Element {
  return (
    <Notice state="blocked" title={`Node ${id} knows no leader`}>
      It accepts no records or changes until a majority of the voters can reach each other. Figures
      of other nodes can be old or missing.
    </Notice>
  );
}

function OtherNode({ cluster }: Props): JSX.Element | null {
  const respondingId = useResponding();
  const pages = pagesOfOtherNodes(cluster.node_id);
  const next = pages.find(({ id }) => id === respondingId);
  // A draft, or the notice of a request without an answer, would be lost with the page.
  const isAsking = question.value !== undefined || bulk.value !== undefined ||
    reports.value.some(({ stays }) => stays);
  const hasWork = hasDrafts.value || isAsking;
  useEffect(() => {
    if (next !== undefined && !hasWork) location.replace(next.href);
  }, [next?.href, hasWork]);
  const offered = next ?? pages[0];
  if (offered === undefined) return null;
  return (
    <>
      {hasDrafts.value && "What you have typed is only on this page: copy it before you leave. "}
      {isAsking && "A request that was sent to it can still take effect. "}
      {next === undefined && !hasWork && "The page moves to the first node that responds. "}
      <a href={offered.href}>Continue on node {offered.id}</a>
    </>
  );
}

function useResponding(): number | undefined {
  const [id, setId] = useState<number>();
  useEffect(() => {
    const find = async () => setId(await findResponding());
    void find();
    const timer = setInterval(() => void find(), PROBE_INTERVAL_MS);
    return () => clearInterval(timer);
  }, []);
  return id;
}
