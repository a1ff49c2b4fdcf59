import { crc32 } from "node:zlib";
import type { DeadRecord__Output } from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { ClusterClient } from "../client.ts";
import { CommandError } from "../errors.ts";
import { formatRecordId } from "../../../api/operations/mod.ts";
import { deadLetterData } from "./dead_letter_data.ts";
import { readDeadLetters } from "./read_dead_letters.ts";
import type { Selection } from "./selection.ts";

/** The lines of `dead export`. They have a checksum if `dead replay --from` needs it. */
export async function* exportLines(
  client: ClusterClient,
  selection: Selection,
): AsyncGenerator<string> {
  const unique = await findUniqueIds(client, selection);
  for await (const letter of readDeadLetters(client, selection, { needsPayloads: true })) {
    const payload = letter.record?.payload ?? "";
    const needsChecksum = !unique.has(idOf(letter)) || payload.length === 0;
    const checksum = needsChecksum ? crc32(payload) : undefined;
    yield JSON.stringify({ ...deadLetterData(letter, "json"), checksum });
  }
}

/** Dead letters that arrive later count as not unique. */
async function findUniqueIds(client: ClusterClient, selection: Selection): Promise<Set<string>> {
  const [seen, shared] = [new Set<string>(), new Set<string>()];
  try {
    // A dead letter that is not selected can have the same id as one that is.
    const all = { ...selection, reason: "", search: undefined };
    for await (const letter of readDeadLetters(client, all)) {
      const id = idOf(letter);
      (seen.has(id) ? shared : seen).add(id);
    }
  } catch (error) {
    // The export reports it, after the dead letters that it can read.
    if (!(error instanceof CommandError)) throw error;
  }
  return seen.difference(shared);
}

function idOf({ stage_id, record }: DeadRecord__Output): string {
  return JSON.stringify([stage_id, formatRecordId(record?.id)]);
}
