/** Decides whether a file of lib/ may have an import. */
import { type ConnectorRules, partProblem } from "./connector_rules.ts";
import { COMPUTED, importedFile } from "./imports.ts";
import { PATHS } from "./local_paths.ts";
import { connectorOf, folderPathOf, type Place, placeOf, topFolderOf } from "./place.ts";
import { ENTRIES, OPEN_COMPONENTS } from "./table/exceptions.ts";
import { TOP_FOLDERS } from "./table/mod.ts";
import { STEP_FOLDERS, STEP_HELPERS } from "./table/steps.ts";

/** `connector`: set if the importing file belongs to one. */
export function importProblem(
  specifier: string,
  from: Place,
  connector: ConnectorRules | undefined,
): string | undefined {
  if (specifier === COMPUTED) return "import() needs a string literal";
  const { folder, layer } = from;
  const file = `lib/${folder}/${from.path}`;
  const target = importedFile(file, specifier);
  if (target === undefined) {
    if (/^node:path(\/|$)/.test(specifier)) return `use ${PATHS} in place of ${specifier}`;
    const isAllowed = isListed(specifier, [...layer.packages, ...connector?.packages ?? []]);
    return isAllowed ? undefined : `${folder} may not import ${specifier}`;
  }
  if (target.startsWith("proto/gen/")) {
    return layer.generatedTypes ? undefined : `${folder} may not import generated types`;
  }
  if (!target.startsWith("lib/")) return `${folder} may not import ${target}: it is outside lib/`;
  const to = placeOf(target);
  if (to === undefined) return `${folder} may not import ${target}: it is in no component`;
  if (to.folder === folder) {
    return connector === undefined ? subfolderProblem(from, to) : partProblem(from, to, connector);
  }
  if (connectorOf(target) !== undefined) return connectorImportProblem(file, specifier);
  const isStepCode = connector !== undefined || STEP_FOLDERS.includes(folder);
  if (isStepCode && STEP_FOLDERS.includes(to.folder)) return stepPartProblem(from, to, connector);
  // A subfolder above the steps can list the parts of theirs that it uses.
  const parts = layer.subfolders[from.subfolder ?? ""]?.folders;
  if (STEP_FOLDERS.includes(to.folder) && parts?.includes(folderPathOf(to))) return undefined;
  return componentProblem(from, to);
}

function stepPartProblem(
  from: Place,
  to: Place,
  connector: ConnectorRules | undefined,
): string | undefined {
  const target = folderPathOf(to);
  const refusal = `${folderPathOf(from)} may not import ${to.folder}/${to.path}`;
  if (!isInOrder(from.folder, to.folder) || to.path === "mod.ts") return refusal;
  if (target === "steps") return STEP_HELPERS.includes(to.path) ? undefined : refusal;
  if (connector !== undefined) return partProblem(from, to, connector);
  const rules = from.subfolder === undefined ? from.layer : from.layer.subfolders[from.subfolder];
  return rules?.folders.includes(target) ? undefined : refusal;
}

/** For a file outside the imported connector. */
export function connectorImportProblem(file: string, specifier: string): string | undefined {
  const connector = connectorOf(importedFile(file, specifier) ?? "");
  if (connector === undefined || file === "lib/connectors/mod.ts") return undefined;
  return `only connectors/mod.ts may import ${connector}`;
}

function componentProblem({ folder, layer }: Place, to: Place): string | undefined {
  const isListed = layer.folders.includes(to.folder) || (to.folder === PATHS && !layer.pure);
  const isAllowed = isInOrder(folder, to.folder) && isListed;
  if (!isAllowed) return `${folder} may not import ${to.folder}`;
  if (to.path === "mod.ts" || OPEN_COMPONENTS.includes(to.folder)) return undefined;
  const entry = `${to.folder}/${to.path}`;
  // The extra entries lead to impure code.
  if (ENTRIES.includes(entry) && !layer.pure) return undefined;
  return `${folder} may import ${to.folder}/mod.ts, not ${entry}`;
}

function subfolderProblem(from: Place, to: Place): string | undefined {
  const { layer } = from;
  if (from.subfolder === undefined || from.subfolder === to.subfolder) return undefined;
  const allowed = to.subfolder === undefined
    ? layer.shared === "all" || layer.shared.includes(to.path)
    : layer.subfolders[from.subfolder]?.folders.includes(to.subfolder);
  if (allowed) return undefined;
  return `${from.folder}/${from.subfolder} may not import ${to.folder}/${to.subfolder ?? to.path}`;
}

function isListed(specifier: string, packages: readonly string[]): boolean {
  return packages.some((name) =>
    name.endsWith(":") ? specifier.startsWith(name) : specifier === name
  );
}

/** The order of the top folders holds whatever a component lists. */
function isInOrder(from: string, to: string): boolean {
  return TOP_FOLDERS.indexOf(topFolderOf(to)) <= TOP_FOLDERS.indexOf(topFolderOf(from));
}
