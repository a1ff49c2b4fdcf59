/**
 * These functions declare a step. `Fields` is inferred as the names of the fields in the declaration. So `create` gets
 * the context of exactly the declared capabilities, and must return their methods.
 */
import type { CallsOut } from "./capabilities/calls_out.ts";
import type * as step from "./step.ts";

type Declared<Kind, Fields extends PropertyKey, Options, Context, Created> =
  & Omit<Kind, "role" | "create">
  & Record<Fields, unknown>
  & { create(options: Options, context: Context): Created | Promise<Created> };

export function source<Options, Fields extends keyof step.SourceKind>(
  kind: Declared<
    step.SourceKind<Options>,
    Fields,
    Options,
    step.SourceContext<Fields>,
    step.SourceStep & step.SourceMethods<Fields>
  >,
): step.SourceKind {
  return { ...kind, role: "source" } as unknown as step.SourceKind;
}

export function transform<Options, Fields extends keyof step.TransformKind>(
  kind: Declared<
    step.TransformKind<Options>,
    Fields,
    Options,
    step.TransformContext<Fields>,
    "callsOut" extends Fields ? step.Step & CallsOut["methods"] : step.PassStep
  >,
): step.TransformKind {
  return { ...kind, role: "transform" } as unknown as step.TransformKind;
}

export function sink<Options, Fields extends keyof step.SinkKind>(
  kind: Declared<
    step.SinkKind<Options>,
    Fields,
    Options,
    step.SinkContext<Fields>,
    step.Step & step.SinkMethods<Fields>
  >,
): step.SinkKind {
  return { ...kind, role: "sink" } as unknown as step.SinkKind;
}
