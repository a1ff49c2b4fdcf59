/** The files that pages refer to, and that ship with the program. Paths are relative to the package. */
import { SLASH_PATHS } from "../../base/paths/mod.ts";
import { listFolder } from "./topics.ts";

/** Listed by name: a clone can have credentials in these folders, which no build may include. */
export const DEPLOYMENT_FILES: readonly string[] = [
  "config/deploy/Containerfile",
  "config/deploy/alerts.yaml",
  "config/deploy/compose.yaml",
  "config/deploy/grafana-dashboard.json",
  "config/deploy/kubernetes/certificates.yaml",
  "config/deploy/kubernetes/conveyor.yaml",
  "config/deploy/kubernetes/kustomization.yaml",
  "config/deploy/kubernetes/restore/kustomization.yaml",
  "config/deploy/kubernetes/restore/restore.yaml",
  "config/deploy/kubernetes/workers.yaml",
  "config/deploy/logs/compose.yaml",
  "config/deploy/logs/daemonset.yaml",
  "config/deploy/logs/index-template.json",
  "config/deploy/logs/kustomization.yaml",
  "config/deploy/logs/pipelines/docker.yaml",
  "config/deploy/logs/pipelines/kubernetes.yaml",
  "config/deploy/logs/pipelines/opensearch.yaml",
  "config/deploy/prometheus.yaml",
  "config/deploy/systemd/conveyor-etl-router-worker@.service",
  "config/deploy/systemd/conveyor-etl-router.service",
];

function listFiles(): string[] {
  return [...DEPLOYMENT_FILES, "config/router.yaml", ...listFolder("proto", ".proto")];
}

/** Returns all example files and their folders. */
export function listExamples(): string[] {
  return [...new Set(listFiles().flatMap((file) => [SLASH_PATHS.dirname(file), file]))];
}

/** Returns the file at `path`, or all files below that folder. Empty if `path` is no example. */
export function findExampleFiles(path: string): string[] {
  return listFiles().filter((file) => file === path || file.startsWith(`${path}/`));
}
