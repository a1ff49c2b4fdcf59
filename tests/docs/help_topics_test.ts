// A reader who has only the installed program can follow every reference to the manual.

import assert from "node:assert/strict";
import { join } from "@std/path";
import {
  DEPLOYMENT_FILES,
  findExampleFiles,
  listTopics,
  resolveLink,
} from "../../lib/api/manual/mod.ts";
import { COMMANDS } from "../../lib/app/cli/command_table.ts";
import { run } from "../../lib/app/cli/fixtures_test.ts";
import { commandHelp, programHelp } from "../../lib/app/cli/help.ts";
import { filesBelow } from "../../scripts/files.ts";
import { ROOT } from "../../scripts/program.ts";
import { read } from "./commands.ts";
import { linksOf } from "./page.ts";

/** `help TOPIC [SECTION]` in quotes or parentheses, or after the name of the program. */
const CITATION =
  /(?:["`(]|conveyor-etl-router |\} )help ([a-z](?:[\w./@-]*\w)?(?: [a-z\d][\w-]*)?)/g;
const PATH_OF_DOCS = /(?<![\w/])docs\/\S*/g;
const COMMENT = /^\s*(?:\/\*[^]*?\*\/|\/\/.*)/gm;

/** Pages cite these for contributors. No instruction depends on them. */
const ONLY_IN_REPOSITORY: readonly string[] = [
  "CONTRIBUTING.md",
  "lib/base/limits",
  "lib/connectors",
  "tests/conformance",
  "tests/platform/README.md",
];

/** Returns the source without comments, the shipped files and the help, by their origin. */
async function readMessages(): Promise<Map<string, string>> {
  const texts = new Map([["--help", [programHelp(), ...COMMANDS.map(commandHelp)].join("\n")]]);
  const sources = filesBelow(join(ROOT, "lib"), ROOT)
    .filter((file) => /(?<!_test)\.tsx?$/.test(file) && file !== "lib/api/manual/topics.ts");
  for (const file of ["main.ts", ...sources]) {
    texts.set(file, (await read(file)).replace(COMMENT, ""));
  }
  const templates = filesBelow(join(ROOT, "config/templates"), ROOT);
  for (const file of [...templates, ...["config", "proto"].flatMap(findExampleFiles)]) {
    texts.set(file, await read(file));
  }
  return texts;
}

const MESSAGES = await readMessages();

Deno.test("every `help TOPIC` in a message or a printed page exists", async () => {
  const texts = new Map(MESSAGES);
  for (const { name, path } of listTopics()) texts.set(path, (await run(["help", name])).out);
  const origins = new Map<string, string>();
  for (const [origin, text] of texts) {
    for (const [, cited = ""] of text.matchAll(CITATION)) origins.set(cited, origin);
  }
  assert.ok(origins.has("cluster-guide new-addresses") && origins.size > 100);
  const broken: string[] = [];
  for (const [cited, origin] of origins) {
    const [name = "", ...section] = cited.split(" ");
    // The help of a command ignores further arguments.
    const isCommand = ["run", "quickstart", ...COMMANDS.map((it) => it.name)].includes(name);
    const exists = isCommand
      ? section.length === 0
      : (await run(["help", name, ...section])).code === 0;
    if (!exists) broken.push(`${origin}: help ${cited}`);
  }
  assert.deepEqual(broken, []);
});

Deno.test("no message cites a path of docs/", () => {
  const cited = [...MESSAGES].flatMap(([origin, text]) =>
    (text.match(PATH_OF_DOCS) ?? []).map((path) => `${origin}: ${path}; cite \`help TOPIC\``)
  );
  assert.deepEqual(cited, []);
});

Deno.test("the files that pages link to ship with the program", async () => {
  for (const topic of listTopics()) {
    for (const { target } of linksOf(await read(topic.path))) {
      const link = resolveLink(topic, target);
      const isMissing = link.kind === "source" && !ONLY_IN_REPOSITORY.includes(link.path);
      assert.ok(!isMissing, `${topic.path} links to ${target}, which is not shipped`);
    }
  }
  const files = filesBelow(join(ROOT, "config/deploy"), ROOT).filter((it) => !it.endsWith(".env"));
  assert.deepEqual(DEPLOYMENT_FILES, files);
});

Deno.test("the contents and the list of steps lead to every topic", async () => {
  const lists = (await run(["help", "manual"])).out + (await run(["help", "steps"])).out;
  const unlisted = listTopics().filter(({ name }) =>
    !new RegExp(`\\(help ${name}[ )]`).test(lists)
  );
  assert.deepEqual(unlisted, []);
});
