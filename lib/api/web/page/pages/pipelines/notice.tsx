import type { JSX } from "preact";
import type { PipelineSummary } from "../../../../http/api/contract.ts";
import { Notice, Time } from "../../components/basics.tsx";
import { formatCount, formatReason, plural } from "../../format.ts";
import { addressOf } from "../../state/address.ts";

type Props = { readonly pipelines: readonly PipelineSummary[] };

/** The worst problem of all pipelines. */
export function PipelinesNotice({ pipelines }: Props): JSX.Element | null {
  const share = (count: number) =>
    `${formatCount(count)} of ${plural(pipelines.length, "pipeline")} ${
      count === 1 ? "is" : "are"
    }`;
  const blocked = pipelines.filter(({ state }) => state === "blocked");
  const first = blocked[0];
  if (first !== undefined) {
    return (
      <Notice state="blocked" title={`${share(blocked.length)} blocked`}>
        <PipelineLink id={first.id} />
        {first.blocked !== null && <Cause blocked={first.blocked} />}.{" "}
        {plural(first.backlog, "record")} {first.backlog === 1 ? "waits" : "wait"} on disk.
      </Notice>
    );
  }
  const held = pipelines.filter(({ state }) => state === "held");
  if (held[0] !== undefined) {
    const nodes = [...new Set(held.flatMap((pipeline) => pipeline.held_by))].sort();
    return (
      <Notice state="held" title={`${share(held.length)} held by node ${nodes.join(", ")}`}>
        <PipelineLink id={held[0].id} />{" "}
        waits for records that may be on its disk, or is pinned to it. Delivery continues, in order,
        from their copies or when the node is back.
      </Notice>
    );
  }
  const incomplete = pipelines.find(({ vanished_inputs: count }) => count > 0);
  if (incomplete !== undefined) {
    return (
      <Notice state="lost" title="Input has vanished before it was read">
        <PipelineLink id={incomplete.id} /> has {plural(incomplete.vanished_inputs, "notice")}.
      </Notice>
    );
  }
  const uncopied = pipelines.find(({ on_one_disk: count }) => count > 0);
  if (uncopied === undefined) return null;
  return (
    <Notice state="held" title="Records are on one disk only">
      <PipelineLink id={uncopied.id} /> has {plural(uncopied.on_one_disk, "record")} without a copy.
    </Notice>
  );
}

function Cause({ blocked }: { readonly blocked: NonNullable<PipelineSummary["blocked"]> }) {
  return (
    <>
      {" "}is blocked at {blocked.stage_id}
      {blocked.since !== null && (
        <>
          {" "}since <Time at={blocked.since} />
        </>
      )}: {formatReason(blocked.reason)}
    </>
  );
}

function PipelineLink({ id }: { readonly id: string }): JSX.Element {
  return <a href={addressOf(["pipelines", id])}>{id}</a>;
}
