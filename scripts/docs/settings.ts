// Writes the settings and flags into docs/configuration.md, and config/router.yaml. `deno task fix`
// runs it. The descriptions are in lib/base/config/schema.ts.

import { fromFileUrl } from "@std/path";
import {
  DEFAULT_CONFIG_FILE,
  FLAGS,
  SECTIONS,
  type Setting,
  SETTINGS,
} from "../../lib/base/config/mod.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const PAGE = "docs/configuration.md";
const LINE_WIDTH = 100;

/** The parts of allowed values that the page explains once, or that need no words in a table. */
const SAID_IN_INTRODUCTION =
  /^(an integer from|one of|empty, or) |the path of |, such as [^;]*; port 0 selects a free port/g;

/** The guides that say what the details of these settings do. The settings file keeps the details. */
const GUIDES: Readonly<Record<string, string>> = {
  "node.pipelines_dir": "pipelines.md#directories-of-manifests",
  "records.max_dead_letter_bytes": "records.md#dead-letters",
  "records.max_dead_letters_in_a_row": "records.md#dead-letters-in-a-row",
  "jobs.max_runs": "jobs.md#where-a-run-happens",
  "grpc.max_unread_bytes": "services.md#a-client-that-does-not-read",
  "http.hostnames": "http-api.md#signing-in",
  "dns.allowed_networks": "discovery.md#other-hosts",
  "dns.allow_stale": "discovery.md#dns",
  "security.admin_token_file": "security.md#tokens-and-roles",
  "security.insecure": "security.md",
  "steps.paths": "security.md#what-a-pipeline-can-reach",
  "steps.listen": "steps/socket.md",
  "limits.max_state_bytes": "operations.md#the-size-of-the-state",
  "limits.memory_threshold": "limits.md#memory",
  "retention.files_secs": "steps/file.md#files-that-are-gone",
  "alerts.url": "alerts.md#get-notified",
  "alerts.format": "alerts.md#receivers",
  "alerts.heartbeat_url": "alerts.md#get-notified",
};

/** Returns the page with the current table. */
export function updatePage(page: string): string {
  return replaceSection(page, "settings", settingsTable());
}

/** The settings that replace the TLS files for one port share a row. */
function settingsTable(): string {
  const groups = Map.groupBy(SETTINGS, (setting) => portOf(setting) ?? setting.path);
  const rows = [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((setting) => [
      group.flatMap(namesOf).map((name) => `\`${name}\``).join(", "),
      setting.default === undefined ? "required" : `\`${toYaml(setting.default)}\``,
      setting.allowed.replaceAll(SAID_IN_INTRODUCTION, ""),
      group.length > 1 ? `Replace these files for ${portOf(setting)}.` : summarize(setting),
    ])
  );
  return markdownTable(["Setting and flag", "Default", "Allowed values", "Description"], rows);
}

function summarize(setting: Setting): string {
  const guide = GUIDES[setting.path];
  return guide === undefined ? describe(setting) : `${setting.description}. [Guide](${guide})`;
}

function portOf({ description }: Setting): string | undefined {
  return /^Replaces tls\.\w+ for (.+)/.exec(description)?.[1];
}

function namesOf({ path }: Setting): string[] {
  const flag = FLAGS.find(({ setting }) => setting === path);
  if (flag === undefined) return [path];
  return [path, `--${flag.name}`, ...flag.short === undefined ? [] : [`-${flag.short}`]];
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
