import { mapConcurrently } from "../../../base/concurrency.ts";
import { CLI_LIMITS } from "../../../base/mod.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { isUnderName } from "../../../api/table/mod.ts";
import type { ClusterClient } from "../client.ts";
import { formatTime } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import { readAllPages } from "../read_all_pages.ts";
import { readGroupOffsets, withGroupOffsets } from "./group_offsets.ts";
import type { ResourceList } from "./resource.ts";

type PartitionOffset = {
  readonly source_id: string;
  readonly partition: number;
  /** Sequence number of the last processed record. A string, since it can exceed 2^53. */
  readonly offset: string;
  readonly committed_at: string;
  /** The node that accepts the records of the partition; "0" if there is none. */
  readonly node_id: string;
  /** Previous owners that may still hold records. */
  readonly held_by: readonly string[];
};

export async function getOffsets(
  client: ClusterClient,
  names: readonly string[],
): Promise<ResourceList> {
  const selections = names.length === 0 ? [""] : names;
  const found = await Promise.all(selections.map((name) => findSources(client, name)));
  const sources = [...new Set(found.flat())];
  const offsets = (await mapConcurrently(
    CLI_LIMITS.concurrentCalls,
    sources,
    (source) => offsetsOf(client, source),
  )).flat();
  const group_offsets = (await readGroupOffsets(client, "")).filter(({ group_id, source_id }) =>
    selections.some((name) => name === group_id || isUnderName(source_id, name))
  );
  const ofSources = () =>
    formatTable(
      ["SOURCE", "PARTITION", "OFFSET", "COMMITTED AT", "NODE", "HELD BY"],
      offsets.map(({ source_id, partition, offset, committed_at, node_id, held_by }) => [
        source_id,
        String(partition),
        offset,
        committed_at,
        node_id === "0" ? "" : node_id,
        held_by.join(", "),
      ]),
      group_offsets.length === 0 ? "no offsets" : "",
    );
  const text = () => withGroupOffsets(ofSources(), group_offsets);
  return { data: { offsets, group_offsets }, text };
}

/** The source `name`, and the sources of the pipeline `name`. */
async function findSources(client: ClusterClient, name: string): Promise<string[]> {
  const { ListSources } = loadProtos().checkpoint;
  return await readAllPages(
    (after) => client.call(ListSources, { name, after }),
    (page) => page.source_ids,
  );
}

async function offsetsOf(client: ClusterClient, source: string): Promise<PartitionOffset[]> {
  const { GetSourceOffset } = loadProtos().checkpoint;
  const { offsets, timestamps, owners } = await client.call(GetSourceOffset, { source_id: source });
  return Object.entries(offsets)
    .map(([partition, offset]): PartitionOffset => ({
      source_id: source,
      partition: Number(partition),
      offset,
      committed_at: formatTime(timestamps[Number(partition)]),
      node_id: owners[Number(partition)]?.node_id ?? "0",
      held_by: owners[Number(partition)]?.earlier ?? [],
    }))
    .sort((a, b) => a.partition - b.partition);
}
