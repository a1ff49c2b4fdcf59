import { existsSync, readFileSync } from "node:fs";
import type { PageFile } from "../http/mod.ts";
import { PACKAGE_DIR } from "../../base/mod.ts";
import type { ManualFiles } from "./manual/manual_files.ts";
import { HTML, toPageFile } from "./page_file.ts";

/** Where the files are, in the source tree and in a compiled binary. */
const FOLDER = `${PACKAGE_DIR}/lib/api/web/files`;

const DOCUMENT = "index.html";
/** Not checked in: without a build, the page has a plain text field. */
const EDITOR = "editor.js";

const CONTENT_TYPES = {
  [DOCUMENT]: HTML,
  "app.js": "text/javascript; charset=utf-8",
  [EDITOR]: "text/javascript; charset=utf-8",
  "probe.js": "text/javascript; charset=utf-8",
  "app.css": "text/css; charset=utf-8",
  "icon.svg": "image/svg+xml",
} as const;

type FileName = keyof typeof CONTENT_TYPES;

/** Addresses of the page. Its script shows what the rest of the path names. */
const PAGE_PATH = /^\/(?:(?:pipelines|jobs|dead-letters|services|cluster|apply)(?:\/.*)?)?$/;

/** Reads each file when it is first requested: most nodes never serve the page. */
export class PageFiles {
  readonly #files = new Map<FileName, PageFile>();
  #manual: ManualFiles | undefined;

  /** Undefined if the page has no such path. */
  find(path: string): PageFile | undefined {
    if (PAGE_PATH.test(path)) return this.#readDocument(path.split("/").length - 2);
    const name = path.slice(1);
    if (name === EDITOR && !existsSync(`${FOLDER}/${name}`)) return undefined;
    return Object.hasOwn(CONTENT_TYPES, name) ? this.#read(name as FileName) : undefined;
  }

  /** The first request loads the manual's code and its Markdown library. */
  async findInManual(path: string, parameters: URLSearchParams): Promise<PageFile | undefined> {
    const { ManualFiles } = await import("./manual/manual_files.ts");
    this.#manual ??= new ManualFiles();
    return await this.#manual.find(path, parameters);
  }

  /** Its links are relative, so that the page also works below a path of a reverse proxy. */
  #readDocument(depth: number): PageFile {
    const document = this.#read(DOCUMENT);
    if (depth === 0) return document;
    const html = new TextDecoder().decode(document.bytes);
    return toPageFile(
      HTML,
      new TextEncoder().encode(html.replaceAll('="./', `="${"../".repeat(depth)}`)),
    );
  }

  #read(name: FileName): PageFile {
    return this.#files.getOrInsertComputed(
      name,
      () => toPageFile(CONTENT_TYPES[name], readFileSync(`${FOLDER}/${name}`)),
    );
  }
}
