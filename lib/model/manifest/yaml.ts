/**
 * YAML documents with the line of every value. The `yaml` package keeps positions and limits alias
 * expansion; `@std/yaml`, which reads the settings file, does neither.
 */
import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  LineCounter,
  type Node,
  parseAllDocuments,
  type ParsedNode,
  type Scalar,
  visit,
  type YAMLParseError,
} from "yaml";
import { MANIFEST_LIMITS } from "../../base/mod.ts";
import { formatName, formatPath } from "../../base/config/mod.ts";
import type { Location, ManifestError } from "./manifest_error.ts";

type Path = readonly PropertyKey[];

export type YamlDocument = {
  readonly value: unknown;
  /** `value` with each scalar as its text, such as `007` for 7. */
  readonly verbatim: unknown;
  /** Location of the value at `path`, or of its closest existing parent. */
  readonly locationOf: (path: Path) => Location;
  /** Location of the last key of `path`. */
  readonly keyLocationOf: (path: Path) => Location;
  /** Whether a comma within its own brackets has ended the value, as in `{ a: f(x, y) }`. */
  readonly isCutAtComma: (path: Path) => boolean;
};

type YamlFile = {
  /** The valid documents. */
  readonly documents: readonly YamlDocument[];
  readonly errors: readonly ManifestError[];
};

export function readYaml(file: string, content: string): YamlFile {
  try {
    // The package does not take CR alone for a line break, as YAML does.
    return readDocuments(file, content.replaceAll(/\r(?!\r?\n)/g, "\n"));
  } catch (error) {
    // The parser is recursive: deep nesting overflows the stack.
    if (!(error instanceof RangeError)) throw error;
    return { documents: [], errors: [{ file, line: 1, path: "", message: TOO_DEEP }] };
  }
}

const TOO_DEEP = `exceeds the limit of ${MANIFEST_LIMITS.depth} nested levels`;
export const NO_MERGE =
  "merge keys are not supported; repeat the fields, or use an alias for a whole value";
const DUPLICATE_KEY = "duplicate key";

function readDocuments(file: string, content: string): YamlFile {
  const lines = new LineCounter();
  const parsed = parseAllDocuments(content, {
    lineCounter: lines,
    prettyErrors: false,
    // The package's check takes quadratic time. `checkStructure` does it in linear time.
    uniqueKeys: false,
    logLevel: "silent",
  });
  const documents: YamlDocument[] = [];
  const errors: ManifestError[] = [];
  const lineAt = (offset: number) => Math.max(1, lines.linePos(offset).line);
  for (const document of Array.isArray(parsed) ? parsed : []) {
    const check = checkDocument(file, content, document, lineAt);
    errors.push(...check.errors);
    if (!check.isReadable || isEmpty(document)) continue;
    const value = toValue(document);
    if (value.ok) documents.push(createDocument(file, content, document, value.value, lineAt));
    else errors.push({ file, line: lineAt(document.range[0]), path: "", message: value.error });
  }
  return { documents, errors };
}

/** The parser gives a null without text for a final `---`, and for a document of comments. */
function isEmpty({ contents }: Document.Parsed): boolean {
  return contents === null ||
    (isScalar(contents) && contents.value === null && contents.source === "");
}

function checkDocument(
  file: string,
  content: string,
  document: Document.Parsed,
  lineAt: (offset: number) => number,
): { readonly errors: readonly ManifestError[]; readonly isReadable: boolean } {
  if (document.errors.length > 0) {
    const { message, offset } = describeSyntaxError(content, document.errors);
    return { errors: [{ file, line: lineAt(offset), path: "", message }], isReadable: false };
  }
  const indicator = findIndicator(document);
  if (indicator !== undefined) {
    const message = `invalid YAML: ${beginsWith(indicator.character)}`;
    const line = lineAt(indicator.offset);
    return { errors: [{ file, line, path: "", message }], isReadable: false };
  }
  const errors: ManifestError[] = [];
  checkStructure(document.contents, [], (node, path, message) => {
    errors.push({ file, line: lineAt(node.range?.[0] ?? 0), path: formatPath(path), message });
  });
  return { errors, isReadable: errors.every(({ message }) => message === DUPLICATE_KEY) };
}

type Indicator = { readonly character: string; readonly offset: number };

/** The first value that YAML takes for a tag or an alias, although it is meant as a string. */
function findIndicator(document: Document.Parsed): Indicator | undefined {
  const tag = document.warnings.find(({ code }) => code === "TAG_RESOLVE_FAILED");
  if (tag !== undefined) return { character: "!", offset: tag.pos[0] };
  const anchors = new Set<string>();
  let found: Indicator | undefined;
  visit(document, {
    Node(_, node) {
      if (node.anchor !== undefined) anchors.add(node.anchor);
      const isUnknownAlias = isAlias(node) && !anchors.has(node.source);
      if (!isUnknownAlias && node.tag !== "!") return undefined;
      found = { character: isUnknownAlias ? "*" : "!", offset: node.range?.[0] ?? 0 };
      return visit.BREAK;
    },
  });
  return found;
}

function beginsWith(character: string): string {
  return `a value begins with ${character}; put it in quotes`;
}

const QUOTED = /"(?:[^"\\]|\\.)*"|'[^']*'/g;
/** A value without quotes whose first character has a meaning in YAML. */
const INDICATOR_VALUE =
  /(?:: +|^ *- +|[[,] *)([*%@`!]|[|>](?![-+\d]* *(?:#.*)?$)|,(?= *(?:[,}]|$)))/;

/** Start of V8's message, which the parser reports as a syntax error. */
const STACK_OVERFLOW = "Maximum call stack";

const INDENTATION = "wrong indentation; items of a list or map start at the same column";
const UNQUOTED = 'a value contains ": " or " ? "; put it in quotes';

/**
 * Describes the first error; the others are mostly its consequences. The parser explains common mistakes
 * in terms of YAML's grammar.
 */
function describeSyntaxError(
  content: string,
  errors: readonly YAMLParseError[],
): { readonly message: string; readonly offset: number } {
  if (errors.some(({ message }) => message.startsWith(STACK_OVERFLOW))) {
    return { message: TOO_DEEP, offset: 0 };
  }
  const [first] = errors;
  const offset = first?.pos[0] ?? 0;
  const invalid = (problem: string, at = offset) => ({
    message: `invalid YAML: ${problem}`,
    offset: at,
  });
  const [line = ""] = content.slice(content.lastIndexOf("\n", offset - 1) + 1).split(/\r?\n/, 1);
  const [, character] = INDICATOR_VALUE.exec(line.replaceAll(QUOTED, '""')) ?? [];
  if (character !== undefined) return invalid(beginsWith(character));
  switch (first?.code) {
    case "BLOCK_IN_FLOW":
      return invalid(UNQUOTED);
    case "BLOCK_AS_IMPLICIT_KEY": {
      // A "key" of several lines ends with the line that is indented wrongly.
      const key = errors.find(({ code }) => code === "MULTILINE_IMPLICIT_KEY");
      return key === undefined ? invalid(UNQUOTED) : invalid(INDENTATION, key.pos[1] - 1);
    }
    case "BAD_INDENT":
      return invalid(first.message.startsWith("All ") ? INDENTATION : first.message);
    default:
      return invalid(first?.message.split("\n")[0] ?? "");
  }
}

type Report = (node: Node, path: Path, message: string) => void;

/** Checks for duplicate and invalid keys, and for deep nesting. The `config` of a service can have the key `<<`. */
function checkStructure(node: unknown, path: Path, report: Report): void {
  if (!isCollection(node)) return;
  if (path.length >= MANIFEST_LIMITS.depth) return report(node, path.slice(0, 3), TOO_DEEP);
  const seen = new Set<string>();
  for (const [i, item] of node.items.entries()) {
    if (!isPair(item)) {
      checkStructure(item, [...path, i], report);
      continue;
    }
    const { key, value } = item;
    if (!isNode(key)) continue;
    const name = isScalar(key) ? String(key.value) : undefined;
    const keyPath = [...path, formatName(name ?? "?")];
    if (name === undefined) report(key, path, "keys must be strings");
    else if (name === "__proto__") report(key, keyPath, "is not a valid key");
    else if (isMerge(key, value) && !path.includes("config")) report(key, keyPath, NO_MERGE);
    else if (seen.has(name)) report(key, keyPath, DUPLICATE_KEY);
    if (name !== undefined) seen.add(name);
    checkStructure(value, keyPath, report);
  }
}

function isMerge(key: Node, value: unknown): boolean {
  return isScalar(key) && key.type === "PLAIN" && key.value === "<<" && !isScalar(value);
}

type Value = { readonly ok: true; readonly value: unknown } | {
  readonly ok: false;
  readonly error: string;
};

/** Converts a document to plain values. The expansion of aliases is limited. */
function toValue(document: Document.Parsed): Value {
  try {
    // The package also counts the anchor.
    const value: unknown = document.toJS({ maxAliasCount: MANIFEST_LIMITS.aliasedValues + 1 });
    return { ok: true, value };
  } catch (error) {
    if (!(error instanceof ReferenceError)) throw error;
    const isTooLarge = /excessive alias/i.test(error.message);
    const message = isTooLarge
      ? `aliases expand to more than ${MANIFEST_LIMITS.aliasedValues} values`
      : `invalid YAML: ${error.message}`;
    return { ok: false, error: message };
  }
}

/** Undefined if every scalar has the text of its value. */
function toVerbatim(document: Document.Parsed): unknown {
  const values = new Map<Scalar, unknown>();
  visit(document, {
    Scalar(_, node) {
      const { value, source } = node;
      const isConverted = typeof value === "number" || typeof value === "boolean";
      if (isConverted && source !== String(value)) values.set(node, value);
    },
  });
  if (values.size === 0) return undefined;
  for (const node of values.keys()) node.value = node.source;
  // `toValue` has checked the number of aliases.
  const verbatim: unknown = document.toJS({ maxAliasCount: -1 });
  for (const [node, value] of values) node.value = value;
  return verbatim;
}

function createDocument(
  file: string,
  content: string,
  document: Document.Parsed,
  value: unknown,
  lineAt: (offset: number) => number,
): YamlDocument {
  const start = document.contents?.range[0] ?? 0;
  const locate = (node: Node | ParsedNode | undefined): Location => ({
    file,
    line: lineAt(node?.range?.[0] ?? start),
  });
  return {
    value,
    verbatim: toVerbatim(document) ?? value,
    locationOf: (path) => locate(findNode(document.contents, path).node),
    keyLocationOf: (path) => {
      const { node, key } = findNode(document.contents, path);
      return locate(key ?? node);
    },
    isCutAtComma: (path) => {
      const { node } = findNode(document.contents, path);
      if (!isScalar(node) || node.type !== "PLAIN") return false;
      const text = String(node.value);
      const isOpen = text.split("(").length > text.split(")").length;
      return isOpen && content.slice(node.range?.[1]).trimStart().startsWith(",");
    },
  };
}

/** Returns the node at `path`, or its closest existing parent, and the key of that node. */
function findNode(
  root: Node | null,
  path: Path,
): { node: Node | undefined; key: Node | undefined } {
  let node = root ?? undefined;
  let key: Node | undefined;
  for (const part of path) {
    if (!isCollection(node)) break;
    const pair = isMap(node)
      ? node.items.find((item) => isScalar(item.key) && String(item.key.value) === String(part))
      : undefined;
    const next: unknown = pair === undefined ? node.get(part, true) : pair.value ?? pair.key;
    if (!isNode(next)) break;
    key = pair !== undefined && isNode(pair.key) ? pair.key : undefined;
    node = next;
  }
  return { node, key };
}
