/** Finds the page after a response, or why there is none. */
import { JsonObject } from "../../../model/record/mod.ts";
import { PAYLOAD } from "../../../steps/options/field_paths.ts";
import { type Content, describeFields } from "./page_content.ts";
import { PageError, type PageResponse, resolveLink, TRUST } from "./page_fetch.ts";
import { textOf } from "../form_body.ts";
import type { PageCursor } from "./page_request.ts";
import {
  aboutPages,
  type Counts,
  findNextUrl,
  findSignOfMore,
  hasReadTotal,
  type Leaf,
  leavesOfHeaders,
  saysLast,
} from "./page_signs.ts";
import type { PollOptions } from "./poll_options.ts";

export type NextPage =
  /** `isPromised`: a field says that there is more. */
  | { readonly kind: "next"; readonly place: PageCursor; readonly isPromised: boolean }
  /** `later`: a cursor for the items that are not there yet. */
  | { readonly kind: "end"; readonly later?: PageCursor }
  /** There is more, but no way to it. */
  | { readonly kind: "lost"; readonly problem: string };

const LINK = /<([^<>]*)>((?:\s*;\s*[\w*-]+\s*(?:=\s*(?:"[^"]*"|[^\s;,"]*))?)*)/g;
/** In OData 4.0 and 4.01. */
const DELTA_LINKS = ["@odata.deltaLink", "@deltaLink"];
const PARAMETER = /;\s*([\w*-]+)\s*=\s*(?:"([^"]*)"|([^\s;,]*))/g;

/** `read` includes the page at `place`. Throws PageError. */
export function findNextPage(
  place: PageCursor,
  response: PageResponse,
  content: Content,
  read: Counts,
  options: PollOptions,
): NextPage {
  const { host } = response.url;
  const body = JsonObject.parse(content.json ?? "");
  const flag = options.more && textOf(valueAt(body, options.more) ?? "");
  const [isPromised, isLast] = [flag === "true" || flag === "1", flag === "false" || flag === "0"];
  const total = options.total && Number(textOf(valueAt(body, options.total) ?? "null"));
  if (Number.isNaN(total) && content.rows.length > 0 && place.kind === "first") {
    const fields = describeFields(content.json ?? "no JSON");
    throw new PageError(
      `the response of ${host} has no number at ${options.total}; ${fields}`,
      "none",
    );
  }
  const rest = typeof total === "number" && read ? total - read.rows : NaN;
  const isCounted = (options.page ?? options.offset) !== undefined;
  const ownLeaves = aboutPages(content.leaves, options.items);
  const next = isCounted
    ? countOn(place, content, isPromised, options)
    : options.cursor
    ? findCursor(response, content, body, isPromised, options.cursor)
    : findLink(place, response, body, ownLeaves, options);
  const delta = isCounted || options.cursor ? undefined : findDeltaLink(response, body);
  if (next === undefined && delta !== undefined) return { kind: "end", later: delta };
  const leaves = [...ownLeaves, ...leavesOfHeaders(response.headers)];
  const saysMore = isPromised ||
    findSignOfMore(leaves.filter(({ json }) => json === "true" || json === "false"), undefined) !==
      undefined;
  // Some APIs name a next page after their last item too.
  const isComplete = content.rows.length === 0
    ? rest <= 0 || hasReadTotal(leaves, read)
    : isCounted && rest <= 0;
  // Some APIs answer a number past the last page with the first one.
  const isLastNumber = isCounted && options.more === undefined && !(rest > 0) &&
    saysLast(leaves, options.items, read);
  if (isLast || isLastNumber || (isComplete && !saysMore)) {
    // Without more items, only a cursor is sure to lead to those that come later.
    return { kind: "end", ...options.cursor && next && { later: next } };
  }
  if (next !== undefined) return { kind: "next", place: next, isPromised: saysMore };
  if (isPromised) {
    const { cursor, next } = options;
    const lacking = cursor?.field ?? cursor?.header ?? next;
    const reason = lacking === undefined ? "names no next page" : `has no ${lacking}`;
    const fields = cursor?.header
      ? `it has the headers ${[...response.headers.keys()].join(", ")}`
      : describeFields(content.json ?? "");
    const problem = `${options.more} is true, but the response of ${host} ${reason}; ${fields}`;
    return { kind: "lost", problem };
  }
  // A request past the last page is answered like any other, with a next page.
  const isPastEnd = content.rows.length === 0 && (isCounted || options.cursor?.itemField);
  const telling = leaves.filter(({ name }) => !isPastEnd || !name.startsWith("next"));
  const sign = rest > 0
    ? `${options.total} is ${total} after ${read?.rows} items`
    : !isPastEnd && linkOf(response.headers) !== undefined
    ? "the header link names a next page"
    : findSignOfMore(telling, options.total === undefined ? read : undefined);
  if (sign === undefined || options.trustResponse) return { kind: "end" };
  throw new PageError(
    `${host} has more items than were read: ${sign}; ${remedyFor(content, options)}; ${TRUST}`,
    "none",
  );
}

function remedyFor({ json }: Content, options: PollOptions): string {
  const paging = (["next", "cursor", "page", "offset"] as const).find((name) => options[name]);
  if (paging !== undefined) return `check ${paging}`;
  const isWhole = options.items === PAYLOAD && json?.startsWith("{");
  return `set ${isWhole ? "items, and " : ""}next, cursor, page or offset`;
}

function countOn(
  place: PageCursor,
  { rows }: Content,
  isPromised: boolean,
  { page, offset }: PollOptions,
): PageCursor | undefined {
  if (rows.length === 0 && !(page && isPromised)) return undefined;
  const number = place.kind === "value" ? Number(place.text) : (page ?? offset)?.start ?? 0;
  return { kind: "value", text: String(number + (page ? 1 : rows.length)) };
}

function findCursor(
  { headers, url }: PageResponse,
  { rows, items }: Content,
  body: JsonObject | undefined,
  isPromised: boolean,
  { field = "", itemField, header, in: part }: NonNullable<PollOptions["cursor"]>,
): PageCursor | undefined {
  const at = (object: JsonObject | undefined, path: string) =>
    cursorAt(object, path, part === "body");
  let json: string | undefined;
  if (header !== undefined) {
    const value = headers.get(header) ?? "";
    json = value === "" || value === "null" ? undefined : JSON.stringify(value);
  } else if (itemField === undefined) json = at(body, field);
  else if (rows.length > 0) {
    const [row, item] = [rows.at(-1) ?? "", items.at(-1)?.text ?? ""];
    json = at(JsonObject.parse(row), itemField) ?? at(JsonObject.parse(item), itemField);
    if (json === undefined) {
      throw new PageError(
        `the last item from ${url.host} has no ${itemField}; ${
          describeFields(row)
        }: check cursor.itemField`,
        "none",
      );
    }
  }
  const isZero = itemField === undefined && !isPromised && textOf(json ?? "") === "0";
  return json === undefined || isZero ? undefined : { kind: "value", text: json };
}

function findDeltaLink(
  { url }: PageResponse,
  body: JsonObject | undefined,
): PageCursor | undefined {
  const json = body?.values[body.names.findIndex((name) => DELTA_LINKS.includes(name))];
  if (!json?.startsWith('"') || json === '""') return undefined;
  return { kind: "delta", text: resolveLink(textOf(json), url).href };
}

function findLink(
  place: PageCursor,
  { headers, url }: PageResponse,
  body: JsonObject | undefined,
  leaves: readonly Leaf[],
  { next, items, trustResponse }: PollOptions,
): PageCursor | undefined {
  const json = next && cursorAt(body, next, false);
  // Without `items`, the response is one record, whose link can lead to a related one.
  const inBody = trustResponse || items === PAYLOAD ? undefined : findNextUrl(leaves);
  const target = next === undefined ? linkOf(headers) ?? inBody : json && textOf(json);
  if (target === undefined) return undefined;
  return { kind: place.kind === "delta" ? "delta" : "link", text: resolveLink(target, url).href };
}

/** Returns the link to the next page (RFC 8288). */
export function linkOf(headers: Headers): string | undefined {
  for (const [, target, parameters = ""] of (headers.get("link") ?? "").matchAll(LINK)) {
    const rel = parameters.matchAll(PARAMETER).find(([, name]) => name?.toLowerCase() === "rel");
    const [, , quoted, plain = ""] = rel ?? [];
    if ((quoted ?? plain).toLowerCase().split(/\s+/).includes("next")) return target;
  }
  return undefined;
}

/** Within a list, that of its last item. */
export function valueAt(object: JsonObject | undefined, path: string): string | undefined {
  let found: string | undefined;
  object?.edit(path, (value) => found = value);
  return found;
}

/** Undefined for what says that there is no next page. Only a body can take a list or an object. */
function cursorAt(
  object: JsonObject | undefined,
  path: string,
  isForBody: boolean,
): string | undefined {
  const json = valueAt(object, path);
  if (json === undefined || ["null", "false", '""'].includes(json)) return undefined;
  if (isForBody || !/^[[{]/.test(json)) return json;
  throw new PageError(`${path} is not a string or number; name a field within it`, "none");
}
