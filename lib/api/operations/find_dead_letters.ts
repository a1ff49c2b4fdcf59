import { Buffer } from "node:buffer";
import type { RecordId } from "../../../proto/gen/conveyor_etl/common/RecordId.ts";
import type { DeadRecord__Output } from "../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import { ConveyorError } from "../../base/mod.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import { formatTime } from "../table/mod.ts";
import {
  areSeveralRecords,
  checksumOf,
  type DeadLetterId,
  formatDeadLetterIds,
  formatRecordId,
  indexByIds,
} from "./dead_letter_ids.ts";

/** Ids that the error about an ambiguous one lists. */
const LISTED_IDS = 20;

export type DeadLetterSelection = {
  readonly pipeline_id: string;
  readonly stage_id: string;
  readonly reason: string;
  readonly ids: readonly DeadLetterId[];
};

export type FoundDeadLetters = {
  readonly letters: readonly DeadRecord__Output[];
  readonly unreachableNodes: ReadonlySet<string>;
  /** Fields of a request that selects these letters, and none that arrives later. */
  readonly exact: { readonly ids: RecordId[]; readonly id_checksums: number[] };
};

/** Finds the dead letters with `ids`. Throws `failed_precondition` if an id names several records. */
export async function findDeadLetters(
  caller: GrpcCaller,
  { ids, ...filter }: DeadLetterSelection,
): Promise<FoundDeadLetters> {
  const wanted = ids.map((id) => ({ id, named: new Array<DeadRecord__Output>() }));
  const findWanted = indexByIds(wanted, ({ id }) => id);
  const unreachableNodes = new Set<string>();
  const request = { ...filter, ids: ids.map(({ id }) => id) };
  for (let after = ""; ids.length > 0;) {
    const page = await caller.call(loadProtos().admin.ListDeadRecords, { ...request, after });
    for (const letter of page.records) {
      for (const { id, named } of findWanted(letter)) {
        if (named.push(letter) % (LISTED_IDS + 1) === 0) checkSingle(id, named);
      }
    }
    for (const nodeId of page.unreachable_nodes) unreachableNodes.add(nodeId);
    if (page.next === "") break;
    after = page.next;
  }
  for (const { id, named } of wanted) checkSingle(id, named);
  // An id that was not found stays in the request, since one without ids selects everything.
  const exact = wanted.flatMap(({ id, named }) => named.length > 0 ? named.map(exactIdOf) : id);
  return {
    letters: [...new Set(wanted.flatMap(({ named }) => named))],
    unreachableNodes,
    exact: { ids: exact.map(({ id }) => id), id_checksums: exact.map((it) => it.checksum ?? 0) },
  };
}

/** Throws `aborted` if one of `ids` is gone, or has failed at another time than the client has seen. */
export function requireFailedAt(
  { letters, unreachableNodes }: FoundDeadLetters,
  ids: readonly DeadLetterId[],
  time: string,
): void {
  const findIds = indexByIds(ids, (id) => id);
  const shown = letters.filter((it) => Date.parse(formatTime(it.failed_at)) === Date.parse(time));
  const unchanged = new Set(shown.flatMap(findIds));
  const changed = ids.find((id) => !unchanged.has(id));
  if (changed === undefined) return;
  const change = letters.flatMap(findIds).includes(changed)
    ? "was replayed meanwhile, and has failed again"
    : unreachableNodes.size > 0
    ? notFoundOn(unreachableNodes)
    : "was replayed or discarded meanwhile";
  const name = formatRecordId(changed.id, changed.checksum);
  throw new ConveyorError("aborted", `dead letter ${name} ${change}`);
}

export function notFoundOn(unreachable: ReadonlySet<string>): string {
  return `was not found; node ${[...unreachable].join(", ")} does not respond`;
}

function checkSingle({ id, checksum }: DeadLetterId, named: readonly DeadRecord__Output[]): void {
  if (!areSeveralRecords(named)) return;
  const names = [...new Set(formatDeadLetterIds(named))];
  const listed = names.slice(0, LISTED_IDS).join(", ") + (names.length > LISTED_IDS ? ", …" : "");
  const message = `${formatRecordId(id, checksum)} names several dead letters; use the full id ` +
    `of each one: ${listed}`;
  throw new ConveyorError("failed_precondition", message);
}

function exactIdOf(letter: DeadRecord__Output): Required<DeadLetterId> {
  return {
    id: letter.record?.id ?? { idempotency_key: Buffer.alloc(0) },
    checksum: checksumOf(letter),
  };
}
