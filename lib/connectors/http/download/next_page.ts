/** Decides whether a download is the whole answer of an API, or one of its pages. */
import { finish } from "../../../base/mod.ts";
import type { ReadableFile } from "../../../formats/input.ts";
import { isJson } from "../../../model/record/mod.ts";
import { PermanentError } from "../../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { findItems } from "../poll/page_content.ts";
import { outlineOf } from "../poll/page_outline.ts";
import {
  aboutPages,
  type Counts,
  findError,
  findNextUrl,
  findSignOfMore,
  hasReadTotal,
  isRecord,
  type Leaf,
  leavesOf,
  leavesOfHeaders,
} from "../poll/page_signs.ts";
import { linkOf } from "../poll/pages.ts";
import type { Answered, DownloadOptions } from "./request_file.ts";

export type Page = Answered & { readonly content: ReadableFile };

/** Returns the link to the page after the last of `pages`, if there is one. Throws PermanentError. */
export async function findNextLink(
  pages: readonly Page[],
  { items, trustResponse }: DownloadOptions,
): Promise<string | undefined> {
  const { response: { headers }, url: { host }, content } = pages.at(-1) as Page;
  if (trustResponse) return linkOf(headers);
  const whole = await readJson(content, "{");
  const json = whole === undefined ? "" : finish(outlineOf(whole));
  const error = findError(json, items ?? "");
  if (error !== undefined) throw refuse(`${host} responded with an error: ${error}`);
  const all = leavesOf(json);
  const own = isRecord(all, items !== undefined) ? [] : aboutPages(all, items ?? "");
  const link = linkOf(headers) ?? (items === undefined ? undefined : findNextUrl(own));
  // Some APIs name a next page after their last item too.
  const isEmpty = link !== undefined && items !== undefined && findItems(json, items)?.length === 0;
  if (isEmpty && hasReadTotal(own, await countItems(pages, items))) return undefined;
  if (link !== undefined) return link;
  const sign = await findSign([...own, ...leavesOfHeaders(headers)], pages, items);
  if (sign === undefined) return undefined;
  const problem = `${host} has more items than it has sent: ${sign}`;
  if (findNextUrl(own) === undefined) {
    throw refuse(`${problem}; the source poll reads pages by a cursor or number`);
  }
  const list = own.find((it) => it.json.startsWith("["))?.path;
  throw new PermanentError({
    text: `${problem}; to read all pages, set items to the list of records, such as ${list}`,
    options: [["items", list]],
  });
}

/** Items are counted only if the response states a total. */
async function findSign(
  leaves: readonly Leaf[],
  pages: readonly Page[],
  items: string | undefined,
): Promise<string | undefined> {
  if (findSignOfMore(leaves, { rows: 1, pages: 1 }) === undefined) return undefined;
  return findSignOfMore(leaves, await countItems(pages, items));
}

async function countItems(pages: readonly Page[], items: string | undefined): Promise<Counts> {
  let rows = 0;
  for (const { content } of pages) {
    const json = await readJson(content, "[{") ?? "";
    const path = items ?? leavesOf(json).find((it) => it.json.startsWith("["))?.path ?? "";
    rows += findItems(json, path)?.length ?? NaN;
  }
  return Number.isNaN(rows) ? undefined : { rows, pages: pages.length };
}

/** Returns undefined unless the content is one JSON value that starts with one of `starts`, and is as small as a page. */
async function readJson(content: ReadableFile, starts: string): Promise<string | undefined> {
  const size = await content.readSize();
  const first = (await content.read(0, 1_024)).toString().trimStart()[0] ?? " ";
  if (size > HTTP_STEP_LIMITS.downloadPageBytes || !starts.includes(first)) return undefined;
  const text = (await content.read(0, size)).toString().trim();
  return isJson(text) ? text : undefined;
}

function refuse(problem: string): PermanentError {
  return new PermanentError({
    text: `${problem}; if the response is all that you need, set trustResponse to true`,
    options: [["trustResponse", "true"]],
  });
}
