import assert from "node:assert/strict";
import { parse } from "@std/yaml";
import { fromFileUrl } from "@std/path";
import { Ajv } from "ajv";
import { manifestSchema } from "../../lib/api/operations/manifest_schema.ts";
import { STEPS } from "../../lib/engine/catalog/mod.ts";
import { annotatedSchema, validateOptions } from "../../lib/steps/mod.ts";
import { linkTemplates } from "./option_tables.ts";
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

Deno.test("the index links to every step", () => {
  const index = stepFiles().get("README.md") ?? "";
  for (const { name } of STEPS) assert.ok(index.includes(`[${name}](${name}.md`), name);
});

Deno.test("the table of options has the limits of a duration", () => {
  assert.match(stepFiles().get("poll.md") ?? "", /`interval` +\| duration from 10ms to 7d/);
});

Deno.test("the page of a step describes each option, or links to a section that does", () => {
  const files = stepFiles();
  const sectionOf = (file: string, anchor: string) =>
    files.get(file)?.split(/^## /m).find((it) =>
      it.toLowerCase().replaceAll(" ", "-").startsWith(`${anchor}\n`)
    );
  for (const step of STEPS) {
    const page = `${step.name}.md`;
    const text = sectionOf(page, step.role) ?? files.get(page) ?? "";
    const lists = [...text.matchAll(/^- [\w ]*\[[\w ]+\]\((.*)#(.+)\): (.+)/gm)];
    for (const [name, { description }] of Object.entries(annotatedSchema(step).properties ?? {})) {
      // A list names the options that the step has, or after "all" those that it lacks.
      const linked = lists
        .filter(([, , , names = ""]) => names.startsWith("all") !== names.includes(`\`${name}\``))
        .flatMap(([, file, anchor = ""]) => sectionOf(file || page, anchor) ?? []);
      const hasRow = [text, ...linked].join("\n").split("\n").some((line) =>
        line.startsWith(`| \`${name}\` `) && line.includes(linkTemplates(description ?? ""))
      );
      assert.ok(hasRow, `${step.name} ${step.role}: ${name}`);
    }
  }
});
