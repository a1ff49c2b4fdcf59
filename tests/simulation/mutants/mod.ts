import { CORE_MUTANTS } from "./core_mutants.ts";
import type { Mutant } from "./mutant.ts";
import { GROUP_MUTANTS } from "./group_mutants.ts";
import { MEMBER_MUTANTS } from "./member_mutants.ts";
import { NODE_MUTANTS } from "./node_mutants.ts";
import { RECORD_MUTANTS } from "./record_mutants.ts";
import { REPAIR_MUTANTS } from "./repair_mutants.ts";
import { STORAGE_MUTANTS } from "./storage_mutants.ts";

export type { Mutant } from "./mutant.ts";

/** Bugs that the simulator must find. */
export const MUTANTS: readonly Mutant[] = [
  ...CORE_MUTANTS,
  ...GROUP_MUTANTS,
  ...MEMBER_MUTANTS,
  ...NODE_MUTANTS,
  ...RECORD_MUTANTS,
  ...REPAIR_MUTANTS,
  ...STORAGE_MUTANTS,
];
