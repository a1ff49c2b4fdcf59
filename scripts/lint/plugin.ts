// The project's rules of `deno lint`. For the two against packed lines, older_files.json has the number of
// occurrences in files that are older than the rules; such a file may keep them, but gets no more.

import OLDER_FILES from "./older_files.json" with { type: "json" };

type Allowances = Readonly<Record<string, Readonly<Record<string, number>>>>;

const ROOT = `${import.meta.dirname}`.replace(/scripts.lint$/, "");

const PROPERTY_CHECKS = ["fc.assert", "assertProperty"];

export function createPlugin(allowances: Allowances): Deno.lint.Plugin {
  return {
    name: "conveyor",
    rules: {
      "no-spread-literal": {
        create(context) {
          const found: Deno.lint.Node[] = [];
          const message = "an object literal is spread into another; write one field per line";
          return {
            "ObjectExpression > SpreadElement"(node: Deno.lint.SpreadElement): void {
              if (node.argument.type === "ObjectExpression") found.push(node);
            },
            "Program:exit": () => report(context, found, message, allowances["no-spread-literal"]),
          };
        },
      },
      "await-property": {
        create: (context) => ({
          "ExpressionStatement > CallExpression"(node: Deno.lint.CallExpression): void {
            if (!PROPERTY_CHECKS.includes(context.sourceCode.getText(node.callee))) return;
            const message = "the test ends before its property is checked; await this call";
            context.report({ node, message });
          },
        }),
      },
      "zod-namespace": {
        create: (context) => ({
          "ImportDeclaration > ImportSpecifier"(node: Deno.lint.ImportSpecifier): void {
            const declaration = context.sourceCode.getText(node.parent);
            if (!/^import \{.*\bz\b.*"zod"/s.test(declaration)) return;
            const message = "this import bundles all translations of zod; write import * as z";
            context.report({ node, message });
          },
        }),
      },
      "no-paired-declaration": {
        create(context) {
          const found: Deno.lint.Node[] = [];
          const message = "variables are declared from an array literal; declare one per line";
          return {
            VariableDeclarator(node): void {
              if (node.id.type === "ArrayPattern" && isPlainList(node.init)) found.push(node);
            },
            "Program:exit": () =>
              report(context, found, message, allowances["no-paired-declaration"]),
          };
        },
      },
    },
  };
}

/** `const [first] = [...set]` takes an item, and is no list of values. */
function isPlainList(node: Deno.lint.Expression | null): boolean {
  if (node?.type === "TSAsExpression") return isPlainList(node.expression);
  return node?.type === "ArrayExpression" &&
    node.elements.every((element) => element?.type !== "SpreadElement");
}

function report(
  context: Deno.lint.RuleContext,
  found: readonly Deno.lint.Node[],
  message: string,
  allowed: Readonly<Record<string, number>> = {},
): void {
  const file = context.filename.replace(ROOT, "").replaceAll("\\", "/");
  if (found.length <= (allowed[file] ?? 0)) return;
  for (const node of found) context.report({ node, message });
}

export default createPlugin(OLDER_FILES);
