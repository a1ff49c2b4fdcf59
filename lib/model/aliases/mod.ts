/**
 * aliases: reads the old spellings in stored pipelines, and expands the shorthands of manifests.
 *
 * In:  the options of a step, or of `dlq` or `batch`.
 * Out: the current spelling; the form in which a new stage is stored.
 * Never: validates. A value that cannot be converted stays as it is, and its schema reports it.
 */
export { formatDuration, parseDuration } from "../../base/mod.ts";
export {
  suggestKeyList,
  toKeyExpression,
  toKeyExpressions,
  toMessageKey,
} from "./key_expression.ts";
export { aliasScopeOf, explainOldName, findOldNames, toCurrent, toStored } from "./respell.ts";
export { ALIASES, isOnePattern } from "./table.ts";
