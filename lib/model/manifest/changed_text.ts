/** Warns of text that YAML has changed, such as `007` to 7. Released manifests rely on the value, so it stays. */
import { formatPath, valueAt } from "../../base/config/mod.ts";
import type { ManifestError } from "./manifest_error.ts";
import type { Path } from "./paths.ts";
import { NO_MERGE, type YamlDocument } from "./yaml.ts";

/** Whether the option at `path` turns a value of this type into a string. */
type TakesAsText = (path: Path, type: string) => boolean;

/** Checks the options at `base`. Also warns of `<<`, which a service receives as a setting. */
export function findChangedText(
  document: YamlDocument,
  base: Path,
  takesAsText: TakesAsText,
): ManifestError[] {
  const warnings: ManifestError[] = [];
  const warn = (path: Path, text: string, meaning: unknown): void => {
    const message = `YAML reads ${text} as ${meaning}; to keep the text, write "${text}"`;
    warnings.push({ ...document.locationOf(path), path: formatPath(path), message });
  };
  const check = (path: Path): void => {
    const value = valueAt(document.value, path);
    const verbatim = valueAt(document.verbatim, path);
    if (value === verbatim) return;
    if (typeof verbatim === "string") {
      const isText = /^0\d/.test(verbatim) || takesAsText(path.slice(base.length), typeof value);
      if (isText) warn(path, verbatim, value);
      return;
    }
    for (const key of Object.keys(Object(verbatim))) {
      if (key in Object(value)) check([...path, Array.isArray(value) ? Number(key) : key]);
      else warn(path, key, "another name");
    }
  };
  check(base);
  const merge = [...base, "<<"];
  if (typeof valueAt(document.value, merge) === "object") {
    warnings.push({ ...document.keyLocationOf(merge), path: formatPath(merge), message: NO_MERGE });
  }
  return warnings;
}
