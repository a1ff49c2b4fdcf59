// How each language builds and starts a project, and how the scenario changes the user's functions.

import type { Language } from "../../../lib/app/cli/flags.ts";
import type { StepKind } from "../../../lib/app/cli/starters/project.ts";
import { toolPath } from "../../support/needs/mod.ts";
import type { NeedName } from "../../support/needs/table.ts";

/** Text of the user's file, and its replacement. */
type Edit = readonly [string, string];

type Toolchain = {
  readonly need?: NeedName;
  /** A shell command. */
  readonly build?: string;
  readonly start: (main: string) => string;
  /**
   * - The source is 50 times as fast.
   * - The transform fails for the id 55. The id -1 is dropped, -2 is split, and -3 is an outage.
   * - The sink takes 100 ms for a batch, and fails for the id 77. The id -3 is an outage.
   */
  readonly edits: Readonly<Record<StepKind, readonly Edit[]>>;
};

function insertBefore(text: string, lines: string): Edit {
  return [text, `${lines}\n${text}`];
}

export const TOOLCHAINS: Readonly<Record<Language, Toolchain>> = {
  python: {
    need: "python-project",
    start: (main) => `${toolPath("python-project/bin/python")} ${main}`,
    edits: {
      source: [["sleep(0.5)", "sleep(0.01)"]],
      transform: [
        ["import run_transform", "import Unavailable, run_transform"],
        insertBefore(
          `    order["gross"]`,
          `    if order["id"] == 55: raise ValueError("bad order")
    if order["id"] == -1: return None
    if order["id"] == -2: return [order, order]
    if order["id"] == -3: raise Unavailable("no database")`,
        ),
      ],
      sink: [
        ["import run_sink", "import Unavailable, run_sink"],
        insertBefore("def write", "import time"),
        insertBefore(
          "    for order in",
          `    time.sleep(0.1)
    if any(it["id"] == 77 for it in orders): raise ValueError("bad order")
    if orders[0]["id"] == -3: raise Unavailable("no database")`,
        ),
      ],
    },
  },
  typescript: {
    start: (main) => `${Deno.execPath()} run -A ${main}`,
    edits: {
      source: [["sleep(500)", "sleep(10)"]],
      transform: [
        ["{ runTransform }", "{ runTransform, Unavailable }"],
        insertBefore(
          "  return {",
          `if (order.id === 55) throw new Error("bad order");
          if (order.id === -1) return undefined;
          if (order.id === -2) return [order, order];
          if (order.id === -3) throw new Unavailable("no database");`,
        ),
      ],
      sink: [
        ["{ runSink }", "{ runSink, Unavailable }"],
        ["(orders) =>", "async (orders) =>"],
        insertBefore(
          "  for (const",
          `await new Promise((resolve) => setTimeout(resolve, 100));
          if (orders.some(({ id }) => id === 77)) throw new Error("bad order");
          if (orders[0].id === -3) throw new Unavailable("no database");`,
        ),
      ],
    },
  },
  go: {
    need: "go",
    build: "go build && go vet ./...",
    start: () => "./service",
    edits: {
      source: [["500 * time", "10 * time"]],
      transform: [
        insertBefore(`\t"math"`, `"fmt"`),
        insertBefore(
          "\tnet, err :=",
          `switch order["id"] {
          case json.Number("55"): panic("bad order")
          case json.Number("-1"): return nil, nil
          case json.Number("-2"): return []any{order, order}, nil
          case json.Number("-3"): return nil, fmt.Errorf("no database: %w", conveyor.ErrUnavailable)
          }`,
        ),
      ],
      sink: [
        insertBefore(`\t"os"`, `"fmt"\n"time"`),
        insertBefore(
          "\tfor _, order",
          `time.Sleep(100 * time.Millisecond)
          for _, order := range orders {
            switch order["id"] {
            case json.Number("77"): panic("bad order")
            case json.Number("-3"): return fmt.Errorf("no database: %w", conveyor.ErrUnavailable)
            }
          }`,
        ),
      ],
    },
  },
  java: {
    need: "java",
    // The optimizing compiler of the JVM only slows a short build.
    build: "MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn --batch-mode package",
    start: () => "env LC_ALL=C java -jar target/service.jar",
    edits: {
      source: [["sleep(500)", "sleep(10)"]],
      transform: [
        insertBefore(
          "  order.addProperty",
          `switch (order.get("id").getAsInt()) {
            case 55: throw new IllegalStateException("bad order");
            case -1: return null;
            case -2: return java.util.List.of(order, order);
            case -3: throw new Conveyor.Unavailable("no database");
          }`,
        ),
      ],
      sink: [
        ["throws IOException", "throws Exception"],
        insertBefore(
          "  for (JsonObject",
          `Thread.sleep(100);
          for (JsonObject order : orders) {
            if (order.get("id").getAsInt() == 77) throw new IllegalStateException("bad order");
            if (order.get("id").getAsInt() == -3) throw new Conveyor.Unavailable("no database");
          }`,
        ),
      ],
    },
  },
};
