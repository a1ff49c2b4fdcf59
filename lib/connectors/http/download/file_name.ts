/** What the URL and the response of a download say about its file. Pure. */
import type { Buffer } from "node:buffer";
import { percentDecoded } from "../../../base/mod.ts";
import { extensionOf, formatOfContentType } from "../../../formats/formats.ts";
import { isReadByName } from "../../../formats/known_names.ts";

const DISPOSITION = /filename\*?=\s*"?([^";]+)/i;
const HTML_START = /^\ufeff?\s*(<\?xml[^>]*>\s*)?<(!doctype\s+html|html|head|body)[\s>]/i;

/** The last part of the path. The query is left out, since it can have a secret. */
export function lastSegmentOf({ pathname }: URL): string {
  return percentDecoded(pathname.split("/").findLast(Boolean) ?? "data").replaceAll(/[/\\]/g, "_");
}

/** The URL alone names the table, so that each run writes the same one. The response can add the extension. */
export function fileNameOf(requested: URL, final: URL, headers: Headers): string {
  const own = lastSegmentOf(requested);
  if (isReadByName(own) || extensionOf(own) === "zip") return own;
  const offered = DISPOSITION.exec(headers.get("content-disposition") ?? "")?.[1] ?? "";
  const named = [offered, lastSegmentOf(final)].find(isReadByName);
  const format = formatOfContentType(headers.get("content-type") ?? "");
  const extension = named === undefined ? format : extensionOf(named);
  return extension === undefined ? own : `${own.replace(/(?<=.)\.[a-z]\w*$/i, "")}.${extension}`;
}

/** Some servers state `text/html` for any file, so the type alone does not decide. */
export function isWebPage(head: Buffer, headers: Headers): boolean {
  const text = head.toString();
  const isStated = /html/i.test(headers.get("content-type") ?? "");
  return HTML_START.test(text) || (isStated && text.trimStart().startsWith("<"));
}
