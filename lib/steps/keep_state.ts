import type { StepContext } from "./step.ts";

/** Returns the `keep` of one stage. The state is freed together with the function. */
export function keepState(): StepContext["keep"] {
  const states = new Map<string, unknown>();
  return <State>(key: string, create: () => State): State => {
    if (!states.has(key)) states.set(key, create());
    return states.get(key) as State;
  };
}
