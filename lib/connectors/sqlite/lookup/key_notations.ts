/** SQLite compares times as text, while a source gives every time in ISO 8601. So a lookup asks for each usual notation. */
import type { TableKey } from "../../../transforms/lookup_systems/table_finder.ts";

const TIMESTAMP = /^"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?)(Z|[+-]\d\d:\d\d)?"$/;
const DATE = /^"\d{4}-\d\d-\d\d"$/;
const TIME = /^"\d\d:\d\d(:\d\d(\.\d{1,9})?)?"$/;
const UTC: readonly string[] = ["Z", "+00:00"];
/** SQLite and JavaScript write 3 digits of a second, Python 6, .NET 7 and Go 9. */
const FRACTION_DIGITS: readonly number[] = [0, 3, 6, 7, 9];

/** A value of a key, as the JSON of each notation. `declared` has the types of the key's columns. */
export function listNotations(key: TableKey, declared: readonly string[]): string[][] {
  return key.map((json, i) => {
    const others = spell(json, /date|time/.test(declared[i] ?? ""));
    return [...new Set([json, ...others.map((text) => `"${text}"`)])];
  });
}

/** In a column of text, only a whole timestamp is certain to be a time. */
function spell(json: string, isTimeColumn: boolean): string[] {
  if (isTimeColumn && TIME.test(json)) return spellTime(json.slice(1, -1));
  const whole = isTimeColumn && DATE.test(json) ? `${json.slice(0, -1)}T00:00"` : json;
  const [, date, time = "", zone = ""] = TIMESTAMP.exec(whole) ?? [];
  if (date === undefined) return [];
  const zones = UTC.includes(zone) ? UTC : [zone];
  const times = spellTime(time).flatMap((time) => zones.map((zone) => time + zone));
  const texts = times.flatMap((time) => [`${date}T${time}`, `${date} ${time}`]);
  return isTimeColumn && times.includes("00:00") ? [...texts, date] : texts;
}

function spellTime(time: string): string[] {
  const minute = time.slice(0, 5);
  const second = time.slice(6, 8) || "00";
  const fraction = time.slice(9).replace(/0+$/, "");
  const texts = FRACTION_DIGITS.map((count) => fraction.padEnd(count, "0"))
    .map((digits) => `${minute}:${second}${digits && `.${digits}`}`);
  return [time, ...texts, ...second === "00" && fraction === "" ? [minute] : []];
}
