import assert from "node:assert/strict";
import { parseUrl } from "./url.ts";

Deno.test("a URL has hosts, escapes and the parameters of the client", () => {
  const { addresses, database, sslMode, parameters } = parseUrl(
    "mariadb://a%40b:p@s%2Fs@db,[::1]:3307/my%20db?sslMode=REQUIRED",
  );
  assert.deepEqual(addresses, [{ host: "db", port: 3306 }, { host: "::1", port: 3307 }]);
  assert.deepEqual([database, sslMode, parameters.get("user"), parameters.get("password")], [
    "my db",
    "required",
    "a@b",
    "p@s/s",
  ]);
  assert.equal(parseUrl("mysql://u@db?ssl-ca=ca.pem").sslMode, "verify_ca");
});

Deno.test("the error of a URL names its cause, and not its password", () => {
  for (
    const [url, cause] of Object.entries({
      "mysql://u:secret%@db": /%25/,
      "mysql://u:sec/secret@db": /%2F/,
      "mysql://u:1?secret=@db": /not supported/,
      "mysql://u:secret@db?charset=latin1": /parameter charset is not supported/,
      "mysql://u:secret@db?ssl-mode=requir": /ssl-mode must be/,
      "mysql://db/shop": /no user/,
    })
  ) {
    assert.throws(
      () => parseUrl(url),
      (error: Error) => cause.test(error.message) && !error.message.includes("secret"),
      url,
    );
  }
});
