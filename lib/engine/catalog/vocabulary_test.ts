import assert from "node:assert/strict";
import { ALIASES, aliasScopeOf } from "../../model/aliases/mod.ts";
import { toManifestSchema } from "../../model/manifest/mod.ts";
import { annotatedSchema, type JsonSchema, type StepKind, typesOf } from "../../steps/mod.ts";
import { STEPS } from "./steps.ts";

/** The options of a step, or of a map in it. `prefix` is empty, or ends with a dot. */
type Group = {
  readonly kind: StepKind;
  readonly prefix: string;
  readonly scope: string;
  readonly options: Readonly<Record<string, JsonSchema>>;
};

function groupsIn(kind: StepKind, { properties }: JsonSchema, path: readonly string[]): Group[] {
  if (properties === undefined) return [];
  const prefix = path.map((name) => `${name}.`).join("");
  const scope = [aliasScopeOf(kind), ...path].join(".");
  return [
    { kind, prefix, scope, options: properties },
    ...Object.entries(properties).flatMap(([name, it]) => groupsIn(kind, it, [...path, name])),
  ];
}

const GROUPS: readonly Group[] = STEPS.flatMap((kind) => groupsIn(kind, annotatedSchema(kind), []));

/** Released options whose name has another type in other steps. Give a new option another name instead. */
const OTHER_TYPES: Readonly<Record<string, readonly string[]>> = {
  body: ["transform lookup.http"],
  credentials: ["source nats", "sink nats"],
  cursor: ["source poll"],
  header: ["source http.signature", "source poll.cursor"],
  headers: ["source http"],
  items: ["sink http.response"],
  key: ["source socket.tls"],
  path: ["source file"],
  query: ["source http"],
  since: ["source poll"],
  start: ["source poll.since"],
  tables: ["source file", "source download", "source s3"],
  tls: ["source socket"],
  url: ["source kafka.registry", "sink kafka.registry"],
};

/** An expression is a string, although YAML reads some as a number or a boolean. */
function formOf(schema: JsonSchema): string {
  const isLiteral = (type: string): boolean =>
    schema.holds === "expression" && /^(number|boolean)$/.test(type);
  return typesOf(schema).filter((type) => !isLiteral(type)).sort().join(" or ");
}

Deno.test("a name has one type in all steps", () => {
  const uses = GROUPS.flatMap(({ scope, options }) =>
    Object.entries(options).map(([name, schema]) => ({ name, scope, form: formOf(schema) }))
  ).filter(({ name, scope }) => !OTHER_TYPES[name]?.includes(scope));
  const conflicts = [...Map.groupBy(uses, ({ name }) => name)]
    .filter(([, own]) => new Set(own.map(({ form }) => form)).size > 1)
    .map(([name, own]) => `${name}: ${own.map((it) => `${it.form} in ${it.scope}`).join(", ")}`);
  assert.deepEqual(conflicts, []);
});

Deno.test("a duration has its unit in the value, not in the name", () => {
  const schemas = JSON.stringify(
    [STEPS.map(annotatedSchema), toManifestSchema([], {})],
    // The names of the family are not suggested.
    (_, it) => it?.doNotSuggest ? undefined : it,
  );
  assert.deepEqual(schemas.match(/\b[a-z]\w*(Ms|Millis|Secs|Seconds|Minutes)\b/g), null);
  for (const { scope, options } of GROUPS) {
    for (const [name, { holds }] of Object.entries(options)) {
      if (!/(interval|timeout|ttl|within|overlap|wait|delay|backoff)$/i.test(name)) continue;
      assert.equal(holds, "duration", `${name} of ${scope}`);
    }
  }
});

Deno.test("every client has username, password and tls, and refuses their literal secrets", () => {
  const clients = GROUPS.filter(({ options }) => "url" in options || "brokers" in options);
  assert.ok(clients.length > 20);
  for (const { kind, prefix, scope, options } of clients) {
    for (const name of ["username", "password", "tls"]) {
      assert.ok(name in options, `${name} of ${scope}`);
    }
    for (const name of ["password", "tls.key"]) {
      assert.ok(kind.secrets?.test(prefix + name), `${name} of ${scope} is a secret`);
    }
  }
});

Deno.test("every alias of a step leads to options that it has", () => {
  for (const { scopes, names } of ALIASES) {
    for (const scope of scopes.filter((it) => it.includes(" "))) {
      const { options = {} } = GROUPS.find((it) => it.scope === scope) ?? {};
      for (const name of names) assert.ok(name in options, `${name} of ${scope}`);
    }
  }
});
