import { InvalidJsonError, isJson, itemsOf, membersOf } from "../../../model/record/mod.ts";
import { excerptOf, findError, leavesOf } from "../poll/page_signs.ts";

const MULTI_STATUS = 207;
/** Part of every name that `findError` and `findBulkRefusal` know. */
const MAY_BE_ERROR = /err|fault|exception|ok"|success|status|code|fail|reject/i;
/** Plain text that reports a failure, as Teams sends it. */
const FAILURE_TEXT = /^(error\b|[^{[<]{0,80}\bfailed with error\b)/i;
const SUCCESS_TEXT = /^"(|ok|success\w*|succeed\w*|accepted|created|done|received|成功)[.!]?"$/i;
/** Counts of refused records, as in `FailedPutCount` of Firehose and `rejectedSpans` of OTLP. */
const REFUSED_COUNT = /^(num)?(failed|rejected)/;
const POSITIVE = /^"?[1-9]\d*"?$/;

const WEB_PAGE = /^\s*<(!doctype\s+html|html)[\s>]/i;

/** A page for a login or for maintenance has the status 200 too. */
export function isWebPage(text: string): boolean {
  return WEB_PAGE.test(text);
}

/** The part of a 2xx that looks like a refusal; undefined if it has none. `text` can be cut off. `readSent` returns the payloads. */
export function findRefusal(
  status: number,
  text: string,
  readSent: () => readonly string[],
): string | undefined {
  if (status === MULTI_STATUS) return excerptOf(text);
  if (!MAY_BE_ERROR.test(text)) return undefined;
  if (FAILURE_TEXT.test(text)) return excerptOf(text);
  // The fields before the first list, as in `{"errors":true,"items":[…`.
  const start = `${text.slice(0, text.indexOf("[") + 1)}"…"]}`;
  for (const json of [text, start]) {
    try {
      const objects = itemsOf(json)?.map((item) => item.text) ?? [json];
      const doubtful = objects.filter((it) => findSign(it) !== undefined);
      const sent = new Set(doubtful.length === 0 ? [] : readSent().flatMap(fieldsOf));
      return doubtful.map((it) => findSign(withoutFields(it, sent))).find(Boolean);
    } catch (error) {
      if (!(error instanceof InvalidJsonError)) throw error;
    }
  }
  return undefined;
}

function findSign(json: string): string | undefined {
  return findError(json, "") ?? findBulkRefusal(json);
}

/** Many services answer with the record that they have stored, which can have a field such as `error`. */
function withoutFields(json: string, sent: ReadonlySet<string>): string {
  const own = (membersOf(json) ?? []).filter(({ text }) => !sent.has(compact(text)));
  return `{${own.map(({ text }) => text)}}`;
}

function fieldsOf(payload: string): string[] {
  return isJson(payload) ? (membersOf(payload) ?? []).map(({ text }) => compact(text)) : [];
}

function compact(field: string): string {
  return JSON.stringify(JSON.parse(`{${field}}`));
}

function findBulkRefusal(json: string): string | undefined {
  const leaves = leavesOf(json);
  const isRefusal = leaves.some(({ path, name, json }) => {
    if (!POSITIVE.test(json)) return false;
    // Splunk and Lark have code 0 for a success. Other services repeat the status there.
    if (path === "code") {
      return !/^"?2\d\d\b/.test(json) &&
        leaves.some((it) => /^(text|msg)$/.test(it.path) && !SUCCESS_TEXT.test(it.json));
    }
    const isAboutRequest = !path.includes(".") || /^partial_?success\./i.test(path);
    return isAboutRequest && REFUSED_COUNT.test(name);
  });
  return isRefusal ? excerptOf(json) : undefined;
}
