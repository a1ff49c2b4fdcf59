import { InvalidJsonError, itemsOf } from "../../../model/record/mod.ts";
import { excerptOf, findError } from "../poll/page_signs.ts";

const MULTI_STATUS = 207;
/** Part of every name that `findError` knows. */
const MAY_BE_ERROR = /err|fault|exception|ok"|success|status|code/i;

/** The part of a 2xx that looks like a refusal; undefined if it has none. `text` can be cut off. */
export function findRefusal(status: number, text: string): string | undefined {
  if (status === MULTI_STATUS) return excerptOf(text);
  if (!MAY_BE_ERROR.test(text)) return undefined;
  // The fields before the first list, as in `{"errors":true,"items":[…`.
  const start = `${text.slice(0, text.indexOf("[") + 1)}"…"]}`;
  for (const json of [text, start]) {
    try {
      const objects = itemsOf(json)?.map((item) => item.text) ?? [json];
      return objects.values().map((it) => findError(it, "")).find((it) => it !== undefined);
    } catch (error) {
      if (!(error instanceof InvalidJsonError)) throw error;
    }
  }
  return undefined;
}
