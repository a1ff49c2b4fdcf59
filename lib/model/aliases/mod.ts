/**
 * aliases: converts between the two spellings of an option.
 *
 * In:  the options of a step, or of `retry`, `dlq` or `batch`, in any spelling.
 * Out: the current spelling, for the code and for users; the older one, in which a pipeline is stored.
 * Never: validates. A value that cannot be converted stays as it is, and its schema reports it.
 */
export { formatDuration, parseDuration } from "../../base/mod.ts";
export {
  suggestKeyList,
  toKeyExpression,
  toKeyExpressions,
  toMessageKey,
} from "./key_expression.ts";
export { aliasScopeOf, explainOldName, findNewSpellings, toCurrent, toStored } from "./respell.ts";
export { ALIASES, isOnePattern, SPELLINGS_SINCE } from "./table.ts";
export { withOldSpellings } from "./old_schema.ts";
