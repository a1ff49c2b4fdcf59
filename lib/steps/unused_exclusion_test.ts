import assert from "node:assert/strict";
import { whyExclusionFails } from "./unused_exclusion.ts";

const READ = ["secrets", "orders", "user_tokens", "AuditLog", "blog"];

Deno.test("a name that leaves nothing out is refused", () => {
  const why = (entry: string) => whyExclusionFails(entry, READ, "table");
  assert.equal(why("secret"), "secret matches no table; did you mean secrets?");
  assert.equal(why("public.Secrets"), "public.Secrets matches no table; did you mean secrets?");
  assert.match(why("invoices") ?? "", /write invoices\* for a table that can be missing$/);
});

Deno.test("a pattern that leaves nothing out is refused only beside a similar table", () => {
  for (const entry of ["secret_*", "secrte*s", "*_token", "audit_*", "public.ORDERS*"]) {
    assert.match(whyExclusionFails(entry, READ, "table") ?? "", /is similar/, entry);
  }
  for (const entry of ["tmp_*", "_*", "*_old", "log_*", "orders_archive*", "staging.*"]) {
    assert.equal(whyExclusionFails(entry, READ, "table"), undefined, entry);
  }
});
