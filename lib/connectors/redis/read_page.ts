import { Buffer } from "node:buffer";
import { RESP_TYPES } from "@redis/client";
import { PermanentError } from "../../steps/step.ts";
import type { Client } from "./client.ts";
import { type Entry, toTextIfValid } from "./entries.ts";
import type { StreamState } from "./history.ts";
import { NO_ID } from "./position.ts";

/** A stream's state and some of its entries, at the same moment. */
export type Page = { readonly state: StreamState; readonly entries: readonly Entry[] };

export type Range = { readonly stream: string; readonly from: string; readonly count: number };

type Reply<Text> = readonly [info: unknown[] | Error, entries: [Text, Text[]][] | Error];

const AS_BYTES = { typeMapping: { [RESP_TYPES.BLOB_STRING]: Buffer } };

const MISSING: StreamState = {
  exists: false,
  length: 0,
  addedCount: 0,
  firstId: undefined,
  lastId: NO_ID,
  deletedId: NO_ID,
};

/** Strings cost less than bytes, but replace what is not UTF-8. Such a page is read a second time. */
export async function readPage(client: Client, range: Range): Promise<Page> {
  const page = await request<string>(client, range);
  if (!page.entries.some(([, fields]) => fields.some((it) => it.includes("\ufffd")))) return page;
  const { state, entries } = await request<Buffer>(client, range, AS_BYTES);
  return { state, entries: entries.map(([id, fields]) => [`${id}`, fields.map(toTextIfValid)]) };
}

async function request<Text>(
  client: Client,
  { stream, from, count }: Range,
  options?: typeof AS_BYTES,
): Promise<{ readonly state: StreamState; readonly entries: [Text, Text[]][] }> {
  const [, , , [info, entries]] = await Promise.all([
    client.sendCommand(["MULTI"]),
    client.sendCommand(["XINFO", "STREAM", stream]),
    client.sendCommand(["XRANGE", stream, from, "+", "COUNT", `${count}`]),
    client.sendCommand<Reply<Text>>(["EXEC"], options),
  ]);
  if (entries instanceof Error) throw entries;
  if (!(info instanceof Error)) return { state: toState(info), entries };
  if (/no such key/.test(info.message)) return { state: MISSING, entries };
  throw info;
}

function toState(info: readonly unknown[]): StreamState {
  const get = (name: string): string => {
    const at = info.findIndex((it, i) => i % 2 === 0 && `${it}` === name);
    if (at >= 0) return `${info[at + 1]}`;
    throw new PermanentError("this server cannot tell which entries were trimmed; use Redis 7");
  };
  const length = Number(get("length"));
  return {
    exists: true,
    length,
    addedCount: Number(get("entries-added")),
    firstId: length === 0 ? undefined : get("recorded-first-entry-id"),
    lastId: get("last-generated-id"),
    deletedId: get("max-deleted-entry-id"),
  };
}
