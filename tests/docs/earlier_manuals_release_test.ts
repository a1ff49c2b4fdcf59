// The commands and manifests in the manuals of earlier releases work with this version.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { Document, parseAllDocuments } from "yaml";
import { ROOT } from "../../scripts/program.ts";
import { RELEASE_0_8_0 } from "../cluster/released_program.ts";
import { programIn, runIn, runOn } from "../releases/release.ts";
import { run } from "../support/commands.ts";
import { needs } from "../support/needs/mod.ts";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { matches, stepsOf } from "./page.ts";
import { Session } from "./session.ts";

const COMMITS: Readonly<Record<string, string>> = { "0.8.0": RELEASE_0_8_0 };

/** Their commands need Docker or Kubernetes. */
const PLATFORM_PAGES: readonly string[] = ["docs/kubernetes.md", "docs/container-logs.md"];

/** By release and page: the exit codes of the commands that fail there, in their order. */
const FAILURES: Readonly<Record<string, readonly number[]>> = {
  "0.8.0 docs/once.md": [3],
  "0.8.0 docs/pipelines.md": [1],
  "0.8.0 docs/replace.md": [1],
  "0.8.0 docs/services.md": [124],
  "0.8.0 docs/testing.md": [1],
};

/** Text for people that has changed: a line of a manual, and the lines in its place. Output for programs must not change. */
const CHANGED_LINES: readonly (readonly [RegExp, string])[] = [
  // Tables have new columns at their end.
  [/^NODE .* MATCH INDEX.*|^\d .* leader +yes .*\d$/, "$&…"],
  [/^warning: dead letters of earlier runs wait.*/, "state/rejects.jsonl has 1 dead letter of…"],
  [/^sales: unchanged$/, "sales: no new rows"],
  // The responses of actions have a new field.
  [/^\{"pipeline_id":"orders"\}$/, '{"pipeline_id":"orders","message":"pipeline orders paused"}'],
  // The one change of data: `round(x, 2)` gives two digits after the point, which is the same number.
  [/(?<="gross":|gross: expected |gross: expected \d+, got )\d+(?=[},]|$)/g, "$&.00"],
];

/** The first key of a YAML block that shows a part of a pipeline. */
const PARTS: readonly string[] = ["spec", "source", "steps", "sink"];

/** A node refuses the sources that only a job runs: these two, and the query on the page about exports. */
const JOB_MANIFEST = /^ {2}source:\s+(download|sqlite):|^# docs\/export\.md$/m;

/** Returns the pages and YAML files of a release, by path. */
async function readManual(commit: string): Promise<Map<string, string>> {
  await needs("git-history");
  const git = (...args: string[]): Promise<string> => run("git", "-C", ROOT, ...args);
  const paths = await git("ls-tree", "-r", "--name-only", commit, "README.md", "docs", "config");
  const files = new Map<string, string>();
  for (const path of paths.split("\n")) {
    if (!/\.(md|yaml)$/.test(path) || path.startsWith("config/templates/")) continue;
    files.set(path, await git("show", `${commit}:${path}`));
  }
  return files;
}

function withChanges(lines: readonly string[]): string[] {
  return lines.flatMap((line) =>
    CHANGED_LINES.reduce((text, [old, now]) => text.replace(old, now), line).split("\n")
  );
}

async function runPage(page: string, expectedFailures: readonly number[] = []): Promise<void> {
  const failures: number[] = [];
  const session = await Session.open();
  try {
    for (const step of stepsOf(page)) {
      if (step.kind === "file") await session.save(step.name, step.text);
      else if (step.kind === "background") {
        const { text, expected } = step.command;
        const isReady = (lines: string[]): boolean => matches([...expected, "…"], lines);
        const lines = await session.start(text, isReady);
        assert.ok(isReady(lines), `$ ${text}\n${lines.join("\n")}`);
      } else {
        for (const { text, expected } of step.commands) {
          const { code, lines } = await session.runForCode(text);
          const printed = `$ ${text}\n${lines.join("\n")}`;
          if (code !== 0) failures.push(code);
          assert.ok(matches(expected, lines) || matches(withChanges(expected), lines), printed);
        }
      }
    }
  } finally {
    await session.close();
  }
  assert.deepEqual(failures, expectedFailures);
}

/** Returns undefined for other YAML, such as settings. */
function toManifest(document: Document): Document | undefined {
  const value = document.toJS() ?? {};
  if (value.apiVersion) return value.apiVersion.startsWith("conveyor.") ? document : undefined;
  if (!PARTS.includes(Object.keys(value)[0] ?? "")) return undefined;
  return new Document({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "part" },
    spec: { source: { generate: {} }, sink: { stdout: {} }, ...value.spec ?? value },
  });
}

/** The pipelines are disabled, since they name the hosts of examples. */
function collectManifests(files: ReadonlyMap<string, string>): Map<string, string> {
  const manifests = new Map<string, string>();
  for (const [path, text] of files) {
    const blocks = path.endsWith(".yaml")
      ? [text]
      : Array.from(text.matchAll(/^```yaml.*\n([^]*?)^```/gm), ([, block = ""]) => block);
    for (const document of blocks.flatMap((block) => [...parseAllDocuments(block)])) {
      const manifest = toManifest(document);
      if (manifest === undefined) continue;
      const { kind, metadata } = manifest.toJS();
      let name = `${kind}-${metadata.name}`;
      if (kind === "Pipeline") {
        name = `${metadata.name}-${manifests.size}`;
        manifest.setIn(["metadata", "name"], name);
        manifest.setIn(["spec", "enabled"], false);
      }
      manifests.set(name, `# ${path}\n${manifest}`);
    }
  }
  return manifests;
}

for (const [version, commit] of Object.entries(COMMITS)) {
  Deno.test(`the commands in the manual of ${version} keep their exit codes and output`, async (t) => {
    await needs("posix-shell", "dig", "curl", "jq");
    for (const [path, page] of await readManual(commit)) {
      if (!/^(README|docs\/.*)\.md$/.test(path) || PLATFORM_PAGES.includes(path)) continue;
      if (stepsOf(page).every(({ kind }) => kind === "file")) continue;
      await t.step(path, () => runPage(page, FAILURES[`${version} ${path}`]));
    }
  });

  Deno.test(`a node with the settings file of ${version} accepts the manifests in its manual`, () =>
    withTempDir(async (dir) => {
      const files = await readManual(commit);
      const manifests = collectManifests(files);
      assert.ok(manifests.size > 50, `${manifests.size} manifests`);
      for (const folder of ["jobs", "node"]) await Deno.mkdir(join(dir, folder));
      for (const [name, text] of manifests) {
        const folder = JOB_MANIFEST.test(text) ? "jobs" : "node";
        await Deno.writeTextFile(join(dir, folder, `${name}.yaml`), text);
      }
      await Deno.writeTextFile(join(dir, "router.yaml"), files.get("config/router.yaml")!);
      const program = programIn(dir);
      const { code, stderr } = await runIn(program, "validate", "-f", "jobs", "-f", "node");
      assert.equal(code, 0, stderr);
      const flags = ["--config=router.yaml"];
      const node = await TestNode.start({ dataDir: "data", flags, program });
      try {
        await runOn(node, program, "apply", "-f", "node");
      } finally {
        await node.crash();
      }
    }));
}
