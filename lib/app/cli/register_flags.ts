/** The flags that only `register` has. It shares `--type`, `--interval` and `--timeout`. */

export const REGISTER_FLAGS = {
  name: { value: "NAME", help: "Name of the service, shared by all its instances" },
  endpoint: { value: "HOST:PORT", help: "Address at which clients reach it" },
  "endpoint-tls": { help: "The endpoint uses TLS" },
  check: {
    value: "CHECK",
    help: "tcp, grpc, grpc:SERVICE, or a URL that answers with 200 to 399 (default tcp)",
  },
  "check-ca": { value: "FILE", help: "CA of the server, for a check over TLS (default: --tls-ca)" },
  "check-cert": { value: "FILE", help: "Client certificate of the check (default: --tls-cert)" },
  "check-key": { value: "FILE", help: "Private key of that certificate" },
  "check-server-name": {
    value: "NAME",
    help: "Name in the server's certificate, and Host of the check",
  },
  "check-insecure": { help: "The check accepts any certificate" },
  "check-failures": {
    value: "N",
    help: "Failed checks in a row that make it unhealthy (default 1)",
  },
  "stop-delay": {
    value: "TIME",
    help: "Wait between deregistering and stopping, such as 10s (default 0)",
  },
  id: { value: "ID", help: "Id of this instance (default NAME-HOST:PORT)" },
  label: {
    value: "KEY=VALUE",
    isRepeatable: true,
    help: "Label of this instance; can be repeated",
  },
  group: { value: "GROUP", help: "Group of this instance, for selectors" },
  "service-version": { value: "VERSION", help: "Version of the server" },
  weight: { value: "N", help: "Relative share of requests (default 1)" },
} as const;

export const SERVICE_TYPES = ["source", "transform", "sink", "lookup"] as const;
