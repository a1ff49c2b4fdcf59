/** What differs between the paths of the systems. */
import { compose, foldCase, looseKey } from "./name_keys.ts";

export type System = "linux" | "darwin" | "windows";

export type Dialect = {
  /** Converts what a user has typed or the system has returned. It leaves `.`, `..` and a last slash. */
  readonly toSlashes: (text: string) => string;
  /** The spelling of the system's own programs. */
  readonly toNative: (path: string) => string;
  /** `C:` or `//server/share` at the start of a path with slashes, or "". */
  readonly volumeOf: (path: string) => string;
  /** Equal for paths that name one file on the usual file system of the system. */
  readonly nameKey: (path: string) => string;
  /** Equal for names that the system's own wildcards do not distinguish. */
  readonly matchKey: (path: string) => string;
  /** Why the system would not store a file under exactly this name. The text follows "which". */
  readonly refuseName: (name: string) => string | undefined;
  /** Between the folders of a variable such as `PATH`. */
  readonly listSeparator: string;
};

const unchanged = (text: string): string => text;

const LINUX: Dialect = {
  toSlashes: unchanged,
  toNative: unchanged,
  volumeOf: () => "",
  nameKey: unchanged,
  matchKey: unchanged,
  refuseName: () => undefined,
  listSeparator: ":",
};

/** With any extension, these names are devices up to Windows 10. */
const DEVICE = /^(con|prn|aux|nul|conin\$|conout\$|(com|lpt)[1-9¹²³]) *(\.|$)/i;

const WINDOWS: Dialect = {
  toSlashes: (text) =>
    text.replaceAll("\\", "/")
      .replace(/^\/\/[?.]\/UNC\//i, "//")
      // `\\?\C:\a` is a long path, and `/C:/a` the path of a URL.
      .replace(/^(\/\/[?.])?\/(?=[a-z]:\/)/i, ""),
  toNative: (path) => path.replaceAll("/", "\\"),
  volumeOf: (path) => /^([a-z]:|\/\/[^/]+\/[^/]+)/i.exec(path)?.[0] ?? "",
  nameKey: foldCase,
  matchKey: foldCase,
  refuseName(name) {
    // After a colon, NTFS reads the name of a hidden stream.
    const [character] = /[<>:"|?*]|[^ -\uffff]/.exec(name) ?? [];
    if (character !== undefined) {
      return `has the character ${JSON.stringify(character)}, and Windows allows that in no name`;
    }
    if (/[. ]$/.test(name)) return "ends with a dot or a space, and Windows would drop that";
    return DEVICE.test(name) ? "Windows reserves for a device" : undefined;
  },
  listSeparator: ";",
};

export const DIALECTS: Readonly<Record<System, Dialect>> = {
  linux: LINUX,
  darwin: { ...LINUX, nameKey: looseKey, matchKey: compose },
  windows: WINDOWS,
};
