import type { PipelineConfig__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { DeadLetter__Output } from "../../../../proto/gen/conveyor_etl/router/DeadLetter.ts";
import type { Stage__Output } from "../../../../proto/gen/conveyor_etl/router/Stage.ts";
import type { GraphFormat } from "../flags.ts";
import { escapeControlCharacters, formatEndpoint, formatEnum } from "../output/format.ts";
import { formatCondition } from "../../../api/operations/mod.ts";

type PipelineConfig = PipelineConfig__Output;
/** Connection between two stages. `label` is the condition, or "". */
type Link = { readonly from: string; readonly to: string; readonly label: string };

export function drawGraph(pipelines: readonly PipelineConfig[], format: GraphFormat): string {
  switch (format) {
    case "text":
      return pipelines.map(toText).join("\n") || "no pipelines\n";
    case "dot":
      return toGraphviz(pipelines);
    case "mermaid":
      return toMermaid(pipelines);
  }
}

/** Edges, then the targets of routing rules by descending priority. */
function linksOf({ edges, stages }: PipelineConfig): Link[] {
  const rules = stages.flatMap(({ id, routing_rules }) =>
    [...routing_rules]
      .sort((a, b) => b.priority - a.priority)
      .flatMap((rule) =>
        rule.target_stages.map((to) => ({
          from: id,
          to,
          label: [rule.name, formatCondition(rule.condition)].filter(Boolean).join(": "),
        }))
      )
  );
  const plainEdges = edges.map(({ from_stage: from, to_stage: to, condition }) => ({
    from,
    to,
    label: formatCondition(condition),
  }));
  return [...plainEdges, ...rules];
}

/** Without a service, dead letters are stored on the node. */
export function hasDeadLetterService({ service_name, endpoint }: DeadLetter__Output): boolean {
  return service_name !== "" || endpoint !== null;
}

/** "1 retry" or "2 retries". */
export function formatRetries(count: number): string {
  return `${count} ${count === 1 ? "retry" : "retries"}`;
}

function nameOf({ service_name, endpoint }: DeadLetter__Output): string {
  return service_name || formatEndpoint(endpoint);
}

function typeOf({ stage_type }: Stage__Output): string {
  return formatEnum(stage_type, "STAGE_TYPE_");
}

function toText(pipeline: PipelineConfig): string {
  const links = linksOf(pipeline);
  const width = Math.max(0, ...pipeline.stages.map(({ id }) => id.length));
  const lines = pipeline.stages.map((stage) => {
    const targets = links.filter(({ from }) => from === stage.id).map(({ to, label }) =>
      label === "" ? to : `${to} (${label})`
    );
    const stageText = `  ${typeOf(stage).padEnd(9)}  ${stage.id.padEnd(width)}`;
    return escapeControlCharacters(
      targets.length === 0 ? stageText.trimEnd() : `${stageText}  → ${targets.join(", ")}`,
    );
  });
  const deadLetter = pipeline.dead_letter;
  if (deadLetter !== null) {
    const target = hasDeadLetterService(deadLetter) ? nameOf(deadLetter) : "stored";
    lines.push(
      escapeControlCharacters(`  after ${formatRetries(deadLetter.max_retries)}  → ${target}`),
    );
  }
  const state = pipeline.enabled ? "enabled" : "disabled";
  return [`${escapeControlCharacters(pipeline.id)} (${state})`, ...lines].map((line) => `${line}\n`)
    .join("");
}

function toGraphviz(pipelines: readonly PipelineConfig[]): string {
  const quote = (value: string) =>
    `"${escapeControlCharacters(value).replaceAll("\\", "\\\\").replaceAll('"', '\\"')}"`;
  const shapes: Readonly<Record<string, string>> = { source: "cds", sink: "cylinder" };
  const blocks = pipelines.map((pipeline, i) => {
    const node = (id: string) => quote(`${pipeline.id}/${id}`);
    const nodes = pipeline.stages.map((stage) => {
      const shape = shapes[typeOf(stage)] ?? "box";
      return `    ${node(stage.id)} [label=${quote(stage.id)}, shape=${shape}];`;
    });
    const links = linksOf(pipeline).map(({ from, to, label }) =>
      `    ${node(from)} -> ${node(to)}${label === "" ? "" : ` [label=${quote(label)}]`};`
    );
    const deadLetter = pipeline.dead_letter;
    const dead = deadLetter === null || !hasDeadLetterService(deadLetter)
      ? []
      : [deadLetterNodeId(pipeline, nameOf(deadLetter))].map((id) => [
        `    ${node(id)} [label=${quote(nameOf(deadLetter))}, shape=cylinder, style=dashed];`,
        ...pipeline.stages.filter((stage) => typeOf(stage) !== "source").map((stage) =>
          `    ${node(stage.id)} -> ${node(id)} [style=dashed];`
        ),
      ]).flat();
    const style = pipeline.enabled ? "" : "    style=dashed;\n";
    return `  subgraph cluster_${i} {\n    label=${quote(pipeline.id)};\n${style}${
      [...nodes, ...links, ...dead].join("\n")
    }\n  }\n`;
  });
  return `digraph conveyor {\n  rankdir=LR;\n${blocks.join("")}}\n`;
}

/** An id that differs from those of the stages. */
function deadLetterNodeId({ stages }: PipelineConfig, service: string): string {
  let nodeId = `dead letters: ${service}`;
  while (stages.some(({ id }) => id === nodeId)) nodeId += "'";
  return nodeId;
}

/** Nodes have generated ids, since stage ids can contain any character. */
function toMermaid(pipelines: readonly PipelineConfig[]): string {
  const quote = (value: string) =>
    `"${escapeControlCharacters(value).replaceAll(/["#<>`\\]/g, toMermaidEntity)}"`;
  const blocks = pipelines.map((pipeline, i) => {
    const ids = new Map(pipeline.stages.map(({ id }, j) => [id, `p${i}s${j}`]));
    const nodes = pipeline.stages.map((stage) => {
      const [open, close] = MERMAID_SHAPES[typeOf(stage)] ?? ["[", "]"];
      return `    ${ids.get(stage.id)}${open}${quote(stage.id)}${close}`;
    });
    const links = linksOf(pipeline).map(({ from, to, label }) =>
      `    ${ids.get(from)} -->${label === "" ? "" : `|${quote(label)}|`} ${ids.get(to)}`
    );
    const deadLetter = pipeline.dead_letter;
    const dead = deadLetter === null || !hasDeadLetterService(deadLetter) ? [] : [
      `    p${i}d[(${quote(nameOf(deadLetter))})]`,
      ...pipeline.stages.filter((stage) => typeOf(stage) !== "source").map((stage) =>
        `    ${ids.get(stage.id)} -.-> p${i}d`
      ),
    ];
    const title = pipeline.enabled ? pipeline.id : `${pipeline.id} (disabled)`;
    return `  subgraph p${i}[${quote(title)}]\n${
      [...nodes, ...links, ...dead].join("\n")
    }\n  end\n`;
  });
  return `flowchart LR\n${blocks.join("")}`;
}

const MERMAID_SHAPES: Readonly<Record<string, readonly [string, string]>> = {
  source: ["([", "])"],
  sink: ["[(", ")]"],
};

function toMermaidEntity(character: string): string {
  return `#${character.codePointAt(0)};`;
}
