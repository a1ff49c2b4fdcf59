/** The rules of one component: a folder that others enter through its `mod.ts`. */
export type Layer = {
  /** One line for the table in the README of its top folder. */
  readonly purpose: string;
  /**
   * A pure folder has no `await`, timers, clock, randomness, input or output; time and random
   * numbers are arguments.
   */
  readonly pure: boolean;
  /** Components that it may import, by their path in lib/. */
  readonly folders: readonly string[];
  /** Packages, as named in deno.json; `node:` allows all of Node's built-in modules. */
  readonly packages: readonly string[];
  /** Whether it may import the types generated from proto/. */
  readonly generatedTypes: boolean;
  /** Every sub-folder that is no component, by its path. Files directly in the folder may import all of them. */
  readonly subfolders: Readonly<Record<string, Subfolder>>;
  /** Files directly in the folder that its sub-folders may import; "all" for all of them. */
  readonly shared: readonly string[] | "all";
};

export type Subfolder = {
  readonly purpose: string;
  /** Sub-folders of the same folder that it may import. In `STEP_FOLDERS`, also parts of the others. */
  readonly folders: readonly string[];
};

/** By the path in lib/. A file belongs to the component with the longest matching path. */
export type Layers = Readonly<Record<string, Layer>>;

type Rules = Pick<Layer, "purpose" | "folders"> & Partial<Layer>;

export const DEFAULTS = {
  pure: false,
  packages: [],
  generatedTypes: false,
  subfolders: {},
  shared: [],
};

export const pure = (rules: Rules): Layer => ({ ...DEFAULTS, ...rules, pure: true });

export const impure = (rules: Rules): Layer => ({
  ...DEFAULTS,
  ...rules,
  folders: [...rules.folders, "base/telemetry"],
  packages: [...rules.packages ?? [], "node:"],
});
