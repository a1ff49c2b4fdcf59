// Decodes a saved position as its source does.

import assert from "node:assert/strict";
import { decodeFilePosition } from "../../lib/connectors/file/file_position.ts";
import { decodeLog, findEarliestOffset } from "../../lib/connectors/file/follow/log_position.ts";
import { POLL_OPTIONS } from "../../lib/connectors/http/poll/poll_options.ts";
import { PollStates } from "../../lib/connectors/http/poll/poll_state.ts";
import * as kafka from "../../lib/connectors/kafka/position.ts";
import * as binlog from "../../lib/connectors/mysql/binlog/position.ts";
import * as nats from "../../lib/connectors/nats/position.ts";
import * as changes from "../../lib/connectors/postgres/replication/position.ts";
import * as redis from "../../lib/connectors/redis/position.ts";
import * as s3 from "../../lib/connectors/s3/position.ts";
import { openPosition } from "../../lib/engine/catalog/position_envelope.ts";
import * as cursor from "../../lib/databases/tables/cursor.ts";
import { decodePosition } from "../../lib/steps/servers/stream_progress.ts";
import { toCurrent } from "../../lib/model/aliases/mod.ts";

/** In the folder of a release. Those before 0.5.0 have none. The position of `sqlite` is in the directory of a job. */
export const POSITIONS_FILE = "positions.jsonl";

/** `options`: those of `poll`, whose position refers to them. */
type Stored = { readonly sequence: string; readonly base64: string; readonly options: unknown };

export type SavedPosition = Stored & { readonly name: string; readonly meaning: unknown };

const DECODERS: Readonly<Record<string, (state: Uint8Array, stored: Stored) => unknown>> = {
  generate: (state) => [...state],
  file: (position, { sequence }) => decodeFile(position, BigInt(sequence)),
  poll: (state, { options }) =>
    new PollStates(POLL_OPTIONS.parse(toCurrent("source poll", options)), {} as never).decode(
      state,
    ),
  kafka: (state) => kafka.decodePosition(state),
  postgres: (state) => cursor.decodePosition(state, ["n"], []),
  mysql: (state) => cursor.decodePosition(state, ["n"], []),
  postgres_changes: (state) => changes.decodePosition(state),
  mysql_changes: (state) => binlog.POSITION_FORMAT.decode(state),
  s3: (state) => s3.decodePosition(state),
  nats: (state) => decodePosition(nats.POSITION, state),
  redis: (state) => decodePosition(redis.POSITION, state),
};

/** From version 3 on, the position of a followed log also lists its files. */
function decodeFile(position: Uint8Array, sequence: bigint): object | undefined {
  const newest = decodeFilePosition({ sequence, position });
  const log = decodeLog({ position }, undefined, 0);
  if (log?.identity === undefined) return newest;
  return { ...newest, log, earliestOffset: findEarliestOffset({ sequence, position }) };
}

/** Returns plain JSON. */
export function decodeSaved(stored: Stored): unknown {
  const { source = "", state } = openPosition(Uint8Array.fromBase64(stored.base64));
  const decoded = DECODERS[source]?.(state, stored);
  assert.ok(decoded, `the position of ${source} cannot be read`);
  return JSON.parse(JSON.stringify(decoded, (key, value) => {
    if (typeof value === "bigint" || key === "gtids") return value?.toString();
    return value instanceof Set || value instanceof Map ? [...value] : value;
  }));
}
