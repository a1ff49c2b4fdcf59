import { constants } from "node:http2";
import { finish, isPatched } from "./program.ts";

if (isPatched) await import("../../../lib/base/runtime/patch_http_status.ts");
finish(`${constants.HTTP_STATUS_UNSUPPORTED_MEDIA_TYPE}`);
