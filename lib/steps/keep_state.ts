import type { StepContext } from "./step.ts";

/** Creates `context.keep`, which stores a stage's state across restarts of its step. The state is freed together with the function. */
export function keepState(): StepContext["keep"] {
  const states = new Map<string, unknown>();
  return <State>(key: string, create: () => State): State => {
    if (!states.has(key)) states.set(key, create());
    return states.get(key) as State;
  };
}
