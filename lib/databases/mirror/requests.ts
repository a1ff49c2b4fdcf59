import * as z from "zod";
import { tryParseJson } from "../../base/mod.ts";
import type { MirrorSource, ReadRequest } from "../../steps/capabilities/mirror_ports.ts";

const REQUEST = z.object({
  schema: z.string(),
  name: z.string(),
  keys: z.array(z.string()).optional(),
});
const REQUEST_KEYS = 1_000;

/** Undefined for what no node has written. */
export function parseRequest(text: string): ReadRequest | undefined {
  return REQUEST.safeParse(tryParseJson(text)).data;
}

/** Merges the requests for one table, and splits large ones. */
export async function sendRequests(
  mirrorSource: MirrorSource,
  requests: readonly ReadRequest[],
): Promise<void> {
  for (const some of Map.groupBy(requests, (it) => `${it.schema}\0${it.name}`).values()) {
    const { schema, name } = some[0] as ReadRequest;
    const isWhole = some.some(({ keys }) => keys === undefined);
    if (isWhole) await mirrorSource.request({ schema, name });
    const keys = isWhole ? [] : [...new Set(some.flatMap(({ keys = [] }) => keys))];
    for (let from = 0; from < keys.length; from += REQUEST_KEYS) {
      await mirrorSource.request({ schema, name, keys: keys.slice(from, from + REQUEST_KEYS) });
    }
  }
}
