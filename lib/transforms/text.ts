import * as z from "zod";
import { RecordError } from "../model/record/mod.ts";
import { textOf } from "../model/values/mod.ts";
import { shortValue } from "../steps/short_value.ts";
import { transform } from "../steps/define_step.ts";
import { checkExpression } from "../steps/options/check_expression.ts";
import { jsonExpression } from "../steps/options/schema.ts";
import { evaluating, transformEach } from "./transform_each.ts";

export const TEXT = transform({
  name: "text",
  summary: "Makes a string the payload, without the quotes of JSON",
  details:
    `The example writes the line protocol of InfluxDB. A result that is not a string makes a dead letter; \`string(…)\` converts a number.
Values are not escaped. Key and metadata stay, but later steps and \`\${…}\` no longer find the fields of the old payload.

| Sink                                                      | Writes                           |
| --------------------------------------------------------- | -------------------------------- |
| \`kafka\`, \`nats\`, \`rabbitmq\`, \`redis\` with \`field\`, \`http\` | the string as it is              |
| \`file\`, \`s3\`, \`stdout\`, \`http\` with \`batch: lines\`        | the string and a newline         |
| tables, documents, CSV, Parquet, a JSON list              | a dead letter, unless it is JSON |

In a sink for lines, a string with a newline is a dead letter, so that a value cannot add a line. JSON is joined into one line.
For \`http\`, set the \`Content-Type\` in \`headers\`.`,
  example: `text: '"cpu,host=" + record.json.host + " load=" + string(record.json.load)'`,
  shorthand: "value",
  options: z.strictObject({
    value: jsonExpression().meta({ description: "CEL expression that returns the string" }),
  }),
  check: ({ value }) => checkExpression("value", value),
  create: ({ value }, context) =>
    transformEach(
      context,
      evaluating((record, _, values) => {
        const json = value(values);
        if (!json.startsWith('"')) {
          throw new RecordError(
            `the result is ${shortValue(json)}, not a string; convert it with string()`,
          );
        }
        const text = textOf(json);
        if (text === undefined) throw new RecordError("the result is not valid Unicode");
        return [record.withPayload(text)];
      }),
    ),
});
