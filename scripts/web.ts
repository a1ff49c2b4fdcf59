/** Bundles the sources of the web page into `lib/api/web/files`. `deno task fix` runs it. */
import { fromFileUrl, join } from "@std/path";

const ROOT = fromFileUrl(new URL("..", import.meta.url));
const SOURCES = "lib/api/web/page";

/** File name of each bundle, and where it starts. */
export const BUNDLES = {
  "app.js": "main.tsx",
  "probe.js": "probe.ts",
  "app.css": "styles.css",
} as const;

const BANNER = `/* Generated from ${SOURCES} by "deno task fix". Do not edit. */\n`;

const EDITOR = "editor/main.ts";

/** Where the bundles of the page and its editor start, relative to the repository. */
export const PAGE_ENTRIES: readonly string[] = [...Object.values(BUNDLES), EDITOR]
  .map((entry) => join(SOURCES, entry));

export const FILES = join(ROOT, "lib/api/web/files");

/** Writes the bundles to `folder`. Throws if the sources are invalid. */
export async function bundlePage(folder: string): Promise<void> {
  for (const [output, entry] of Object.entries(BUNDLES)) {
    const path = join(folder, output);
    await bundleFile(entry, path);
    await Deno.writeTextFile(path, BANNER + await Deno.readTextFile(path));
  }
}

/** The editor is mostly its library, so it is built with the program and not checked in. */
export async function bundleEditor(): Promise<void> {
  // A node or another build can read the file meanwhile, so it is replaced in one step.
  const unfinished = join(ROOT, "dist", `editor-${Deno.pid}.js`);
  await bundleFile(EDITOR, unfinished);
  await Deno.rename(unfinished, join(FILES, "editor.js"));
}

async function bundleFile(entry: string, output: string): Promise<void> {
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [
      ...["bundle", "--quiet", "--platform=browser", "--minify"],
      ...[`--output=${output}`, join(SOURCES, entry)],
    ],
    cwd: ROOT,
    env: { NO_COLOR: "1" },
  }).output();
  if (!success) throw new Error(`cannot bundle ${entry}: ${new TextDecoder().decode(stderr)}`);
}

if (import.meta.main) {
  if (Deno.args.includes("--editor")) {
    await bundleEditor().catch(({ message }) =>
      console.error(`the page has no completion: ${message}`)
    );
  } else await Promise.all([bundlePage(FILES), bundleEditor()]);
}
