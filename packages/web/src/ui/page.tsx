import { ArrowLeft, Globe } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { currentChain } from "../network/chains.ts";
import type { Load } from "../network/use-load.ts";
import { PartnerText } from "./partner-text.tsx";
import { Loaded } from "./states.tsx";

export interface PageProps {
  readonly title: string;
  /** Shown next to the title, for example a status badge. */
  readonly badge?: ComponentChildren;
  readonly description?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly back?: { readonly href: string; readonly label: string };
  /** For a page that is one form. */
  readonly narrow?: boolean;
  readonly children?: ComponentChildren;
}

/** The frame of every page. It renders the only h1 and sets the document's title. */
export function Page({ title, badge, description, actions, back, narrow, children }: PageProps) {
  useEffect(() => {
    document.title = [title, currentChain().channel?.name, "Touchmark"].filter(Boolean).join(" · ");
  }, [title]);
  return (
    <div class={narrow ? "page page-narrow" : "page"}>
      <div class="page-header">
        <div class="stack-tight">
          {back && (
            <a class="page-back" href={back.href}>
              <ArrowLeft size={14} />
              {back.label}
            </a>
          )}
          <div class="row">
            <h1>{title}</h1>
            {badge}
          </div>
          {description && (
            <p class="muted">
              {typeof description === "string" ? <PartnerText text={description} /> : description}
            </p>
          )}
        </div>
        {actions && <div class="row">{actions}</div>}
      </div>
      {children}
      <p class="outside-legend muted small">
        <Globe size={12} /> Outside the network
      </p>
    </div>
  );
}

/** Stands in for a record's page while the record is loading, or if it could not be read. */
export function PendingPage({ load, ...page }: PageProps & { readonly load: Load<unknown> }) {
  return (
    <Page {...page}>
      <Loaded load={load}>{() => null}</Loaded>
    </Page>
  );
}
