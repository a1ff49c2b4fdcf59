import type { RecordSet } from "../record_set.ts";

type Emoji = {
  label: string;
  hexcode?: unknown;
  emoji: string;
  version: number;
  tags?: string[];
  display?: { title: string };
};

const LOCALES = ["bn", "hi", "ja", "ko", "ru", "th", "uk", "zh"] as const;

export const EMOJI: RecordSet<Emoji> = {
  name: "emoji",
  title: "names of emoji in eight languages, with much text that is not ASCII",
  npmPackage: { name: "emojibase-data", version: "18.0.0" },
  lines: 360_000,
  extract: (readJson) => LOCALES.flatMap((locale) => readJson<Emoji[]>(`${locale}/data.json`)),
  jobs: {
    filter: {
      steps: [{ filter: 'record.json.version < 12 && record.json.label != "кулак"' }],
      mapping: 'root = if this.version >= 12 || this.label == "кулак" { deleted() }',
      script: (emoji) => emoji.version < 12 && emoji.label !== "кулак" ? emoji : undefined,
    },
    keep: {
      steps: [{ keep: ["label", "tags", "emoji"] }],
      mapping: `root.label = this.label
root.tags = this.tags | deleted()
root.emoji = this.emoji`,
      script: ({ label, tags, emoji }) => ({ label, tags, emoji }),
    },
    edit: {
      steps: [
        { set: { "display.title": 'record.json.emoji + " " + record.json.label' } },
        { remove: ["hexcode"] },
      ],
      mapping: `root = this
root.display.title = this.emoji + " " + this.label
root.hexcode = deleted()`,
      script(emoji) {
        emoji.display = { title: `${emoji.emoji} ${emoji.label}` };
        emoji.hexcode = undefined;
        return emoji;
      },
    },
  },
};
