/** GraphQL reports errors with the status 200. For another API, a field `errors` can be the answer. */
import * as z from "zod";
import { parseJson } from "../../../model/expressions/mod.ts";
import { findError } from "../poll/page_signs.ts";
import type { Question } from "./question.ts";

const FAILED_RESPONSE = z.strictObject({
  errors: z.array(z.looseObject({ message: z.string() })).min(1),
  data: z.record(z.string(), z.unknown()).nullish(),
  extensions: z.unknown().optional(),
});

const NOT_FOUND = /not.?found/i;

/** Returns the errors as text, and undefined for a null that the errors only explain as not found. */
export function findGraphqlErrors(question: Question, json: string): string | undefined {
  if (!json.includes('"errors"') || !isGraphql(question)) return undefined;
  const response = FAILED_RESPONSE.safeParse(parseJson(json)).data;
  if (response === undefined) return undefined;
  const { data, errors } = response;
  const isMiss = data !== undefined && errors.every((it) => NOT_FOUND.test(JSON.stringify(it)));
  return isMiss ? undefined : findError(json, "data") ?? "";
}

function isGraphql({ url, body }: Question): boolean {
  return /graphql/i.test(url) || typeof Object(parseJson(body)).query === "string";
}
