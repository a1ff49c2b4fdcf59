import { SLASH_PATHS } from "../../base/paths/mod.ts";
import { findExampleFiles } from "./examples.ts";
import { type Topic, topicNameOf } from "./topics.ts";

export type LinkTarget =
  | { readonly kind: "topic"; readonly name: string; readonly anchor: string | undefined }
  | { readonly kind: "website"; readonly url: string }
  | { readonly kind: "picture"; readonly path: string }
  | { readonly kind: "example"; readonly path: string }
  /** A file that only the repository has, such as a test. */
  | { readonly kind: "source"; readonly path: string };

/** Returns where a link on the page `from` leads. */
export function resolveLink(from: Topic, href: string): LinkTarget {
  if (/^https?:\/\//.test(href)) return { kind: "website", url: href };
  const [file = "", anchor] = href.split("#");
  const { dirname, join } = SLASH_PATHS;
  const path = file === "" ? from.path : join(dirname(from.path), file);
  const name = topicNameOf(path);
  if (name !== undefined) return { kind: "topic", name, anchor };
  if (path.endsWith(".png")) return { kind: "picture", path };
  return { kind: findExampleFiles(path).length > 0 ? "example" : "source", path };
}
