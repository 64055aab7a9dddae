import type { PassportCertificate, Product } from "@touchmark/client/light";
import { quantityText, shortId } from "@touchmark/client/text";
import { Badge, type Tone } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Time } from "../ui/time.tsx";
import { Party } from "./party.tsx";

const STATUSES: Readonly<Record<PassportCertificate["status"], readonly [string, Tone]>> = {
  VALID: ["Valid", "success"],
  EXPIRED: ["Expired", "warning"],
  FLAGGED: ["Issuer lost its accreditation", "warning"],
  REVOKED: ["Revoked", "danger"],
};

export function Certificates({ product: { certificates } }: { readonly product: Product }) {
  return (
    <Card title="Certificates">
      {certificates.map((it) => (
        <Certificate {...it} />
      ))}
    </Card>
  );
}

export function Certificate({ record, standard, issuer, status, covers }: PassportCertificate) {
  const { subject, verdict, values, issuedAt, until } = record;
  const [text, tone] = STATUSES[status];
  return (
    <div class="stack-tight entry">
      <div class="row-between">
        <strong>{standard}</strong>
        <span class="row">
          {verdict === "FAIL" && <Badge tone="danger">Failed</Badge>}
          {(verdict === "PASS" || status !== "VALID") && <Badge tone={tone}>{text}</Badge>}
        </span>
      </div>
      <p class="muted small">
        For{" "}
        {subject.kind === "lot" ? (
          <>
            {covers !== undefined && `${covers}, from `}lot <code>{shortId("lot", subject.id)}</code>
          </>
        ) : (
          `this ${subject.kind === "version" ? "design" : "unit"}`
        )}
        . Issued by <Party party={issuer} /> on <Time value={issuedAt} />
        {until !== undefined && (
          <>
            , until <Time value={until} />
          </>
        )}
        .
      </p>
      {values.length > 0 && (
        <Details items={values.map((it) => [it.code, quantityText(it.value, it.unit)])} />
      )}
    </div>
  );
}
