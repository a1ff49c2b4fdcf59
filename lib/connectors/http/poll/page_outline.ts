/** Shortens a large page, so that its fields about errors and further pages can be read without a pause. */
import { Queue, STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { scanEntries } from "../../../model/record/mod.ts";

/** An object with more fields holds data, and says nothing about pages. */
const KEPT_FIELDS = 1_000;
/** Each level scans its content again. */
const LEVELS = 16;

/** A large list keeps its last items, which can have the cursor. `json` is valid and trimmed. */
export function* outlineOf(json: string, level = 0): Work<string> {
  const isList = json.startsWith("[");
  const isShort = json.length <= STEP_LIMITS.unpausedParseChars;
  if (isShort || level === LEVELS || !(isList || json.startsWith("{"))) return json;
  const kept = new Queue<string>();
  let chars = 0;
  for (const entry of scanEntries(json)) {
    yield;
    if (!isList && kept.size === KEPT_FIELDS) break;
    while (isList && chars > STEP_LIMITS.unpausedChars) chars -= kept.shift()?.length ?? 0;
    const { text, valueAt } = entry;
    const short = text.slice(0, valueAt) + (yield* outlineOf(text.slice(valueAt), level + 1));
    kept.push(short);
    chars += short.length;
  }
  const texts = Array.from({ length: kept.size }, () => kept.shift());
  return isList ? `[${texts}]` : `{${texts}}`;
}
