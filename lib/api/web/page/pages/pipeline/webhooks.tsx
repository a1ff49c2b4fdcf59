import type { JSX } from "preact";
import type { Pipeline } from "../../../../http/api/contract.ts";

/** Where clients post the records of the pipeline. */
export function WebhookUrls({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element {
  const paths = pipeline.stages.map(({ push_path: path }) => path).filter((path) => path !== "");
  return (
    <>
      {paths.map((path) => (
        <p key={path} class="muted clamp">
          Post records to <code>{location.origin + path}</code>
        </p>
      ))}
    </>
  );
}
