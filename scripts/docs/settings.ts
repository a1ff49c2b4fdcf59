// Writes the settings and flags into docs/configuration.md, and config/router.yaml. `deno task fix`
// runs it. The descriptions are in lib/base/config/schema.ts.

import { fromFileUrl } from "@std/path";
import {
  DEFAULT_CONFIG_FILE,
  type Flag,
  FLAGS,
  SECTIONS,
  type Setting,
  SETTINGS,
} from "../../lib/base/config/mod.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const PAGE = "docs/configuration.md";
const LINE_WIDTH = 100;

/** Returns the page with current tables. */
export function updatePage(page: string): string {
  return replaceSection(page, "settings", `${settingsTable()}\n\n${flagsTable()}`);
}

function settingsTable(): string {
  return markdownTable(
    ["Setting", "Default", "Allowed values", "Description"],
    SETTINGS.map((setting) => [
      `\`${setting.path}\``,
      setting.default === undefined ? "required" : `\`${toYaml(setting.default)}\``,
      setting.allowed.replace(/^an integer from /, ""),
      describe(setting),
    ]),
  );
}

function flagsTable(): string {
  const names = ({ name, short, value }: Flag) => {
    const long = value === undefined ? `--${name}` : `--${name} ${value}`;
    return short === undefined ? `\`${long}\`` : `\`-${short}\`, \`${long}\``;
  };
  return markdownTable(
    ["Flag of `run`", "Setting or effect"],
    FLAGS.map((flag) => [names(flag), flag.setting ? `\`${flag.setting}\`` : flag.help]),
  );
}

/** Returns config/router.yaml: every setting with its default and a comment. */
export function configFile(): string {
  const header = comment(
    `Settings of a node with their default values. ${DEFAULT_CONFIG_FILE} is read if it exists; ` +
      "--config FILE selects another file. Flags override environment variables " +
      "(CONVEYOR_SECTION__KEY), which override this file.",
    "",
  );
  const sections = SECTIONS.map(({ name, description }) => {
    const settings = SETTINGS.filter(({ section }) => section === name).map(fileEntry);
    return `${comment(description, "")}\n${name}:\n${settings.join("\n\n")}`;
  });
  return `${[header, ...sections].join("\n\n")}\n`;
}

function fileEntry(setting: Setting): string {
  const flag = FLAGS.find((one) => one.setting === setting.path);
  const value = setting.default === undefined
    ? `  # ${setting.key}: 1`
    : `  ${setting.key}: ${toYaml(setting.default)}`;
  return [
    comment(describe(setting, flag ? ` (--${flag.name})` : ""), "  "),
    comment(`Allowed: ${setting.allowed}`, "  "),
    value,
  ].join("\n");
}

function describe({ description, details }: Setting, suffix = ""): string {
  return `${description}${suffix}. ${details}`.trimEnd();
}

function toYaml(value: NonNullable<Setting["default"]>): string {
  return typeof value === "string" && /^[\w./:-]+$/.test(value) ? value : JSON.stringify(value);
}

/** Wraps words into comment lines. */
function comment(text: string, indent: string): string {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const extended = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && extended.length <= LINE_WIDTH) lines[lines.length - 1] = extended;
    else lines.push(`${indent}# ${word}`);
  }
  return lines.join("\n");
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(DEFAULT_CONFIG_FILE, configFile());
  try {
    Deno.writeTextFileSync(PAGE, updatePage(Deno.readTextFileSync(PAGE)));
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
