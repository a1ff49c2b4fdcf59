import type { StepStatus } from "../../../steps/step.ts";
import { sqlState } from "../connection/errors.ts";

const INSUFFICIENT_PRIVILEGE = "42501";

/**
 * Warns if row level security applies, and leaves it on for the rest of the transaction. A view, a query or a lookup can be
 * meant to give only what its role may see, so this is no error.
 */
export async function warnOfPolicies(
  query: (statement: string) => Promise<unknown>,
  subject: string,
  from: string,
  status: StepStatus,
): Promise<void> {
  const probe = `select from ${from} limit 0`;
  await query("set local row_security = off; savepoint probe");
  const isHidden = await query(probe).then(() => false, (error: unknown) => {
    if (sqlState(error) === INSUFFICIENT_PRIVILEGE) return true;
    throw error;
  });
  await query("rollback to probe; set local row_security = on");
  if (!isHidden) return;
  // A missing privilege has the same state.
  await query(probe);
  status.report({
    kind: "warning",
    code: "input_left_out",
    key: `policy ${subject}`,
    text:
      `row level security applies to ${subject}, so it gives only the rows that the role may see`,
  });
}
