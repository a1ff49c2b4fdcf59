/** The steps for `--mask` and `--mask-secret`. */
import type { WrittenStep } from "../../../steps/mod.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";

export type MaskRequest = {
  /** `method` is `hash`, `stars`, `stars:N`, `clear` or `ignore`. */
  readonly columns: readonly { readonly name: string; readonly method: string }[];
  readonly secret: { readonly env: string } | { readonly file: string } | undefined;
};

/** Says how the records of a copy name their table. */
export type Naming =
  | { readonly kind: "tables" }
  /** The records have no table. The user can still write one of `names` before a column. */
  | { readonly kind: "nameless"; readonly names: readonly string[] };

const MASK = /^(.+)=(hash|stars(?::\d+)?|clear|ignore)$/s;

/** Throws UsageError. */
export function parseMasks(flagValues: Invocation["flagValues"]): MaskRequest {
  const columns = (flagValues.get("mask") ?? []).flatMap((text) => {
    const [, list, method] = MASK.exec(text) ?? [];
    if (list !== undefined && method !== undefined) {
      return namesOf(list).map((name) => ({ name, method }));
    }
    throw new UsageError(
      "--mask: must be TABLE.COLUMN=METHOD with hash, stars, stars:N, clear or ignore, such as " +
        "customer.email=hash",
    );
  });
  const twice = columns.find(({ name, method }) =>
    columns.some((it) => it.name.toLowerCase() === name.toLowerCase() && it.method !== method)
  );
  if (twice !== undefined) {
    throw new UsageError(`--mask: ${twice.name} has two methods; remove one`);
  }
  const secret = flagValues.get("mask-secret")?.at(-1);
  const hashes = columns.some(({ method }) => method === "hash");
  if (hashes && secret === undefined) {
    throw new UsageError(
      "--mask: a hash without a secret can be reversed by trying all values; add --mask-secret " +
        "env:NAME, or use sha256() in a `set` step for a plain hash",
    );
  }
  if (!hashes && secret !== undefined) {
    throw new UsageError("--mask-secret: needs --mask TABLE.COLUMN=hash");
  }
  return { columns, secret: secret === undefined ? undefined : toReference(secret) };
}

/** Returns one step for each method. Throws UsageError. */
export function planMasks({ columns, secret }: MaskRequest, naming: Naming): WrittenStep[] {
  const entriesOf = (method: string): string[] | undefined => {
    const names = columns.filter((it) => it.method === method).map(({ name }) => name);
    return names.length > 0 ? names.map((name) => toEntry(name, naming)) : undefined;
  };
  const methods = [...new Set(columns.map(({ method }) => method))]
    .filter((method) => method !== "clear" && method !== "ignore");
  const all: Record<string, unknown>[] = methods.map((method) => {
    const [kind, keep] = method.split(":");
    return {
      columns: entriesOf(method),
      with: kind,
      ...keep !== undefined && { keep: Number(keep) },
      ...kind === "hash" && { secret },
    };
  });
  const clearColumns = entriesOf("clear");
  const ignore = entriesOf("ignore");
  if (clearColumns !== undefined) all[0] = { ...all[0], clearColumns };
  if (ignore !== undefined && all.length === 0) {
    throw new UsageError("--mask: ignore needs another column with hash or stars");
  }
  if (ignore !== undefined) all[0] = { ...all[0], ignore };
  return all.map((options) => ({ name: "mask", options }));
}

/** In `customer.id,name`, the table of the first name is that of the others. */
function namesOf(list: string): string[] {
  const names = list.split(",").map((name) => name.trim());
  const table = names[0]?.slice(0, names[0].lastIndexOf(".") + 1) ?? "";
  return names.map((name) => name.includes(".") ? name : table + name);
}

function toEntry(name: string, naming: Naming): string {
  if (name.startsWith("*.") || (naming.kind === "tables" && name.includes("."))) return name;
  const own = naming.kind === "tables" ? [] : naming.names;
  const table = own.find((it) => name.toLowerCase().startsWith(`${it.toLowerCase()}.`));
  return `*.${table === undefined ? name : name.slice(table.length + 1)}`;
}

function toReference(text: string): MaskRequest["secret"] {
  const [, kind, name] = /^(env|file):(.+)$/s.exec(text) ?? [];
  if (name !== undefined) return kind === "env" ? { env: name } : { file: name };
  throw new UsageError(
    "--mask-secret: must be env:NAME or file:PATH, since other users can see a command line",
  );
}
