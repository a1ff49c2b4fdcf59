/** The file of a test case that says what is given, and what becomes of the records. */
import * as z from "zod";
import {
  closestMatch,
  didYouMean,
  formatPath,
  issueMessage,
  valueAt,
} from "../../../base/config/mod.ts";
import { CommandError } from "../errors.ts";
import { parseJson } from "../records/payload.ts";
import { findRepeatedKey, formatByLine } from "./json_values.ts";

/** What `now()` returns unless a case says otherwise. */
export const DEFAULT_NOW = "2026-01-01T00:00:00Z";

const byName = <Value extends z.ZodType>(value: Value) => z.record(z.string(), value);
const payloads = z.array(z.unknown());

const answer = z.strictObject({
  when: z.string().optional(),
  set: byName(z.unknown()).optional(),
  outputs: payloads.optional(),
  error: z.string().min(1).optional(),
}).refine(({ set, outputs, error }) => [set, outputs, error].filter(Boolean).length < 2, {
  error: "must have only one of set, outputs and error",
});

const given = z.strictObject({
  now: z.iso.datetime({ offset: true, error: `must be a time such as ${DEFAULT_NOW}` }).optional(),
  source: z.string().optional(),
  metadata: byName(z.string()).optional(),
  env: byName(z.string()).optional(),
  services: byName(z.array(answer)).optional(),
});

const FILE = z.strictObject({
  given: given.default({}),
  sinks: byName(z.union([payloads, byName(payloads)], {
    error: "must be a list of payloads, or a map from targets to such lists",
  })).default({}),
  filtered: byName(payloads).default({}),
  dead: byName(z.array(z.strictObject({ payload: z.unknown(), error: z.string().optional() })))
    .default({}),
});

const KEYS = [FILE, given, answer].flatMap(({ shape }) => Object.keys(shape));

export type ExpectedFile = z.output<typeof FILE>;
export type Given = ExpectedFile["given"];
/** By the id of a stage. */
export type Outcome = Omit<ExpectedFile, "given">;

/** Throws CommandError. */
export function parseExpected(path: string, text: string): ExpectedFile {
  let value: unknown;
  try {
    value = parseJson(text.trim() || "{}");
  } catch (error) {
    throw new CommandError(`${path}: is not JSON: ${(error as Error).message}`);
  }
  const repeated = findRepeatedKey(text);
  if (repeated !== undefined) {
    const { key, line } = repeated;
    throw new CommandError(`${path}:${line}: has the key ${JSON.stringify(key)} twice; keep one`);
  }
  const parsed = FILE.safeParse(value);
  if (parsed.success) return parsed.data;
  const lines = parsed.error.issues.flatMap((issue) =>
    issue.code === "unrecognized_keys"
      ? issue.keys.map((key) => [
        formatPath([...issue.path, key]),
        `unknown key${didYouMean(closestMatch(key, KEYS.filter((known) => known !== key)))}`,
      ])
      : [[formatPath(issue.path), issueMessage(issue, valueAt(value, issue.path))]]
  );
  throw new CommandError(
    lines.map((parts) => [path, ...parts].filter(Boolean).join(": ")).join("\n"),
  );
}

export function formatExpected(given: Given, outcome: Outcome): string {
  return `${formatByLine({ given: { now: DEFAULT_NOW, ...given }, ...outcome })}\n`;
}
