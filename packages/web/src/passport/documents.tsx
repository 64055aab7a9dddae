/** The label, the printed certificate and the proof file. */
import { labelOf, labelSvg, type Product, subjectToText } from "@touchmark/client/light";
import { Download, FileCheck, Printer } from "lucide-preact";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { download } from "../ui/download.ts";
import { useSubmit } from "../ui/forms/use-submit.ts";
import { ErrorNotice } from "../ui/states.tsx";
import { Time } from "../ui/time.tsx";
import type { Site } from "./site.ts";
import type { OpenedPassport } from "./use-passport.ts";

export interface ProductProps {
  readonly site: Site;
  readonly passport: OpenedPassport;
  readonly product: Product;
}

function labelFor({ site, product }: ProductProps): string | undefined {
  // The labels of batches and pieces are printed in bulk, from their lot.
  if (product.batchItem !== undefined) return undefined;
  const url = site.publicUrlOf(product);
  return url && labelSvg(labelOf(product, url));
}

/** As an image, the label's markup never becomes part of the page. */
function Label({ svg }: { readonly svg: string }) {
  const src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  return <img class="unit-label" src={src} alt="Label with the QR code of this passport" />;
}

/** The print styles show only the label while the root element has this attribute. */
function printLabel(): void {
  const root = document.documentElement;
  root.toggleAttribute("data-print-label", true);
  addEventListener("afterprint", () => root.toggleAttribute("data-print-label", false), { once: true });
  print();
}

function printCertificate(): void {
  document.documentElement.toggleAttribute("data-print-label", false);
  print();
}

export function Documents(props: ProductProps) {
  const { site, passport, product } = props;
  const { api, subject } = passport;

  const svg = labelFor(props);
  const name = product.unit.serial.replace(/[^\w-]/g, "_");
  const saveProof = useSubmit(async () => {
    if (api === undefined) return;

    const { exportPassport } = await import("./proof-files.ts");
    const proof = await exportPassport(api, site.trusted, subject);
    download(`${name}.proof.json`, JSON.stringify(proof));
  });

  return (
    <div class="screen-only">
      <Card title="Label and proof">
        {svg && <Label svg={svg} />}
        <div class="document-actions">
          {svg && (
            <Button icon={Printer} onClick={printLabel}>
              Print label
            </Button>
          )}
          {svg && (
            <Button icon={Download} onClick={() => download(`${name}.svg`, svg)}>
              Download label
            </Button>
          )}
          <Button icon={Printer} onClick={printCertificate}>
            Print certificate
          </Button>
          {api && (
            <Button icon={FileCheck} disabled={saveProof.isBusy} onClick={saveProof.submit}>
              Download proof
            </Button>
          )}
        </div>
        {saveProof.error !== undefined && <ErrorNotice error={saveProof.error} />}
        {api && (
          <p class="muted small">With the proof file, a static passport can verify these records offline.</p>
        )}
      </Card>
    </div>
  );
}

/** The top of the printed page. */
export function CertificateHeading(props: ProductProps) {
  const { time } = props.passport.authenticity;
  const svg = labelFor(props);
  return (
    <div class="certificate-heading print-only">
      <div class="stack-tight">
        <p class="product-title">Product certificate</p>
        <code>{subjectToText(props.product.batchItem?.subject ?? { unit: props.product.id })}</code>
        <p class="small">
          The ledger's records on {time !== undefined && <Time value={time} />}. Paper can be forged, and
          records can change. Open the passport to verify them.
        </p>
      </div>
      {svg && <Label svg={svg} />}
    </div>
  );
}
