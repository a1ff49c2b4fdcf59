/** The third-party notices of a build, from the files of its packages. */
import { join } from "@std/path";
import type { BundledPackage } from "./bundled_packages.ts";

/**
 * The packages that declare a license without including its text, each with a remark on its origin. Their notice
 * has the copyright comments of their code, and the standard terms.
 */
const WITHOUT_TEXT: Readonly<Record<string, string>> = {
  "@aws-sdk/credential-provider-http": "A part of the AWS SDK for JavaScript.",
  "@aws-sdk/credential-provider-login": "A part of the AWS SDK for JavaScript.",
  "@aws-sdk/nested-clients": "A part of the AWS SDK for JavaScript.",
  "@redis/client": "A part of node-redis.",
  "deno-std":
    "A repackaging for npm of the Deno standard library (@std/cli, @std/path, @std/yaml).",
  "xz-decompress": "A decoder of the xz format.",
};

/** Finds the standard terms of a license in the text of another package. */
const TERMS: Readonly<Record<string, RegExp>> = {
  "MIT": /Permission is hereby granted.*?DEALINGS\s+IN\s+THE\s+SOFTWARE\./s,
  "Apache-2.0": /Apache License\s+Version 2\.0, January.*?END OF TERMS AND CONDITIONS/s,
};

const NOTICE_FILE = /^(licen[cs]e|copying|notice|copyright)/i;
const README_SECTION = /^#+ *licen[cs]e\s+(.*?copyright.*?)(?=^#|(?![^]))/ims;
const COPYRIGHT_COMMENT = /^(?:\/\/| \*) (.*(?:Copyright|License:).*)$/gm;
const RULE = "=".repeat(80);

const INTRODUCTION = `Third-party notices of conveyor-etl-router

The program and its web page contain code of the packages below.`;

const RUNTIME =
  `The single file and the container image contain the Deno runtime. The npm package installs it.
Deno contains V8 (BSD-3-Clause), SQLite (public domain) and Rust crates, which have their own licenses:
https://github.com/denoland/deno/tree/v${Deno.version.deno}
The image also contains the shared libraries that Deno needs, unchanged from the system that built it:
the GNU C Library (LGPL-2.1-or-later) and libgcc (GPL-3.0-or-later WITH GCC-exception-3.1).
Their notices and license texts are in the folder /licenses of the image.

Copyright the Deno authors`;

/** Packages with the same text share a section. Throws if a package has no notice. */
export function formatNotices(packages: readonly BundledPackage[]): string {
  const texts = new Map(packages.map((it) => [it, readOwnText(it)]));
  const allTexts = [...texts.values()].join("\n");
  const byText = Map.groupBy(packages, (it) => texts.get(it) || composeText(it, allTexts));
  const sections = Array.from(byText, ([text, group]) => {
    const titles = group.map(({ name, version, license }) => `${name} ${version} (${license})`);
    return formatSection(titles, text);
  });
  const runtime = `${RUNTIME}\n\n${findTerms("MIT", allTexts)}`;
  const runtimeSection = formatSection([`Deno ${Deno.version.deno} (MIT)`], runtime);
  return `${[INTRODUCTION, runtimeSection, ...sections].join("\n\n")}\n`;
}

function formatSection(titles: readonly string[], text: string): string {
  return [RULE, ...titles, RULE, "", text].join("\n");
}

/** Returns the license files of a package, or else that section of its README. Empty if it has neither. */
function readOwnText({ folder }: BundledPackage): string {
  const names = [...Deno.readDirSync(folder)].filter(({ isFile }) => isFile)
    .map(({ name }) => name).sort();
  const read = (name: string): string =>
    Deno.readTextFileSync(join(folder, name)).replaceAll("\r\n", "\n").trim();
  const files = names.filter((name) => NOTICE_FILE.test(name));
  if (files.length > 0) return files.map(read).join("\n\n").trim();
  const readme = names.find((name) => /^readme/i.test(name));
  return (readme && README_SECTION.exec(read(readme))?.[1]?.trim()) ?? "";
}

function composeText(bundled: BundledPackage, allTexts: string): string {
  const { name, version, license, author, modules } = bundled;
  const remark = WITHOUT_TEXT[name];
  if (remark === undefined) {
    throw new Error(
      `${name} ${version} is bundled, but has no license text; ` +
        "check its license, and add it to WITHOUT_TEXT in scripts/notices/notices.ts",
    );
  }
  const comments = modules.flatMap((path) =>
    Array.from(Deno.readTextFileSync(path).matchAll(COPYRIGHT_COMMENT), ([, line]) => line)
  );
  const authors = author === undefined ? [] : [`Author of the package: ${author}`];
  return [remark, ...authors, ...new Set(comments), "", findTerms(license, allTexts)].join("\n");
}

function findTerms(license: string | undefined, allTexts: string): string {
  const terms = TERMS[license ?? ""]?.exec(allTexts)?.[0];
  if (terms === undefined) throw new Error(`no bundled package has the terms of ${license}`);
  return terms;
}
