import { sink } from "../../steps/define_step.ts";
import { checkTemplate, TEMPLATE_DETAILS } from "../../steps/options/template.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { MONGODB_LIMITS } from "./limits.ts";
import { OPTIONS, PARAMETERS, PART_OF_NAME } from "./options.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";

export const MONGODB_SINK = sink({
  name: "mongodb",
  since: 7,
  summary: "Writes records as documents to MongoDB",
  details:
    `With \`key\`, a record replaces the document with its key, or is inserted, in the order of the records. A new collection gets a
unique index on the key. Without \`key\`, each record is inserted, so a batch can arrive twice after a crash, or with a warning
after a lost answer.

A record is delivered when a majority of the replica set has it. A write that meets a change of the primary is repeated at the new
one, without duplicates.

\`url\` can have the parameters ${PARAMETERS}.
${TEMPLATE_DETAILS}

## Types

| Value                          | BSON                                                              |
| ------------------------------ | ----------------------------------------------------------------- |
| an integer of JSON             | \`int\`, or else \`long\`, or else \`decimal\`                          |
| another number of JSON         | \`double\`, or \`decimal\` if that would lose digits                  |
| integer, float, decimal column | \`int\` or \`long\` by its width; \`double\`; \`decimal\`                 |
| timestamp, date                | \`date\`, in UTC without a zone; cut to milliseconds with a warning |
| bytes, UUID                    | \`binData\`                                                         |
| any other string               | \`string\`; a nested time of [parse](parse.md) gets a warning       |

## Changes

With \`deletes: true\`, a collection follows [\`postgres_changes\`](postgres_changes.md) or [\`mysql_changes\`](mysql_changes.md). For
several tables, set \`collection: \${record.metadata.table}\`. A delete or a Kafka tombstone removes its document, and a truncate
all documents of the collection. With \`key\` alone, these are dead letters. An update keeps the large values that it leaves out.
\`verify\` and \`cutover\` do not work with this sink.

## Refused documents

A document that a validator or a unique index refuses becomes a dead letter, and the rest of its batch is written once. So does one with:

- a key field that is missing, null or a list;
- a top-level name that starts with \`$\`;
- a number of more than 34 digits, more than ${MONGODB_LIMITS.depth} levels, or 16 MiB as BSON.

Values are never operators or paths: \`{"$gt": 0}\` is stored as that object, and \`a.b\` as a name with a dot. That needs MongoDB 5.`,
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
  target: { rules: { value: PART_OF_NAME } },
  async create(options, context) {
    const { MongoSink } = await import("./writer.ts");
    return new MongoSink(options, context);
  },
});
