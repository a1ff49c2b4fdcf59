import { sink } from "../../steps/define_step.ts";
import { checkTemplate } from "../../steps/options/template.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { MONGODB_LIMITS } from "./limits.ts";
import { OPTIONS, PART_OF_NAME } from "./options.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";

export const MONGODB_SINK = sink({
  name: "mongodb",
  summary: "Writes records as documents to MongoDB",
  details:
    `With \`key\`, a record replaces the document with its key, or is inserted, in the order of the records. With \`merge\`, it replaces only its own top-level fields. A new collection gets a unique index on the key. A time series cannot have a \`key\`.

A record is delivered when a majority of the replica set has it.

## Inserts

Without \`key\`, each record is inserted. One without an \`_id\` gets an ObjectId with its ingestion time. A retry has the same \`_id\`, so it adds no document.

A record can be inserted again if its source reads it again, as after a crash or in a second run of a job. To prevent that, set \`key\`.
Equal outputs of a service for one record count as one if a restart or over 10,000 inserts lie between them.
A time series has no unique \`_id\`, so there a retry can add documents, with a warning.

## URLs

The URLs of Atlas, Cosmos DB and DocumentDB need \`database\`; the sink is not tested against those services.
Without \`tls\` or \`mongodb+srv:\`, [the address decides](../security.md#without-a-stated-mode) on TLS.

\`replicaSet\`, \`authSource\`, \`tls\`, \`retryWrites\`, \`appName\`, most timeouts and the pool sizes go to the driver. Settings for reads are ignored.
A parameter that weakens acks, or reads files or credentials, is an error; write \`tls.ca\` for \`tlsCAFile\`. \`compressors\` can only be
\`zlib\`, and \`authMechanism\` one for a password or a certificate.

## Types

| Value                          | BSON                                                        |
| ------------------------------ | ----------------------------------------------------------- |
| an integer of JSON             | \`int\`, or else \`long\`, or else \`decimal\`                    |
| another number of JSON         | \`double\`, or \`decimal\` if that would lose digits            |
| a quotient of an expression    | \`double\`                                                    |
| integer, float, decimal column | \`int\` or \`long\` by its width; \`double\`; \`decimal\`           |
| timestamp, date                | \`date\`, in UTC without a zone; cut to milliseconds          |
| bytes, UUID                    | \`binData\`                                                   |
| any other string               | \`string\`; a nested time of [parse](parse.md) gets a warning |

A date that BSON lacks, such as \`infinity\`, is stored as its string, with a warning. An array with bounds is a dead letter, and so is
a time with microseconds in the key.

[Extended JSON](https://www.mongodb.com/docs/manual/reference/mongodb-extended-json/) names any other type, at any depth and in keys.
So the output of \`mongoexport --jsonFormat=canonical\` keeps its types. The sink reads \`$oid\`, \`$date\`, \`$numberInt\`, \`$numberLong\`, \`$numberDouble\`,
\`$numberDecimal\`, \`$binary\`, \`$uuid\`, \`$timestamp\`, \`$regularExpression\`, \`$minKey\`, \`$maxKey\`, \`$symbol\` and \`$code\`. It also reads the older forms
\`$binary\` with \`$type\`, and \`$regex\` with \`$options\`.

Expressions give times as strings, and \`10.0\` as \`10\`. Name the type with [set](set.md):

\`\`\`yaml
steps:
  - set:
      _id: '{"$oid": record.json._id}'
      seen: '{"$date": now()}'
      time: '{"$date": record.json.time}'
      price: '{"$numberDouble": record.json.price}'
\`\`\`

A string never matches an ObjectId or a number, and a TTL index expires only dates. So the sink warns if a key has another type
than in the first ${MONGODB_LIMITS.sampledKeys} documents, and if a field with a TTL index gets a string. It needs the privileges \`find\` and \`listIndexes\` for that.

## Changes

With \`deletes: true\`, a collection follows [\`postgres_changes\`](postgres_changes.md) or [\`mysql_changes\`](mysql_changes.md). For
several tables, set \`collection: \${record.metadata.table}\`. A delete or a Kafka tombstone removes its document, and a truncate
all documents of the collection. With \`key\` alone, these are dead letters. An update keeps the large values that it lacks.
\`verify\` and \`cutover\` do not work with this sink.

## Refused documents

A document that a validator or a unique index refuses becomes a dead letter. So does one with:

- a key field that is missing, null or a list;
- a top-level name that starts with \`$\`;
- invalid Extended JSON, or the deprecated \`$undefined\`, \`$dbPointer\` or \`$scope\`;
- a number of more than 34 digits, more than ${MONGODB_LIMITS.depth} levels, or 16 MiB as BSON.

Values are never operators or paths: \`{"$gt": 0}\` is stored as that object, and \`a.b\` as a name with a dot. That needs MongoDB 5.
A regular expression in a key matches only itself, and \`$code\` is only stored.`,
  example: `mongodb:
  url: mongodb://db:27017/shop
  collection: orders
  key: [id]`,
  secrets: LOGIN_SECRETS,
  options: OPTIONS,
  check: (
    { tls, collection },
  ) => [...checkTls(tls, "tls"), ...checkTemplate("collection", collection)],
  isBulk: true,
  identifiesRequests: true,
  target: { rules: { value: PART_OF_NAME } },
  inspect: async (...args) => (await import("./client.ts")).inspectConnection(...args),
  async create(options, context) {
    const { MongoSink } = await import("./writer.ts");
    return new MongoSink(options, context);
  },
});
