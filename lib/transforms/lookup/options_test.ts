import assert from "node:assert/strict";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { LOOKUP } from "../../connectors/mod.ts";
import { runsInPass } from "../../engine/catalog/steps.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { checkOptions, validateOptions } from "../../steps/options/parse_options.ts";
import { fromStageConfig, toStageConfig } from "../../steps/options/stage_config.ts";

const KEY = { column: "id", key: "record.json.id" };
const FORMS: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  file: { file: "a.csv", ...KEY },
  postgres: { postgres: { url: { env: "CRM" }, table: "customers" }, ...KEY },
  mysql: { mysql: { url: "mysql://me@db/shop", query: "select 1 id" }, ...KEY },
  sqlite: { sqlite: { path: "a.db", table: "t" }, ...KEY },
  http: { http: { url: "https://shop.example/${record.json.sku}" } },
};

function findingsOf(options: object): string {
  const stored = fromStageConfig(toStageConfig({ into: "row", ...options }));
  const errors = validateOptions(LOOKUP, stored);
  return (errors.length > 0 ? errors : checkOptions(LOOKUP, stored))
    .map(({ path, message }) => `${path}: ${message}`).join("\n");
}

function specOf(options: object): PipelineSpec {
  const spec = pipelineOf("orders", [["source", "step"], ["step", "sink"]]);
  const step = { builtin: "lookup", config: toStageConfig({ into: "row", ...options }) };
  return { ...spec, stages: spec.stages.map((it) => it.id === "step" ? { ...it, ...step } : it) };
}

Deno.test("only a lookup in a file joins a pass", () => {
  for (const [name, options] of Object.entries(FORMS)) {
    const spec = specOf(options);
    assert.equal(findingsOf(options), "");
    assert.equal(spec.stages.some(runsInPass), name === "file");
  }
});

Deno.test("mistakes in the options of a lookup name their place and the remedy", () => {
  const url = "https://shop.example/${record.json.sku}";
  const cases: readonly (readonly [object, RegExp])[] = [
    [KEY, /^: needs exactly one of file, postgres, mysql, sqlite, http$/],
    [{ ...FORMS.file, ...FORMS.postgres }, /needs exactly one of/],
    [{ postgres: { url: { env: "CRM" }, table: "t" } }, /^column: is missing.*\nkey: is missing/],
    [{ postgres: { url: { env: "CRM" } }, ...KEY }, /^postgres: needs either table or query$/],
    [
      { postgres: { url: { env: "CRM" }, tabel: "t" }, ...KEY },
      /^postgres.tabel: .*did you mean.*table/,
    ],
    [
      { postgres: { url: "postgres://a:pw@db/x", table: "t" }, ...KEY },
      /^postgres.url: contains a secret/,
    ],
    [
      { postgres: { url: { env: "CONVEYOR_X" }, table: "t" }, ...KEY },
      /^postgres.url: cannot read/,
    ],
    [{ ...FORMS.postgres, delimiter: ";" }, /^delimiter: is only for file/],
    [{ ...FORMS.file, cache: {} }, /^cache: is not for a file/],
    [
      { ...FORMS.http, cache: { missTtl: "2m" } },
      /^cache.missTtl: is longer than ttl, which is 60 s/,
    ],
    [{ ...FORMS.http, key: "record.json.id" }, /^key: is not for http/],
    [
      { http: { url: "https://${record.json.host}/a" } },
      /^http.url: can have \$\{…\} only in its path/,
    ],
    [{ http: { url: "https://a.example/${record.json.}" } }, /^http.url: /],
    [{ http: { url: `${url}?appid=123456789` } }, /^http.url: seems to contain a secret/],
    [
      { http: { url, headers: { Authorization: "x" } } },
      /^http.headers.Authorization: contains a secret/,
    ],
    [{ http: { url, headers: { A: "${record.json.a}" } } }, /^http.headers.A: has \$\{…\}/],
    [
      {
        http: { url, oauth2: { tokenUrl: "https://a.example", clientId: "a", clientSecret: "b" } },
      },
      /^http.oauth2.clientSecret: contains a secret/,
    ],
  ];
  for (const [options, message] of cases) assert.match(findingsOf(options), message);
});
