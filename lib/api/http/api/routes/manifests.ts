import * as z from "zod";
import { READERS } from "../../../../base/auth/mod.ts";
import { PERMISSIONS } from "../../../table/mod.ts";
import { COMMANDS } from "../commands.ts";
import type { Route } from "../route.ts";
import * as manifests from "../schemas/manifests.ts";

const { admin } = PERMISSIONS;

const none = z.object({});
const pipelineId = z.object({ id: z.string() });

export const MANIFEST_ROUTES = {
  "GET /api/pipelines/{id}/manifest": {
    summary: "Get a pipeline as a manifest that can be edited and applied",
    roles: admin.GetPipeline.roles,
    input: pipelineId,
    output: manifests.storedManifest,
  },
  "GET /api/jobs/{id}/manifest": {
    summary: "Get a job as a manifest that can be edited and applied",
    roles: READERS,
    input: pipelineId,
    output: manifests.storedManifest,
  },
  "GET /api/manifests/schema": {
    summary: "Get the JSON Schema of manifests",
    roles: admin.GetPipeline.roles,
    input: none,
    output: z.record(z.string(), z.unknown()),
  },
  "GET /api/manifests/expressions": {
    summary: "List the fields and functions of expressions, and the options that take one",
    roles: admin.GetPipeline.roles,
    input: none,
    output: manifests.expressionWords,
  },
  "POST /api/manifests/try": {
    summary: "Show sample records after every step; calls no sink or service",
    roles: admin.UpdatePipeline.roles,
    input: manifests.trial,
    output: manifests.trialResult,
  },
  "POST /api/manifests/validate": {
    summary: "Validate manifests and show what applying them would change",
    roles: admin.UpdatePipeline.roles,
    input: manifests.manifest,
    output: manifests.manifestResult,
    command: COMMANDS.validateManifest,
  },
  "POST /api/manifests/apply": {
    summary: "Create or update the pipelines and jobs of manifests",
    roles: admin.UpdatePipeline.roles,
    input: manifests.guardedManifest,
    output: manifests.manifestResult,
    command: COMMANDS.applyManifest,
  },
} as const satisfies Record<string, Route>;
