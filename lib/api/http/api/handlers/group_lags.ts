import { loadProtos } from "../../../grpc/rpc/protos.ts";
import type { ApiCaller } from "../handler.ts";

type Offsets = Readonly<Record<number, string>>;

/** Computes the lag of groups behind the sources that they read. */
export class GroupLags {
  /** Committed offsets by source; groups often read the same ones. */
  readonly #sources = new Map<string, Promise<Offsets>>();

  constructor(private readonly grpc: ApiCaller) {}

  /** Records between the offsets of sources and group; null if the group has committed nothing. */
  async of(group_id: string): Promise<number | null> {
    const { GetGroupOffsets } = loadProtos().checkpoint;
    const { source_offsets } = await this.grpc.call(GetGroupOffsets, { group_id });
    const sources = Object.entries(source_offsets);
    if (sources.length === 0) return null;
    const lags = await Promise.all(sources.map(async ([sourceId, { offsets }]) => {
      return lagOf(await this.#offsetsOf(sourceId), offsets);
    }));
    return lags.reduce((sum, lag) => sum + lag, 0);
  }

  #offsetsOf(source_id: string): Promise<Offsets> {
    const known = this.#sources.get(source_id);
    if (known !== undefined) return known;
    const { GetSourceOffset } = loadProtos().checkpoint;
    const offsets = this.grpc.call(GetSourceOffset, { source_id }).then(({ offsets }) => offsets);
    this.#sources.set(source_id, offsets);
    return offsets;
  }
}

function lagOf(source: Offsets, group: Offsets): number {
  return Object.entries(group).reduce((sum, [partition, offset]) => {
    const behind = BigInt(source[Number(partition)] ?? offset) - BigInt(offset);
    return sum + Math.max(0, Number(behind));
  }, 0);
}
