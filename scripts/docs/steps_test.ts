import assert from "node:assert/strict";
import { parse } from "@std/yaml";
import { fromFileUrl } from "@std/path";
import { Ajv } from "ajv";
import { manifestSchema } from "../../lib/api/operations/manifest_schema.ts";
import { STEPS } from "../../lib/engine/catalog/mod.ts";
import { validateOptions } from "../../lib/steps/mod.ts";
import { FOLDER, stepFiles } from "./steps.ts";

Deno.test(`${FOLDER} has the current pages`, () => {
  const folder = fromFileUrl(new URL(`../../${FOLDER}/`, import.meta.url));
  const files = stepFiles();
  assert.deepEqual(
    [...Deno.readDirSync(folder)].map(({ name }) => name).sort(),
    [...files.keys()].sort(),
  );
  for (const [name, text] of files) {
    assert.ok(
      Deno.readTextFileSync(folder + name) === text,
      `${name} is outdated; run \`deno task fix\``,
    );
  }
});

Deno.test("the examples are valid, by the validation and by the JSON Schema", () => {
  const ajv = new Ajv({ strict: false, validateFormats: false });
  ajv.addSchema(manifestSchema(), "manifest");
  for (const step of STEPS) {
    const isValid = ajv.getSchema(`manifest#/definitions/${step.role}`);
    assert.ok(isValid);
    const example = parse(step.example) as Record<string, unknown>;
    assert.deepEqual(validateOptions(step, example[step.name]), [], step.example);
    assert.ok(isValid(example), `${step.example}: ${ajv.errorsText(isValid.errors)}`);
    assert.ok(!isValid({ [step.name]: { nope: { nope: [] } } }), step.name);
  }
});

Deno.test("the table of options has the limits of a duration", () => {
  assert.match(stepFiles().get("poll.md") ?? "", /`interval` +\| duration from 10ms to 7d/);
});
