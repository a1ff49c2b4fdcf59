import { basename } from "../../../base/paths/mod.ts";
import { findExampleFiles } from "../../manual/mod.ts";
import { addressOf, codeBlock, type Content, escapeHtml, link, list } from "./html.ts";

/**
 * Shows the command that saves an example, never its content. The manual needs no token, and in a
 * clone these files can be the node's own settings.
 */
export function renderExample(root: string, path: string): Content {
  const files = findExampleFiles(path);
  const isFile = files.includes(path);
  const html = `<h1>${escapeHtml(path)}</h1>
<p>The program has this ${isFile ? "file" : "folder"}. To save a copy, run:</p>
${codeBlock(`conveyor-etl-router help ${path} --save ${isFile ? "." : basename(path)}`)}
${isFile ? "" : list(files.map((file) => link(addressOf(root, file), escapeHtml(file))))}`;
  return { title: path, html };
}
