/** What the product is, and where it comes from. */

import { IMAGE_BYTES_MAX, imageBlob } from "@touchmark/client/files";
import {
  designTitle,
  formerPartName,
  ORIGIN_TEXT,
  type PassportSource,
  type Product,
  type RelatedUnit,
} from "@touchmark/client/light";
import { formatDate, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { Box } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import { Badge, type Tone } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Details, lines } from "../ui/details.tsx";
import { countOf, humanize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import type { ProductProps } from "./documents.tsx";
import { ConditionBadges } from "./later-life.tsx";
import { Parties, Party } from "./party.tsx";
import type { Site } from "./site.ts";

const STATUSES: Readonly<Record<Product["unit"]["status"], readonly [string, Tone]>> = {
  MADE: ["Newly made", "neutral"],
  LIVE: ["In service", "neutral"],
  INSTALLED: ["Installed as a part", "neutral"],
  RETIRED: ["Retired", "warning"],
  SCRAPPED: ["Scrapped", "danger"],
};

const QUALITIES: Readonly<Record<Product["unit"]["quality"], readonly [string, Tone]>> = {
  NONE: ["Not inspected", "neutral"],
  PASS: ["Passed inspection", "success"],
  FAIL: ["Failed inspection", "danger"],
  CONCESSION: ["Accepted with a defect", "warning"],
};

function verdictOf({ quality, isVerdictStated }: Product["unit"]): readonly [string, Tone] {
  return quality === "PASS" && isVerdictStated
    ? ["Passed, as the inspector states", "neutral"]
    : QUALITIES[quality];
}

/** Without tolerances, a pass means only that the inspector reported no defect. */
function qualityOf({ unit, design }: Product): readonly [string, Tone] {
  const isUnmeasured =
    unit.quality === "PASS" && !unit.isVerdictStated && design.record.characteristics.length === 0;
  return isUnmeasured ? ["Inspected without measurements", "neutral"] : verdictOf(unit);
}

const SEAL_TONES: Readonly<Record<string, Tone>> = {
  // Green is kept for a passed chip check.
  ACTIVE: "neutral",
  SUSPECT: "danger",
  TAMPERED: "danger",
};
const CHIPS = {
  counter: "Its chip detects copies and opening.",
  challenge: "Its chip cannot detect copies or opening.",
  attested: "Independent verifiers confirm its chip's answers.",
} as const;

function Picture({ product, source }: { readonly product: Product; readonly source: PassportSource }) {
  const { image } = product.design;
  const [picture, setPicture] = useState<
    { readonly url: string } | { readonly problem: string } | undefined
  >();
  useEffect(() => {
    if (image === undefined) return setPicture({ problem: "No picture" });
    const url = source
      .file(image, IMAGE_BYTES_MAX)
      .then(async (bytes) => bytes && URL.createObjectURL(await imageBlob("the picture", bytes)));
    url.then(
      (it) => setPicture(it === undefined ? { problem: "The picture is not available" } : { url: it }),
      () => setPicture({ problem: "The picture could not be verified" }),
    );
    return () => void url.then((it) => it && URL.revokeObjectURL(it)).catch(() => undefined);
  }, [image, source]);
  return (
    <div class="product-picture" aria-busy={picture === undefined}>
      {picture !== undefined && "url" in picture ? (
        <img src={picture.url} alt={`The designer's illustration of ${designTitle(product.design)}`} />
      ) : (
        <>
          <Box size={40} strokeWidth={1.25} />
          <span class="small">{picture?.problem}</span>
        </>
      )}
    </div>
  );
}

export function ProductCard({ site: { Model }, passport: { source, authenticity }, product }: ProductProps) {
  const { unit, design, maker } = product;
  const isBatch = product.batchItem !== undefined && "batch" in product.batchItem.subject;
  const isPart = design.record.status === "UNLISTED" || design.record.part !== undefined;
  const isBlocked = authenticity.reasons.some((it) => it.code === "LOT_BLOCKED");
  const isCompromised = authenticity.result === "suspected clone" || authenticity.result === "tampered";

  return (
    <section class="card product">
      <Picture product={product} source={source} />
      <div class="stack">
        <div class="stack-tight">
          <h2 class="product-title">{designTitle(design)}</h2>
          <div class="row">
            {isCompromised && <Badge tone="danger">Your item may not match this record</Badge>}
            {product.isUnderContract && <Badge tone="warning">Rented out, not for sale</Badge>}
            {isBlocked && <Badge tone="danger">Blocked material</Badge>}
            {product.batch?.verdict === "FAIL" && unit.quality !== "FAIL" && (
              <Badge tone="danger">Batch failed inspection</Badge>
            )}
            {[STATUSES[unit.status], qualityOf(product)].map(([text, tone]) => (
              <Badge tone={tone === "success" ? "neutral" : tone}>{text}</Badge>
            ))}
            <ConditionBadges product={product} />
          </div>
          {design.metadata === undefined && !isPart && (
            <p class="muted small">The design's title is not available.</p>
          )}
        </div>
        <Details
          items={[
            ["Made by", <Party party={maker} />],
            ["Designed by", !isPart && <Parties parties={design.designers} />],
            ["Serial number", !isBatch && unit.serial],
            ["Batch", product.batch?.number],
          ]}
        />
        {Model && <Model product={product} source={source} />}
      </div>
    </section>
  );
}

export function Origin({ product }: { readonly product: Product }) {
  const { id, unit, gtin, madeAt, design, lineage, machine, isRestricted, batch, batchItem } = product;
  const { metadata, record } = design;
  const isDesign = record.status !== "UNLISTED" && record.part === undefined;
  return (
    <Card title={record.part ? "Production" : "Design and production"}>
      {metadata?.description && <p class="prose small">{metadata.description}</p>}
      <Details
        items={[
          [
            "Made on",
            isRestricted || batch ? formatDate(unit.madeOn) : <Time value={madeAt ?? unit.madeOn} />,
          ],
          ["Name at production", formerPartName(record, unit)],
          ["Best before", unit.bestBefore === undefined ? undefined : <Time value={unit.bestBefore} />],
          ["Evidence", batch && ORIGIN_TEXT[batch.origin]],
          ["Deviation", (batch ?? unit).hasDeviation ? "The material differs from the bill" : undefined],
          ["GTIN", gtin?.gtin],
          ["GS1 serial number", gtin?.serial === unit.serial ? undefined : gtin?.serial],
          [
            "Design",
            isDesign && (
              <>
                Version {record.seq} <Dispute record={record} />
              </>
            ),
          ],
          ["Licence", isDesign && record.termsCode],
          [
            "Machine",
            machine === undefined ? (
              !isRestricted &&
              !batch &&
              "Not recorded. The maker declared this item as made, without machine records."
            ) : (
              <>
                {machine.model} <span class="muted">({machine.serial})</span>
              </>
            ),
          ],
          [
            "Remix of",
            lineage.length > 0 && (
              <ol class="stack-tight">
                {lineage.map((it) => (
                  <li>
                    <strong>{designTitle(it)}</strong> by <Parties parties={it.designers} />{" "}
                    <Dispute record={it.record} />
                  </li>
                ))}
              </ol>
            ),
          ],
        ]}
      />
      <details class="small">
        <summary>Details</summary>
        <Details
          items={[
            ["Unit id", !batchItem && <Copyable text={idToText("unit", id)} shown={shortId("unit", id)} />],
            [record.part ? "Part id" : "Design id", <code>{shortId("vers", design.id)}</code>],
            ["Seal id", lines(product.seals.map((it) => <code>{shortId("seal", it.id)}</code>))],
          ]}
        />
      </details>
    </Card>
  );
}

function Dispute({ record }: Pick<Product["design"], "record">) {
  if (record.wrongful) return <Badge tone="danger">Published without the author's consent</Badge>;
  return record.status === "CONTESTED" ? <Badge tone="warning">Authorship contested</Badge> : null;
}

export function Seals({ product: { seals } }: { readonly product: Product }) {
  return (
    <Card title="Seals">
      {seals.length === 0 && <p class="muted small">This unit has no seal.</p>}
      {seals.map(({ record: { slot, status, profile }, issuer }) => (
        <div class="stack-tight entry">
          <div class="row-between">
            <strong>{humanize(slot ?? "")} seal</strong>
            <Badge tone={SEAL_TONES[status] ?? "warning"}>
              {status === "BOUND" ? "Not activated" : humanize(status)}
            </Badge>
          </div>
          <p class="muted small">
            Issued by <Party party={issuer} />. {CHIPS[profile]}
          </p>
        </div>
      ))}
    </Card>
  );
}

interface PartsProps {
  readonly site: Site;
  readonly product: Product;
  /** A proof file holds only one passport. */
  readonly canLink: boolean;
}

export function Parts({ site, product: { parts, hiddenParts, assembly, matchesBill }, canLink }: PartsProps) {
  if (parts.length + hiddenParts === 0 && assembly === undefined && matchesBill === undefined) return null;
  const row = ({ id, record, title = record.serial }: RelatedUnit, relation: string) => (
    <div class="stack-tight entry">
      <div class="row-between">
        <strong>{canLink ? <a href={site.hrefOf(id)}>{title}</a> : title}</strong>
        <Badge tone={verdictOf(record)[1]}>{verdictOf(record)[0]}</Badge>
      </div>
      <p class="muted small">
        {relation}. Serial number {record.serial}
      </p>
    </div>
  );
  return (
    <Card title={parts.length + hiddenParts === 0 ? "Assembly" : "Installed parts"}>
      {matchesBill !== undefined && (
        <div>
          <Badge tone={matchesBill ? "success" : "warning"}>
            The parts {matchesBill ? "match" : "do not match"} the bill of materials
          </Badge>
        </div>
      )}
      {parts.map((it) => row(it, `In the slot "${it.slot}"`))}
      {hiddenParts > 0 && (
        <p class="muted small">Not identified in this passport: {countOf(hiddenParts, "part")}.</p>
      )}
      {assembly && row(assembly, "This unit is installed in this assembly")}
    </Card>
  );
}
