import { crc32 } from "node:zlib";

/** What a source uses in PostgreSQL. It manages those objects that have no name in its options. */
export type Names = {
  /** With what the source reads all rows again. */
  readonly restart: string;
  readonly slot: string;
  readonly publication: string;
  readonly ownsSlot: boolean;
  readonly ownsPublication: boolean;
};

type Given = { readonly slot?: string | undefined; readonly publication?: string | undefined };

/** A job must not take the slot of the same pipeline on a node. */
export function namesOf({ slot, publication }: Given, sourceId: string, isJob = false): Names {
  // The checksum tells `a-b/c` from `a/b-c`.
  const id = isJob ? `once/${sourceId}` : sourceId;
  const readable = id.toLowerCase().replaceAll(/[^a-z0-9]/g, "_").slice(0, 45);
  const own = `conveyor_${readable}_${crc32(id).toString(16).padStart(8, "0")}`;
  return {
    restart: isJob ? '"once --from-start"' : `"offsets delete ${sourceId}"`,
    slot: slot ?? own,
    publication: publication ?? own,
    ownsSlot: slot === undefined,
    ownsPublication: publication === undefined,
  };
}

/** The remedy when changes are gone. */
export function startAgain({ restart }: Names): string {
  return `empty the tables of the sink, and read all rows again with ${restart}`;
}

export function dropSlotStatement({ slot }: Names): string {
  return `select pg_drop_replication_slot('${slot}')`;
}
