import { join } from "@std/path";
import { pick } from "../pick.ts";
import { emptyFolder } from "../places.ts";
import { chance, FIRST_BATCH_ROWS } from "../table.ts";
import type { Kind } from "../values.ts";
import type { Source } from "./source.ts";

const NUMBERS: readonly Kind[] = ["int32", "int64", "uint64", "amount", "numeric", "double"];
const NESTED: readonly Kind[] = ["json", "integers", "texts"];
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;
/** Without a schema, any field can have these. */
const STRAYS = ["1.5", "-0", "1e400", "true", '""', '"007"', '"\\u0000"', '{"a": [1]}', "[]"];

function toJson(value: string | null, kind: Kind): string {
  if (value === null) return "null";
  if (kind === "boolean") return String(/^[t1]/i.test(value));
  if (NESTED.includes(kind)) return value.replaceAll(/[\r\n]/g, " ");
  return NUMBERS.includes(kind) && JSON_NUMBER.test(value) ? value : JSON.stringify(value);
}

/** With `isMasked`, a step changes each record. */
export function jsonLinesSource(isMasked: boolean): Source {
  return {
    kinds: [...NUMBERS, ...NESTED, "text", "code", "boolean", "date", "local", "instant"],
    extremes: {},
    async create({ level, columns, rows }, places, rng) {
      const location = join(await emptyFolder(join(places.folder, "jsonl")), "source.jsonl");
      const lines = rows.map((row, at) => {
        const mayStray = level === "extreme" && at > FIRST_BATCH_ROWS;
        const fields = columns.map(({ name, kind }, i) => {
          const isStray = mayStray && name !== "id" && chance(rng, 0.0005);
          return `"${name}":${isStray ? pick(rng, STRAYS) : toJson(row[i] ?? null, kind)}`;
        });
        if (mayStray && chance(rng, 0.0003)) fields.reverse();
        return `{${fields}${isMasked ? `,"secret":"s${at}"` : ""}}\n`;
      });
      await Deno.writeTextFile(location, lines.join(""));
      const flags = isMasked ? ["--mask", "secret=stars"] : [];
      if (level !== "plain" && chance(rng, 0.6)) flags.push("--read", "detectTypes=false");
      return { location, flags };
    },
  };
}
