/** Renders the values that a read or a list declares. */
import { type Columns, columnsIn, type Value } from "@touchmark/tasks/internal/reads";
import type { ComponentChildren } from "preact";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { parseId, recordHref } from "../records/ids.ts";
import { DesignLink, DesignTitle, ParticipantLink, ParticipantName, UnitSerial } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { RecordTitle } from "../records/record-link.tsx";
import { SuggestedLink } from "../tasks/suggestions.tsx";
import { StateBadge } from "../ui/badge.tsx";
import { lines } from "../ui/details.tsx";
import { PartnerText } from "../ui/partner-text.tsx";
import { type Column, TwoLines } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

function referenceName(id: string, name: string | undefined): ComponentChildren {
  if (name !== undefined) return <bdi>{name}</bdi>;
  if (id.startsWith("unit1")) return <UnitSerial id={parseId("unit", id)} />;
  return id.startsWith("vers1") ? <DesignTitle version={parseId("vers", id)} /> : <RecordTitle id={id} />;
}

interface ReadStateProps {
  readonly read: NonNullable<Extract<Value, { kind: "status" }>["read"]>;
  /** The label that follows from the record alone. */
  readonly known: string;
}

function ReadState({ read, known }: ReadStateProps) {
  return <StateBadge state={valueOfLoad(useRead(read, [known]))} />;
}

function content(value: Value, hasLinks: boolean): ComponentChildren {
  switch (value.kind) {
    case "text":
      return <PartnerText text={value.shown} />;
    case "status":
      return value.read ? (
        <ReadState read={value.read} known={value.badge[0]} />
      ) : (
        <StateBadge state={value} />
      );
    case "money":
      return <Money amount={value.amount} currency={value.currency} />;
    case "time":
      return <Time value={value.time} relative={value.isRelative} />;
    case "participant":
      return hasLinks ? <ParticipantLink id={value.id} /> : <ParticipantName id={value.id} />;
    case "reference": {
      const { id, name } = value;
      if (!hasLinks) return referenceName(id, name);
      if (name === undefined && id.startsWith("vers1")) return <DesignLink version={parseId("vers", id)} />;
      return <a href={recordHref(id)}>{referenceName(id, name)}</a>;
    }
    case "step":
      return (
        <TwoLines
          first={<SuggestedLink suggestion={value.suggestion} />}
          second={value.by && <ParticipantName id={value.by} />}
        />
      );
    case "list":
      return lines(value.items.map((it) => content(it, hasLinks)));
  }
}

/** `href` replaces the value's own link. */
export function valueView(value: Value, note: string | undefined, href?: string): ComponentChildren {
  const shown = href === undefined ? content(value, true) : <a href={href}>{content(value, false)}</a>;
  return note ? <TwoLines first={shown} second={<PartnerText text={note} />} /> : shown;
}

/** With `rows`, it omits the optional columns that are empty. `hrefOf` links the first column. */
export function webColumns<Row>(
  columns: Columns<Row>,
  rows?: readonly Row[],
  hrefOf?: (row: Row) => string,
): readonly Column<Row>[] {
  return columnsIn(columns, "web", rows).map((it, at) => ({
    header: it.label,
    number: it.isNumber === true,
    wideOnly: it.isWide === true,
    cell(row) {
      const value = it.part(row);
      return value && valueView(value, it.note?.(row), at === 0 ? hrefOf?.(row) : undefined);
    },
  }));
}
