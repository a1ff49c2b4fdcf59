// Inputs that a writer extends while a source reads them. Each gets the records `{ id }`, from 1 on.

import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { MockS3 } from "../../support/s3/mock.ts";

export type LiveInput = {
  /** As in a manifest. */
  readonly source: object;
  /** The shortest pause between two records, if not the default. */
  readonly pauseMs?: number;
  /** Resolves when the input has the record. `isRead`: its sink has a record. */
  add(id: number, isRead: boolean): Promise<void> | void;
};

export type LiveInputs = Readonly<Record<string, LiveInput>>;

/** Records after which a log is rotated, and a pattern gets another file. */
const RECORDS_PER_FILE = 100;
const PAGE_ITEMS = 10;
const POLL_INTERVAL_MS = 100;

export function lineOf(id: number): string {
  return `{"id":${id}}\n`;
}

/** The inputs that need no server. */
export async function startLocalInputs(
  stack: AsyncDisposableStack,
  folder: string,
): Promise<LiveInputs> {
  const s3 = stack.use(new MockS3());
  return {
    ...await createFiles(folder),
    ...startApis(stack),
    s3: {
      source: { s3: { ...s3.options, follow: true, interval: "1s" } },
      pauseMs: 100,
      // Keys do not sort in the order of their creation.
      add: (id) => s3.put(`${id % 7}/${id}.jsonl`, lineOf(id)),
    },
  };
}

async function createFiles(folder: string): Promise<LiveInputs> {
  const at = (name: string): string => join(folder, name);
  const append = (name: string, text: string | Uint8Array): Promise<void> =>
    Deno.writeFile(at(name), Buffer.from(text), { append: true });
  await append("growing.csv", "id\n");
  await append("utf16.jsonl", Buffer.from("\ufeff", "utf16le"));
  return {
    "followed-file": {
      source: { file: { path: at("followed.jsonl"), follow: true } },
      pauseMs: 1,
      async add(id) {
        // A reader can meet a line without its end.
        await append("followed.jsonl", lineOf(id).slice(0, 4));
        await append("followed.jsonl", lineOf(id).slice(4));
      },
    },
    "growing-file": {
      source: { file: at("growing.csv") },
      add: (id) => append("growing.csv", `${id}\n`),
    },
    "utf16-file": {
      source: { file: { path: at("utf16.jsonl"), follow: true } },
      add: (id) => append("utf16.jsonl", Buffer.from(lineOf(id), "utf16le")),
    },
    "rotated-file": {
      source: { file: { path: at("rotated.jsonl"), follow: true } },
      async add(id, isRead) {
        // A source starts with the file that is at its path.
        if (isRead && id % RECORDS_PER_FILE === 0) {
          await Deno.rename(at("rotated.jsonl"), at(`rotated.jsonl-${id}`));
        }
        await append("rotated.jsonl", lineOf(id));
      },
    },
    "file-pattern": {
      source: { file: { path: at("part-*.jsonl"), follow: true } },
      add: (id) => append(`part-${Math.floor(id / RECORDS_PER_FILE)}.jsonl`, lineOf(id)),
    },
  };
}

/** Returns the response for a query. `ids` are in the order of their creation. */
type Api = (query: URLSearchParams, ids: readonly number[], url: string) => object;

function startApis(stack: AsyncDisposableStack): LiveInputs {
  const start = (search: string, options: object, api: Api): LiveInput => {
    const ids: number[] = [];
    const server = stack.use(
      Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
        const { searchParams, origin } = new URL(request.url);
        return Response.json(api(searchParams, ids, `${origin}/`));
      }),
    );
    const url = `http://127.0.0.1:${server.addr.port}/${search}`;
    return {
      source: { poll: { url, items: "value", interval: `${POLL_INTERVAL_MS}ms`, ...options } },
      add: (id) => void ids.push(id),
    };
  };
  const cursor = { itemField: "id", parameter: "after" };
  return {
    "poll-pages": start(
      "",
      { page: { parameter: "page", start: 0 }, order: "oldest_first" },
      (query, ids) => pageOf(ids.slice(Number(query.get("page")) * PAGE_ITEMS)),
    ),
    "poll-newest-first": start(
      "",
      { cursor, order: "newest_first" },
      (query, ids) => pageOf(ids.filter((id) => id < Number(query.get("after") ?? 1e9)).reverse()),
    ),
    "poll-since": start(
      "?from=${since}",
      { cursor, since: { field: "id", start: 0 } },
      (query, ids) =>
        pageOf(
          ids.filter((id) => id >= Number(query.get("from")) && id > Number(query.get("after"))),
        ),
    ),
  };
}

function pageOf(ids: readonly number[]): { readonly value: readonly { readonly id: number }[] } {
  return { value: ids.slice(0, PAGE_ITEMS).map((id) => ({ id })) };
}
