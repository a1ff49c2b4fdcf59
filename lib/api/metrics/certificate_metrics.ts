import type { Millis } from "../../base/mod.ts";
import type { MetricFamilies } from "./metric_families.ts";

/** The earliest expiry in the chain of each port with TLS. */
export type CertificateExpiries = () => readonly (readonly [port: string, expiresAt: Millis])[];

export function addCertificateMetrics(families: MetricFamilies, read: CertificateExpiries): void {
  families.gauge({
    name: "conveyor_certificate_expiry_timestamp_seconds",
    help: "Earliest expiry of the port's certificate and the CAs above it.",
    labels: ["port"],
    read: () => read().map(([port, expiresAt]) => [{ port }, expiresAt / 1_000]),
  });
}
