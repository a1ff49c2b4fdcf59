// Manifests of jobs that need no other system.

/** `options` are further fields of its `spec`, as YAML in one line. */
export function jobManifest(
  name: string,
  options = "",
  source = "{ generate: { count: 3 } }",
): string {
  return `---
apiVersion: conveyor.etl/v1
kind: Job
metadata: { name: ${name} }
spec: { source: ${source}, sink: { stdout: {} }, ${options} }
`;
}

/** A schedule whose slot is at the start of a year, and so does not come during a test. */
export const YEARLY = 'schedule: { cron: "@yearly", timeZone: Europe/Berlin }';

/** A source that uses the period of its run. */
export const PERIOD_SOURCE =
  '{ sqlite: { path: app.db, query: "select * from t where at >= :start and at < :end" } }';
