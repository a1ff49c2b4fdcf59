/** What the fields that APIs commonly use say about a response: that it is an error, or that there is more. */
import { tryParseJson } from "../../../base/mod.ts";
import { membersOf } from "../../../model/record/mod.ts";

/** A value that is not an object, or an empty one. `name` is the end of `path`, in lower case without `_` and `-`. */
export type Leaf = { readonly path: string; readonly name: string; readonly json: string };

const DEPTH = 6;
const SHOWN_CHARS = 500;
const NOTHING = /^(null|false|0|""|"0"|\[\s*\]|\{\s*\})$/;
/** Some services say in the field for an error that they have none. */
const NO_ERROR = /^("(false|none|null|no|ok|success)"|\{\s*"code"\s*:\s*"?0"?\s*[,}].*)$/is;
const ERROR = /^(error|\w*errors|error(code|messages?|msg|description)|errcode|fault|exception)$/;
const FAILURE = /^(?:"(?:error|fail|failed|failure)"|"?[45]\d\d"?)$/i;
const HAS_MORE =
  /^(hasmore\w*|more|hasnext(page)?|more(results|records|items)\w*|(is)?truncated|incompleteresults|exceededtransferlimit)$/;
/** The names in `HAS_MORE` that can mean nothing else. */
const HAS_NEXT_PAGE = /^(hasmore|hasnext(page)?)$/;
const IS_LAST = /^(islast(page)?|last|lastpage|done|endofstream)$/;
const NEXT =
  /^(next(page)?(url|uri|link|token|cursor|offset|marker|key|start)?|nextrecordsurl|continuation(token)?|\w*continue)$/;
/** On later pages, these can be the cursor of the page itself. */
const CURSOR = /^((end)?cursor|after|scrollid|bookmark|marker|pagetoken|nextid|resumptiontoken)$/;
/** A token in base64 can start with a slash too, but has no query. */
const URL_START = /^"(https?:\\?\/|\\?\/[^?]*\?|\\?\/services\\?\/data)/i;
const TOTAL =
  /^(total(count|results|size|items|entries|elements|records|rows|hits)?|count|numfound|nbhits|numbermatched)$/;
const TOTAL_PAGES = /^(totalpages|pagecount|pages|nbpages|lastpage)$/;
const ENVELOPE =
  /^(kind|etag|object|ok|success|\w*(token|cursor|context|link)|next\w*|page|perpage|pagesize|limit|offset|startat|maxresults|requestid)$/;

export function leavesOf(json: string, path = "", depth = 0): Leaf[] {
  const members = depth < DEPTH && json.startsWith("{") ? membersOf(json) ?? [] : [];
  if (members.length === 0) return path === "" ? [] : [leafOf(path, json)];
  return members.flatMap(({ key, text, valueAt }) =>
    leavesOf(text.slice(valueAt), path === "" ? key : `${path}.${key}`, depth + 1)
  );
}

function leafOf(path: string, json: string): Leaf {
  return { path, name: nameOf(path.slice(path.lastIndexOf(".") + 1)), json };
}

function nameOf(key: string): string {
  return key.toLowerCase().replaceAll(/[-_@]/g, "");
}

export function leavesOfHeaders(headers: Headers): Leaf[] {
  return [...headers].map(([header, value]) => ({
    path: `the header ${header}`,
    name: nameOf(header.replace(/^x-(ms-|wp-|pagination-)?/, "")),
    json: /^(\d+|true|false|null)$/.test(value) ? value : JSON.stringify(value),
  }));
}

/** The fields of a response that report an error, as text. `items` is the path of its records. */
export function findError(json: string, items: string): string | undefined {
  const fields = (membersOf(json) ?? []).filter(({ key }) => key !== items.split(".")[0]);
  const isError = fields.some(({ key, text, valueAt }) => {
    const [name, value] = [nameOf(key), text.slice(valueAt)];
    if (ERROR.test(name)) return !NOTHING.test(value) && !NO_ERROR.test(value);
    if (name === "message") return value === '"NOTOK"';
    if (name === "ok" || name === "success") return value === "false";
    return /^(status|code|statuscode)$/.test(name) && FAILURE.test(value);
  });
  return isError ? excerptOf(`{${fields.map(({ text }) => text)}}`) : undefined;
}

export function excerptOf(text: string): string {
  const start = text.slice(0, SHOWN_CHARS).replaceAll(/\s+/g, " ");
  return text.length > SHOWN_CHARS ? `${start}…` : start;
}

/** Some APIs leave out a list that is empty. Another list, or a message, is a sign of a mistake. */
export function isEmptyPage(leaves: readonly Leaf[]): boolean {
  return leaves.every(({ name, json }) =>
    json.startsWith("[") ? ERROR.test(name) : NOTHING.test(json) || ENVELOPE.test(name)
  );
}

/** What was read up to the end of a page; undefined if that is not known. */
export type Counts = { readonly rows: number; readonly pages: number } | undefined;

/** Without the numbers of objects that are neither around the list at `items` nor about pages. */
export function aboutPages(leaves: readonly Leaf[], items: string): Leaf[] {
  return leaves.map(toNextLink).filter((it) => !/^"?\d/.test(it.json) || isAboutList(it, items));
}

function isAboutList({ path }: Leaf, items: string): boolean {
  const parent = path.slice(0, path.lastIndexOf(".") + 1);
  return items.startsWith(parent) || /meta|pag|info|link|odata/i.test(parent);
}

/** Whether a field says that this is the last page, and no other one contradicts it. */
export function saysLast(leaves: readonly Leaf[], items: string, read: Counts): boolean {
  const isDenial = (it: Leaf): boolean =>
    HAS_NEXT_PAGE.test(it.name) && it.json === "false" && isAboutList(it, items);
  return leaves.some(isDenial) &&
    findSignOfMore(leaves.filter((it) => !isEnd(it)), read) === undefined;
}

/** Turns a list of links, as OGC and FHIR have, into its link to the next page. */
function toNextLink(leaf: Leaf): Leaf {
  const links = /^links?$/.test(leaf.name) ? tryParseJson(leaf.json) : undefined;
  const next = Array.isArray(links) && links.find((it) => (it?.rel ?? it?.relation) === "next");
  return next
    ? { ...leaf, name: "next", json: JSON.stringify(next.href ?? next.url ?? null) }
    : leaf;
}

/** Whether the response states how many items all pages have, and they are all read. */
export function hasReadTotal(leaves: readonly Leaf[], read: Counts): boolean {
  const totals = leaves.filter(({ name }) => TOTAL.test(name) && name !== "count");
  return read !== undefined &&
    totals.some(({ json }) => Number(json.replaceAll('"', "")) <= read.rows);
}

/** The fields of a record, such as the `total` of an order, say nothing about pages. `hasItems`: an option names a list in it. */
export function isRecord(leaves: readonly Leaf[], hasItems: boolean): boolean {
  if (!hasItems && leaves.some(({ path }) => path === "id")) return true;
  return !leaves.some(({ json }) => json.startsWith("["));
}

/** Returns the URL or absolute path in a field that names the next page. */
export function findNextUrl(leaves: readonly Leaf[]): string | undefined {
  if (leaves.some(isEnd)) return undefined;
  const json = leaves.find((it) => namesNextPage(it) && URL_START.test(it.json))?.json;
  return json && JSON.parse(json) as string;
}

function isEnd({ name, json }: Leaf): boolean {
  return (HAS_MORE.test(name) && name !== "incompleteresults" && json === "false") ||
    (IS_LAST.test(name) && json === "true");
}

function namesNextPage({ path, name }: Leaf): boolean {
  return NEXT.test(name) || /(^|\.)next\.(href|url|link|after)$/.test(path);
}

/** Says which field tells that there is more. The value of a cursor is not shown. */
export function findSignOfMore(leaves: readonly Leaf[], read: Counts): string | undefined {
  const isLast = leaves.some(isEnd);
  for (const leaf of leaves) {
    const { path, name, json } = leaf;
    if (json === (HAS_MORE.test(name) ? "true" : IS_LAST.test(name) ? "false" : "")) {
      return `${path} is ${json}`;
    }
    if (isLast) continue;
    const isNext = namesNextPage(leaf) ||
      (read?.pages === 1 && read.rows > 0 && CURSOR.test(name)) ||
      (name === "offset" && /^"\D/.test(json));
    if (isNext && !NOTHING.test(json)) return `${path} names a next page`;
    const count = Number(json.replaceAll('"', ""));
    if (read === undefined || !Number.isInteger(count)) continue;
    if (TOTAL.test(name) && count > read.rows) {
      return `${path} is ${count} after ${read.rows} items`;
    }
    if (TOTAL_PAGES.test(name) && read.rows > 0 && count > read.pages) {
      return `${path} is ${count} after page ${read.pages}`;
    }
  }
  return undefined;
}
