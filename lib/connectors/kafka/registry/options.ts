/** The option `registry` of the Kafka source and sink. */
import * as z from "zod";
import { LOGIN_OPTIONS } from "../../../steps/login_options.ts";

const ADDRESS_RULE = "must be the URL of the registry, such as http://registry:8081";
const ADDRESS = z.string().refine((text) => /^https?:$/.test(URL.parse(text)?.protocol ?? ""), {
  error: ADDRESS_RULE,
});
const CLOUD_ID = z.string().regex(/^[!-~]+$/, { error: "must be an id without spaces" }).optional();
const REFERENCES = z.array(
  z.strictObject({ name: z.string().min(1), subject: z.string().min(1), version: z.int().min(1) }),
).optional();

const CONNECTION = {
  url: z.union([ADDRESS, z.array(ADDRESS).min(1)], {
    error: `${ADDRESS_RULE}, or a list of them`,
  }),
  ...LOGIN_OPTIONS,
  token: z.string().regex(/^[!-~]+$/, { error: "must be a token without spaces" }).optional(),
  logicalCluster: CLOUD_ID,
  identityPool: CLOUD_ID,
  keys: z.boolean().optional(),
};

export const READING = z.strictObject({
  ...CONNECTION,
  skipUnknownFields: z.boolean().optional().meta({ since: 9 }),
});

export const WRITING = z.strictObject({
  ...CONNECTION,
  subject: z.string().min(1).optional(),
  keySubject: z.string().min(1).optional(),
  schema: z.string().min(1).optional(),
  keySchema: z.string().min(1).optional(),
  references: REFERENCES,
  keyReferences: REFERENCES,
  message: z.string().min(1).optional(),
  register: z.boolean().default(false),
});

export type ReadingOptions = z.output<typeof READING>;
export type WritingOptions = z.output<typeof WRITING>;

export const REGISTRY_META = {
  description: "[Schema registry](../kafka.md) for Avro, Protobuf and JSON Schema: `url` and more",
} as const;
