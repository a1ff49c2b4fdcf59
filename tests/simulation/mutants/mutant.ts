import type { Overrides } from "../settings.ts";

/** A bug that the test adds to the code by replacing methods. */
export type Mutant = {
  /** Describes the wrong behaviour. */
  readonly name: string;
  /** Returns a function that restores the code. */
  readonly apply: () => () => void;
  /** Settings under which the bug has an effect. */
  readonly settings?: Overrides;
  /** The invariant that must find it; any by default. */
  readonly foundBy?: string;
};

// A method of any shape: `patch` infers the real one from the class.
type Method<T, K extends keyof T> = T[K] extends (...args: infer A) => infer R
  ? (this: T, ...args: A) => R
  : never;

/** Replaces a method of `prototype`; returns a function that restores it. */
export function patch<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  replace: (original: Method<T, K>) => Method<T, K>,
): () => void {
  const descriptor = Object.getOwnPropertyDescriptor(prototype, name);
  if (descriptor?.value === undefined) throw new Error(`no method ${String(name)} to patch`);
  const original = descriptor.value as Method<T, K>;
  Object.defineProperty(prototype, name, { ...descriptor, value: replace(original) });
  return () => Object.defineProperty(prototype, name, descriptor);
}

/** Replaces a getter or a constant; returns a function that restores it. */
export function patchValue<T extends object>(target: T, name: keyof T, value: unknown): () => void {
  const descriptor = Object.getOwnPropertyDescriptor(target, name);
  if (descriptor === undefined) throw new Error(`no property ${String(name)} to patch`);
  Object.defineProperty(target, name, { configurable: true, value });
  return () => Object.defineProperty(target, name, descriptor);
}

/** Combines the undo functions of several patches. */
export function all(...undo: (() => void)[]): () => void {
  return () => {
    for (const one of undo.toReversed()) one();
  };
}
