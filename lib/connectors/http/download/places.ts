import { isReadByName } from "../../../formats/known_names.ts";
import { type Location, PlaceError, type Places } from "../../../steps/places/place.ts";
import { lastSegmentOf } from "./file_name.ts";

export const DOWNLOAD_PLACES: Places = {
  origin: (location) =>
    Promise.try(() => {
      if (!isWebUrl(location)) return undefined;
      const url = URL.parse(location.text);
      if (url === null) {
        throw new PlaceError("is not a valid URL; percent-encode a password with / ? or #");
      }
      const name = lastSegmentOf(url);
      return {
        kind: "files",
        id: undefined,
        // Only the response tells the format of another name, and whether it is an archive.
        name: isReadByName(name) ? name : "*",
        readWholeAs: "a download",
        step: { name: "download", options: { url: location.written } },
      };
    }),
  target: (location) =>
    Promise.try(() => {
      if (!isWebUrl(location)) return undefined;
      throw new PlaceError("a URL of HTTP can only be FROM; to post records, use the http sink");
    }),
};

function isWebUrl({ text }: Location): boolean {
  return /^https?:\/\//i.test(text);
}
