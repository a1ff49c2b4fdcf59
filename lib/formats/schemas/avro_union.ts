/** Chooses the branch of an Avro union in which a JSON value is written. */
import { membersOf, quoteString, RecordError } from "../../model/record/mod.ts";
import { type AvroType, twinsIn } from "./avro_schema.ts";
import type { ByteWriter } from "./bytes.ts";
import { mismatch, type Rounded, ValueError, within } from "./codec.ts";
import { valueOf } from "./values.ts";

/** `depth`: of the value. `misses`: the branches of unions that were tried in vain. */
export type State = { depth: number; misses: number; rounded: Rounded | undefined };
export type Write = (json: string, output: ByteWriter, state: State) => void;
type Branch = { readonly type: AvroType; readonly index: number; readonly write: Write };

/** Unions of records within each other can need exponentially many attempts. */
const MAX_MISSES = 20_000;

/** The first character of the JSON that a type takes, if that is always the same. */
const OPENINGS: Partial<Record<AvroType["kind"], string>> = {
  ...{ record: "{", map: "{", array: "[" },
  ...{ string: '"', enum: '"', bytes: '"' },
};

export function unionWriter(types: readonly AvroType[], compile: (type: AvroType) => Write): Write {
  const nullIndex = types.findIndex(({ kind }) => kind === "null");
  const branches = types.map((type, index) => ({ type, index, write: compile(type) }))
    .filter(({ index }) => index !== nullIndex);
  const candidatesOf = branches.length > 1 ? chooser(branches) : () => branches;
  return (json, output, state) => {
    if (json === "null" && nullIndex >= 0) return output.zigzag(nullIndex);
    const { length } = output;
    const { depth, rounded } = state;
    let first: ValueError | undefined;
    for (const { index, write } of candidatesOf(json)) {
      try {
        output.zigzag(index);
        return write(json, output, state);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        if (++state.misses > MAX_MISSES) throw new RecordError("its unions are too ambiguous");
        output.length = length;
        state.depth = depth;
        state.rounded = rounded;
        first ??= error;
      }
    }
    throw first ?? mismatch(json, "a union without such a value");
  };
}

/** The function returns the branches to try, in their order. */
function chooser(all: readonly Branch[]): (json: string) => readonly Branch[] {
  const twins = twinsIn(all.map(({ type }) => type));
  const isTwin = ({ type }: Branch): boolean => twins.some((it) => it === type);
  const plain = all.filter((it) => !isTwin(it));
  return (json) => {
    const members = json[0] === "{" ? membersOf(json) ?? [] : undefined;
    const names = members?.map(({ key }) => key);
    const exact = all.filter(({ type }) =>
      type.kind === "record" && type.fields.length === names?.length &&
      type.fields.every(({ name }) => names.includes(name))
    );
    // Another record could take it too, by filling in defaults and ignoring nulls.
    if (exact.length === 1) return [...exact, ...plain.filter(({ type }) => type.kind === "map")];
    const [only, other] = members ?? [];
    const named = all.find(({ type }) => type.kind === "record" && type.name === only?.key);
    if (only && !other && named) return [unwrapping(named, only.key, valueOf(only))];
    const others = plain.filter(({ type }) => (OPENINGS[type.kind] ?? json[0]) === json[0])
      .sort((a, b) => rankOf(a.type, json) - rankOf(b.type, json));
    const [twin] = exact.length > 1 ? twinsIn(exact.map(({ type }) => type)) : twins;
    if (!members || !twin || (exact.length === 0 && others.length > 0)) return others;
    throw new ValueError(`must name its record, as in {${quoteString(twin.name)}: {…}}`);
  };
}

function unwrapping(branch: Branch, name: string, json: string): Branch {
  const write: Write = (_, output, state) => {
    try {
      branch.write(json, output, state);
    } catch (error) {
      throw within(name, error);
    }
  };
  return { ...branch, write };
}

/** Branches that can round a number, or read a value as something else, are tried last. */
function rankOf(type: AvroType, json: string): number {
  if (type.kind === "integer") return type.time && json[0] !== '"' ? 4 : 0;
  if (type.kind === "float") return type.bits === 64 ? 2 : 3;
  return ["bytes", "decimal", "map", "json"].includes(type.kind) ? 1 : 0;
}
