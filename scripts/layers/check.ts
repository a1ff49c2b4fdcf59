/** Checks one source file of lib/ against the layer table. */
import { dirname } from "@std/path";
import type ts from "typescript";
import { type ConnectorRules, type Connectors, partOf, RULES_FILE } from "./connector_rules.ts";
import { connectorImportProblem, importProblem } from "./import_rules.ts";
import { specifierOf } from "./imports.ts";
import { nativePathProblem } from "./local_paths.ts";
import { connectorOf, type Place, placeOf } from "./place.ts";
import { importedNames, impurity } from "./purity.ts";
import { ASYNC_FILES, CLOCK_FILES, ROOT_FILES } from "./table/exceptions.ts";
import { upwardCall } from "./upward_calls.ts";
import { findViolations, type Violation } from "./violation.ts";

const TABLE = "scripts/layers/table/";

/** Violations of one file. Tests beside the code may import anything. */
export function checkSource(source: ts.SourceFile, connectors: Connectors): Violation[] {
  const file = source.fileName;
  if (ROOT_FILES.includes(file)) {
    return findViolations(source, (node) => connectorImportProblem(file, specifierOf(node) ?? ""));
  }
  const place = placeOf(file);
  const connector = place && connectors.get(place.folder);
  if (place === undefined || !isListed(file, place, connector)) {
    const owner = connectorOf(file);
    const table = owner === undefined ? TABLE : `lib/${owner}/${RULES_FILE}`;
    return [{ file, line: 1, problem: `${dirname(file)} is not listed in ${table}` }];
  }
  if (file.endsWith("_test.ts")) return [];
  const mayReadClock = CLOCK_FILES.includes(file);
  const isPurePart = connector?.pure?.includes(partOf(place, connector)) === true;
  const isPure = (place.layer.pure || isPurePart) && !ASYNC_FILES.includes(file);
  const imported = importedNames(source);
  return findViolations(source, (node) => {
    const specifier = specifierOf(node);
    if (specifier !== undefined) return importProblem(specifier, place, connector);
    if (mayReadClock) return undefined;
    return upwardCall(node, source) ?? nativePathProblem(node, place.folder) ??
      impurity(node, place.folder, isPure, imported);
  });
}

function isListed(file: string, place: Place, connector: ConnectorRules | undefined): boolean {
  if (connectorOf(file) !== undefined) {
    return connector !== undefined && partOf(place, connector) in connector.parts;
  }
  return place.subfolder === undefined || place.subfolder in place.layer.subfolders;
}
