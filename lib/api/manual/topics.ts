/** A topic is a page of the manual under the name that `help` and the web page give it. */
import { readdirSync } from "node:fs";
import { PACKAGE_DIR } from "../../base/mod.ts";

export type Topic = {
  readonly name: string;
  /** Relative to the package. */
  readonly path: string;
};

/** The topic that lists all others. */
export const CONTENTS = "manual";

const CHANGELOG = "CHANGELOG.md";

/** The pages that are not named after their file. `help copy` is the help of that command. */
const NAMES: ReadonlyMap<string, string> = new Map([
  ["docs/README.md", CONTENTS],
  ["docs/steps/README.md", "steps"],
  [CHANGELOG, "changelog"],
  ["docs/backup.md", "backup-guide"],
  ["docs/cluster.md", "cluster-guide"],
  ["docs/copy.md", "copy-guide"],
  ["docs/once.md", "once-guide"],
  ["docs/register.md", "register-guide"],
]);

/** Undefined if the file is no page of the manual. */
export function topicNameOf(path: string): string | undefined {
  return NAMES.get(path) ?? /^docs\/(.+)\.md$/.exec(path)?.[1];
}

export function listTopics(): Topic[] {
  const paths = [...listFolder("docs", ".md"), ...listFolder("docs/steps", ".md"), CHANGELOG];
  return paths.map((path) => ({ name: topicNameOf(path) ?? path, path }));
}

/** Also finds a step without `steps/`, and a page by the path that older releases cite. */
export function findTopic(topics: readonly Topic[], given: string): Topic | undefined {
  const wanted = topicNameOf(given) ?? given.toLowerCase();
  return topics.find(({ name }) => name === wanted) ??
    topics.find(({ name }) => name === `steps/${wanted}`);
}

export function listPictures(): string[] {
  return listFolder("docs/images", ".png");
}

/** Returns sorted paths, relative to the package. */
export function listFolder(folder: string, extension: string): string[] {
  return readdirSync(`${PACKAGE_DIR}/${folder}`)
    .filter((name) => name.endsWith(extension))
    .sort()
    .map((name) => `${folder}/${name}`);
}
