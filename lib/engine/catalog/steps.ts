import { FILE_SINK } from "../../connectors/file/sink.ts";
import { HTTP_SINK } from "../../connectors/http/sink.ts";
import { KAFKA_SINK } from "../../connectors/kafka/sink.ts";
import { MYSQL_SINK } from "../../connectors/mysql/sink.ts";
import { POSTGRES_SINK } from "../../connectors/postgres/sink.ts";
import { S3_SINK } from "../../connectors/s3/sink.ts";
import { SQLITE_SINK } from "../../connectors/sqlite/sink.ts";
import { STDOUT } from "../../connectors/file/stdout.ts";
import { FILE_SOURCE } from "../../connectors/file/source.ts";
import { GENERATE } from "../../connectors/generate/source.ts";
import { HTTP_SOURCE } from "../../connectors/http/source.ts";
import { KAFKA_SOURCE } from "../../connectors/kafka/source.ts";
import { MYSQL_SOURCE } from "../../connectors/mysql/source.ts";
import { MYSQL_CHANGES } from "../../connectors/mysql/changes_source.ts";
import { POLL } from "../../connectors/http/poll/source.ts";
import { POSTGRES_SOURCE } from "../../connectors/postgres/source.ts";
import { POSTGRES_CHANGES } from "../../connectors/postgres/changes_source.ts";
import { S3_SOURCE } from "../../connectors/s3/source.ts";
import type { StepKind } from "../../steps/step.ts";
import { DEDUPE } from "../../steps/transforms/dedupe.ts";
import { FILTER } from "../../steps/transforms/filter.ts";
import { FLATTEN } from "../../steps/transforms/flatten.ts";
import { KEEP } from "../../steps/transforms/keep.ts";
import { LOOKUP } from "../../steps/transforms/lookup.ts";
import { MASK } from "../../steps/transforms/mask.ts";
import { PARSE } from "../../steps/transforms/parse.ts";
import { REMOVE } from "../../steps/transforms/remove.ts";
import { RENAME } from "../../steps/transforms/rename.ts";
import { SET } from "../../steps/transforms/set.ts";
import { SPLIT } from "../../steps/transforms/split.ts";

/** All built-in steps. A name is unique within a role. */
export const STEPS: readonly StepKind[] = [
  ...[GENERATE, FILE_SOURCE, HTTP_SOURCE, POLL, KAFKA_SOURCE, POSTGRES_SOURCE, POSTGRES_CHANGES],
  ...[MYSQL_SOURCE, MYSQL_CHANGES, S3_SOURCE],
  ...[FILTER, SET, KEEP, REMOVE, RENAME, FLATTEN, MASK, PARSE, SPLIT, LOOKUP, DEDUPE],
  ...[STDOUT, FILE_SINK, SQLITE_SINK, POSTGRES_SINK, MYSQL_SINK, HTTP_SINK, KAFKA_SINK, S3_SINK],
];

export function findStep<Role extends StepKind["role"]>(
  role: Role,
  name: string,
): Extract<StepKind, { role: Role }> | undefined {
  const step = STEPS.find((step) => step.role === role && step.name === name);
  return step as Extract<StepKind, { role: Role }> | undefined;
}
