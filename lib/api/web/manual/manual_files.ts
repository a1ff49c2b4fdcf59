/** The documents and pictures below `/manual`. A request only selects from lists; it names no file. */
import { readFile } from "node:fs/promises";
import type { PageFile } from "../../http/mod.ts";
import { PACKAGE_DIR } from "../../../base/mod.ts";
import {
  buildIndex,
  CONTENTS,
  listExamples,
  listPictures,
  listTopics,
  readPage,
  search,
  type SearchIndex,
  type Topic,
} from "../../manual/mod.ts";
import { HTML, toPageFile } from "../page_file.ts";
import { renderExample } from "./example_html.ts";
import { type Content, toDocument } from "./html.ts";
import { renderPage } from "./page_html.ts";
import { renderMatches } from "./search_html.ts";

export class ManualFiles {
  readonly #topics: readonly Topic[] = listTopics();
  readonly #pictures: readonly string[] = listPictures();
  readonly #examples: readonly string[] = listExamples();
  readonly #files = new Map<string, PageFile>();
  #index: Promise<SearchIndex> | undefined;

  /** Undefined if the manual has no such path. */
  async find(path: string, parameters: URLSearchParams): Promise<PageFile | undefined> {
    const name = path.slice("/manual/".length) || CONTENTS;
    const root = "../".repeat(path.split("/").length - 2) || "./";
    const query = parameters.get("search")?.trim();
    if (name === CONTENTS && query) {
      return toHtmlFile(root, renderMatches(root, query, search(await this.#getIndex(), query)));
    }
    const file = this.#files.get(path) ?? await this.#create(root, name);
    if (file !== undefined) this.#files.set(path, file);
    return file;
  }

  async #create(root: string, name: string): Promise<PageFile | undefined> {
    if (this.#pictures.includes(name)) {
      return toPageFile("image/png", await readFile(`${PACKAGE_DIR}/${name}`));
    }
    if (this.#examples.includes(name)) return toHtmlFile(root, renderExample(root, name));
    const names = [name, `steps/${name}`, `${name}-guide`];
    const [topic] = names.flatMap((wanted) => this.#topics.filter((it) => it.name === wanted));
    return topic && toHtmlFile(root, renderPage(root, await readPage(topic)));
  }

  /** After a failed read, the next search builds the index again. */
  #getIndex(): Promise<SearchIndex> {
    return this.#index ??= buildIndex(this.#topics).catch((error: unknown) => {
      this.#index = undefined;
      throw error;
    });
  }
}

function toHtmlFile(root: string, content: Content): PageFile {
  return toPageFile(HTML, new TextEncoder().encode(toDocument(root, content)));
}
