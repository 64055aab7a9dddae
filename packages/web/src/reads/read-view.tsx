/** Renders the result of a read as a record's page, or as a part of any page. */
import {
  type AnyRead,
  type Outputs,
  outputsIn,
  type Place,
  partsIn,
  type Section,
} from "@touchmark/tasks/internal/reads";
import { type ComponentChildren, Fragment } from "preact";
import type { RecordView } from "../declarations/record-view.ts";
import { DocumentList } from "../records/document-list.tsx";
import { Notes } from "../records/payouts.tsx";
import { Card } from "../ui/card.tsx";
import { type DetailItems, lines } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import { valueView, webColumns } from "./values.tsx";

interface Heading {
  readonly title: string | undefined;
  readonly description: string | undefined;
  readonly actions: ComponentChildren;
}

export function factsOf<Data>(
  outputs: Outputs<Data>,
  data: Data,
  omitted: readonly string[] = [],
): DetailItems {
  return partsIn(outputs, "web", data).flatMap(({ name, label, part, note }) =>
    "text" in part && !omitted.includes(name) ? [[label, valueView(part, note)] as const] : [],
  );
}

function sectionView(section: Section, heading: Heading): ComponentChildren {
  switch (section.kind) {
    case "warnings":
      return <Notice tone={section.tone}>{lines(section.lines)}</Notice>;
    case "notes":
      return (
        <Card {...heading}>
          <Notes notes={section.lines} />
        </Card>
      );
    case "summaries":
      return section.summaries.map((it) => (
        <Card title={it.title} details={it.lines.map(({ label, value }) => [label, value])}>
          <Notes notes={it.notes ?? []} />
        </Card>
      ));
    case "group": {
      const { outputs, data } = section;
      const facts = factsOf(outputs, data);
      const notes = partsIn(outputs, "web", data).flatMap(({ part }) => ("lines" in part ? part.lines : []));
      if (facts.length + notes.length === 0) return undefined;
      return (
        <Card {...heading} details={facts}>
          <Notes notes={notes} />
        </Card>
      );
    }
    case "table": {
      const { columns, rows, empty, documents } = section;
      if (rows.length === 0 && empty === undefined) return undefined;
      return (
        <Card {...heading}>
          {documents ? (
            <DocumentList documents={documents} canRead={(it) => it.canOpen ?? true} />
          ) : (
            <PagedTable
              label={heading.title ?? ""}
              columns={webColumns(columns, rows)}
              rows={rows}
              keyOf={(it) => rows.indexOf(it)}
              empty={empty}
            />
          )}
        </Card>
      );
    }
  }
}

/** One output, such as a table. `actions` are the buttons of its card. */
export function outputView<Data>(
  read: AnyRead<Data>,
  data: Data,
  name: string,
  actions?: ComponentChildren,
): ComponentChildren {
  const output = read.outputs[name]?.definition;
  const part = output?.part(data);
  if (output === undefined || part === undefined) return undefined;
  const note = output.note?.(data);
  if ("text" in part) return valueView(part, note);
  return sectionView(part, { title: output.label || undefined, description: note, actions });
}

/** The output `status` is the badge, and the other values are the facts. `replaced` has the page's own sections, by output. */
export function recordView<Data>(
  read: AnyRead<Data>,
  data: Data,
  replaced: Readonly<Record<string, ComponentChildren>> = {},
): RecordView {
  const sectionsAt = (wanted: Place) => {
    const sections = outputsIn(read.outputs, "web").flatMap(({ name, place = "main", part }) => {
      if (place !== wanted) return [];
      const isSection = !("text" in (part(data) ?? {}));
      const view = name in replaced ? replaced[name] : isSection && outputView(read, data, name);
      return view ? [<Fragment key={name}>{view}</Fragment>] : [];
    });
    return sections.length === 0 ? undefined : sections;
  };
  return {
    ...(read.title && { name: read.title(data) }),
    status: outputView(read, data, "status"),
    description: read.description?.(data),
    facts: factsOf(read.outputs, data, ["status", ...Object.keys(replaced)]),
    top: sectionsAt("top"),
    main: sectionsAt("main"),
    aside: sectionsAt("aside"),
    bottom: sectionsAt("bottom"),
  };
}
