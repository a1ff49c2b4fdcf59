import { isWorkbook, parseFileTarget, planFile } from "../../formats/options/file_names.ts";
import { withNamedOptions } from "../../formats/output_names.ts";
import {
  asLiteral,
  type Location,
  PlaceError,
  type Places,
  wholeOptionsFor,
  type WrittenStep,
} from "../../steps/places/place.ts";
import { PREFIX_ITSELF } from "./options.ts";

type Address = { readonly key: string; readonly options: WrittenStep["options"] };

export const S3_PLACES: Places = {
  origin: (location) =>
    Promise.try(() => {
      const address = addressOf(location);
      if (address === undefined) return undefined;
      const { key } = address;
      const [, prefix = "", match] = /^((?:[^*?]*\/)?)([^/]*[*?].*)?$/s.exec(key) ?? [];
      const isOne = match === undefined && prefix !== key;
      const objects = isOne
        ? { prefix: key, match: PREFIX_ITSELF }
        : { prefix: prefix || undefined, match };
      return {
        kind: "files",
        id: isOne ? location.text : undefined,
        name: key.slice(key.lastIndexOf("/") + 1),
        step: { name: "s3", options: { ...address.options, ...objects } },
      };
    }),
  target: (location) =>
    Promise.try(() => {
      const address = addressOf(location);
      if (address === undefined) return undefined;
      const target = parseFileTarget(address.key, /(^|\/)$/.test(address.key));
      return {
        kind: target.kind,
        id: location.text,
        isWorkbook: (given) => isWorkbook(target, given),
        stepFor(table, existing, given) {
          const { path, name, options } = planFile(target, table, existing, given);
          const adds = existing.kind === "append" || existing.kind === "continue";
          if (adds && target.kind === "file") {
            throw new PlaceError("an object cannot be appended to; give a prefix that ends with /");
          }
          const objects = adds
            ? { prefix: `${asLiteral(target.start)}${table}/`, ...optionsOfName(name, given) }
            : { object: path, ...wholeOptionsFor(existing) };
          return { name: "s3", options: { ...address.options, ...objects, ...options } };
        },
      };
    }),
};

/** A prefix has no extension that could imply them. */
function optionsOfName(
  name: string,
  { format: given }: WrittenStep["options"],
): WrittenStep["options"] {
  const { format, delimiter, compression } = withNamedOptions<WrittenStep["options"]>(name, {
    format: given,
  });
  return { format, delimiter: delimiter && "tab", compression };
}

function addressOf({ text, env }: Location): Address | undefined {
  if (!text.startsWith("s3://")) return undefined;
  const [, bucket, key = ""] = /^s3:\/\/([\w.-]+)(?:\/(.*))?$/s.exec(text) ?? [];
  if (bucket === undefined) {
    throw new PlaceError("write s3://BUCKET/KEY, with the credentials in the variables of AWS");
  }
  const endpoint = env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL || undefined;
  return { key, options: { bucket, endpoint } };
}
