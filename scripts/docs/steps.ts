// Writes the pages of the built-in steps, docs/steps/*.md.
// `deno task fix` runs it. The descriptions are in the declarations of the steps.

import { fromFileUrl, join } from "@std/path";
import type { StepKind } from "../../lib/steps/mod.ts";
import { STEPS } from "../../lib/engine/catalog/mod.ts";
import { markdownTable } from "./markdown.ts";
import { optionsOf, SHARED_PAGE, sharedPage } from "./option_tables.ts";

export const FOLDER = "docs/steps";

/** Contents of all files in the folder, by name. */
export function stepFiles(): ReadonlyMap<string, string> {
  const pages = [...Map.groupBy(STEPS, ({ name }) => name)];
  return new Map([
    ["README.md", index()],
    [SHARED_PAGE, sharedPage()],
    ...pages.map(([name, kinds]): [string, string] => [`${name}.md`, page(name, kinds)]),
  ]);
}

function index(): string {
  const linksOf = (role: StepKind["role"]): string =>
    STEPS.filter((step) => step.role === role).map(linkOf).join(", ");
  const transforms = STEPS.filter(({ role }) => role === "transform")
    .map((step) => [linkOf(step), step.summary]);
  const parts = [
    INTRODUCTION,
    `## Sources and sinks\n\n- Sources: ${linksOf("source")}\n- Sinks: ${linksOf("sink")}`,
    `## Transforms\n\n${markdownTable(["Step", "Purpose"], transforms)}`,
    REFERENCES,
  ];
  return `${parts.join("\n\n")}\n`;
}

function linkOf({ name, role }: StepKind): string {
  return `[${name}](${name}.md${hasTwoRoles(name) ? `#${role}` : ""})`;
}

const INTRODUCTION = `# Built-in steps

A node runs these steps itself. Many of their options take [expressions](../expressions.md).`;

const LOCAL_STEPS = listNames(STEPS.filter(({ files }) => files?.isLocal), "disjunction");

/** Servers first. */
const SQL_SINKS = listNames(
  STEPS.filter((step) => step.role === "sink" && step.replica)
    .toSorted((a, b) => Number(a.files?.isLocal ?? false) - Number(b.files?.isLocal ?? false)),
  "conjunction",
);

const REFERENCES = `## Options that steps share

[Shared options](${SHARED_PAGE}) has those for files, SQL and logins. A duration is a number with \`ms\`, \`s\`, \`m\`, \`h\` or \`d\`, such as \`30s\` or \`1h30m\`.
\`maxBytes\` is a number of bytes, or a size such as \`10MB\` or \`1GiB\`.

\`key\` is a field or a list of fields: \`id\`, \`[shop, id]\`. \`dedupe\`, \`lookup\` and \`kafka\` also take expressions, and paths such as
\`customer.id\`, unless the record has a field with that whole name. In these steps, put a name with symbols into a list: \`key: ["Price ($)"]\`.
An item with \`record.\` is an expression; beside it, write \`record.json["Price ($)"]\`.

## Logins

Every step that connects to a server has \`username\`, \`password\` and [\`tls\`](../security.md#tls-of-steps).
\`username\` and \`password\` each replace that part of the URL, and need no percent-encoding. HTTP steps send them as Basic authentication,
and only to the origin of \`url\`. \`kafka\` uses SASL. \`s3\` has [\`credentials\`](s3.md#credentials) in their place.

## Errors and warnings

| Situation                                         | Result                                                   |
| ------------------------------------------------- | -------------------------------------------------------- |
| a source cannot read a line, a message or a row   | a dead letter that names the place; the next one is read |
| a sink refuses one record, and accepts the next   | a dead letter; the others are written once               |
| a sink refuses every record, or cannot be reached | the stage is blocked until that is repaired              |
| another system takes more than 5 s to answer      | the stage says what it waits for                         |
| a step names a field that was in no record        | a warning; in a job, at its end or after 10 s            |
| the stored options of a step are invalid          | the stage is blocked, and names the option               |

## Passwords and other secrets

An option of a built-in step can be a reference in place of a value; the formats of \`parse\` cannot. The node that runs the step
reads the reference, so that the value is neither stored nor shown:

\`\`\`yaml
url: { env: DATABASE_URL } # an environment variable of the node
token: { file: secrets/token } # the content of a file on the node
\`\`\`

A password that is written into a manifest is refused. So is a value of 16 or more characters with a digit, under a name such as \`key\`
or \`token\` in a URL, header or body. A replaced file takes effect within seconds.
[Security](../security.md#secrets-of-pipelines) covers rotation and redaction.
In a job, [\`\${env.NAME}\`](../periods.md#variables) puts a variable that is no secret into a part of an option.

## Files

Steps use only [the files that the node allows](../security.md#what-a-pipeline-can-reach). In a cluster, a [pipeline](../pipelines.md#fields-of-a-pipeline) with ${LOCAL_STEPS} names its \`node\`.

## A target per record

The option that names the target of a sink, such as \`path\`, \`table\`, \`topic\` or \`url\`, can contain \`\${…}\`: an [expression](../expressions.md) that
returns a string, a number or a bool, as in \`orders_\${record.json.year}\`. If it fails, or returns null or an empty string, the record becomes a dead letter.
\`\${"$"}{\` is a literal \`\${\`.

A value is one name, or a part of one. In a \`path\` or \`prefix\`, a value with a slash, a backslash, a control character or a leading dot is a
dead letter. Slashes in the expression itself make folders: \`\${formatTime(record.json.at, "%Y/%m/%d")}\`. For folders such as
\`country=DE/\`, use [\`partitionBy\`](../lake.md#write-partitions).

A record that its target refuses becomes a dead letter once another target accepts one. While all targets refuse, the stage is blocked.

## Rows in SQL sinks

The ${SQL_SINKS} sinks write the fields of the JSON payload to columns of the same name, and nested ones as JSON.
A batch has the same result as writing its records one by one. [Types](../types.md) has the rules for values.

- With a \`key\`, a repeated record changes nothing, and fields that a record lacks keep their value. Without a \`key\` or
  \`exactlyOnce\`, it adds another row.
- A field for a generated column is ignored.
- A record whose row a trigger, rule or conflict clause skips is a dead letter, unless the sink has \`trustTriggers\`.
- In PostgreSQL and MySQL, \`null\` is SQL null also in a JSON column, unless that column is \`not null\` or a database has given JSON null.
- A missing table or column blocks the stage. A row without a partition, or without a \`not null\` column that is new to the sink, waits
  until a later row succeeds.

## Deletes in SQL sinks

With \`deletes: true\`, these sinks apply [changes](../mirror.md) in their order:

| Record                                | Effect                                                                   |
| ------------------------------------- | ------------------------------------------------------------------------ |
| metadata \`op\` is \`delete\`             | deletes the row with the key in the payload, or else in the record's key |
| no payload, such as a Kafka tombstone | deletes the row with the record's key: \`{"id":7}\`, or for one column \`7\` |
| metadata \`op\` is \`truncate\`           | empties the table                                                        |

\`create\` takes the primary key from the record's key, and [follows migrations](../mirror.md#schema-changes). In a table
without a key, a delete removes one equal row. A table that refuses its records blocks the whole stage, even with
\`\${…}\`, since no change may be skipped.`;

function page(name: string, kinds: readonly StepKind[]): string {
  const sections = kinds.map((kind) => {
    const heading = kinds.length > 1 ? [`## ${capitalize(kind.role)}`] : [];
    return [...heading, ...section(kind)].join("\n\n");
  });
  return `${[`# ${name}`, ...sections].join("\n\n")}\n`;
}

function section(kind: StepKind): string[] {
  const place = kind.role === "transform" ? "steps:\n  - " : `${kind.role}:\n  `;
  const indent = kind.role === "transform" ? "    " : "  ";
  const example = place + kind.example.replaceAll("\n", `\n${indent}`);
  return [
    `${kind.summary}.`,
    `\`\`\`yaml\n${example}\n\`\`\``,
    ...optionsOf(kind),
    kind.details,
  ];
}

function listNames(steps: readonly StepKind[], type: Intl.ListFormatType): string {
  const names = new Set(steps.map(({ name }) => `\`${name}\``));
  return new Intl.ListFormat("en-GB", { type }).format(names);
}

function hasTwoRoles(name: string): boolean {
  return STEPS.filter((step) => step.name === name).length > 1;
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

if (import.meta.main) {
  const folder = join(fromFileUrl(new URL("../..", import.meta.url)), FOLDER);
  await Deno.remove(folder, { recursive: true }).catch(() => {});
  await Deno.mkdir(folder, { recursive: true });
  for (const [name, text] of stepFiles()) await Deno.writeTextFile(join(folder, name), text);
}
