/** The frame and the parts that the pages for claims, core deposits and licences share. */

import { shortId } from "@touchmark/client/text";
import { type Digest, type Id, idToText } from "@touchmark/core";
import { publicUnits } from "@touchmark/state";
import { tasksIn } from "@touchmark/tasks";
import * as service from "@touchmark/tasks/service";
import type { ComponentChildren } from "preact";
import { useLocation } from "preact-iso";
import { type Me, useClient } from "../account/account.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";
import { Page } from "../ui/page.tsx";
import { Tabs } from "../ui/tabs.tsx";

const TABS = [
  { href: "/warranties", label: "Warranty claims" },
  { href: "/warranties/cores", label: "Core deposits" },
  { href: "/warranties/licences", label: "Remanufacturing licences" },
];

export function LaterLifePage({ children }: { readonly children: (me: Me) => ComponentChildren }) {
  const { path } = useLocation();
  return (
    <Page
      title="Warranties and returns"
      description="Claims, returned parts, and the right to remanufacture them."
    >
      <Tabs
        label="Warranties and returns"
        tabs={TABS.map((it) => ({ ...it, isCurrent: it.href === path }))}
      />
      <SignedIn to="see your claims and deposits">{children}</SignedIn>
    </Page>
  );
}

/** Open records come first, by deadline. */
export function openFirst<Row extends { readonly record: { readonly until: bigint | undefined } }>(
  rows: readonly Row[],
): readonly Row[] {
  const deadlineOf = (it: Row) => Number(it.record.until ?? Number.MAX_VALUE);
  return rows.toSorted((a, b) => deadlineOf(a) - deadlineOf(b));
}

export function UnitLink({ id }: { readonly id: Id<"unit"> }) {
  const text = idToText("unit", id);
  const unit = valueOfLoad(useCached(`public unit ${text}`, (client) => client.get(publicUnits, id)));
  return (
    <a href={`/p/${text}`}>
      <bdi>{unit?.serial ?? shortId("unit", id)}</bdi>
    </a>
  );
}

export function DocumentLink({ by, digest }: { readonly by: Id<"acct">; readonly digest: Digest }) {
  const client = useClient();
  const load = useLoad(() => service.caseDocument(client, by, digest), [client], { live: true });
  const file = valueOfLoad(load);
  if (file !== undefined) return <a href={`/files/${idToText("file", file)}`}>Open the document</a>;
  return <span class="muted">{load.status === "loading" ? "Loading" : "None that you can read"}</span>;
}

export const SERVICE_TASKS = tasksIn(service);
