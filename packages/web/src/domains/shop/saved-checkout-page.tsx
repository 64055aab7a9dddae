/** The page that the email about a transfer links to. The link holds nothing: the buyer's keys open the checkout. */

import { inMillimetres, measureModel } from "@touchmark/client/files";
import { equalBytes } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { findSharedCheckout } from "@touchmark/tasks/internal/shop";
import { ShoppingCart } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useMe } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import { readCheckout, saveCheckout } from "../../account/saved-checkout.ts";
import { readModelInWorker } from "../../models/examine-model.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { fileInputOf } from "../../records/file-input.ts";
import { ButtonLink } from "../../ui/button.tsx";
import { DropZone } from "../../ui/forms/drop-zone.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { signInLink } from "../../ui/sign-in-link.ts";
import { EmptyCard, Loaded, Loading } from "../../ui/states.tsx";
import { setDestination } from "./destination.tsx";
import { digestOf, newCheckoutId, unfinishedAttempt } from "./place-order.ts";

/** Copies the saved checkout into this browser. For the buyer's own part, it returns the goods until it gets their file. */
async function restore(client: TaskClient, file: File | undefined) {
  const local = await readCheckout();
  if (local && (await unfinishedAttempt(client, local))) return "ready";

  const shared = await findSharedCheckout(client);
  if (shared === undefined) return local?.ticket === undefined ? "none" : "ready";
  if (local?.ticket && equalBytes(local.ticket, shared.ticket)) return "ready";

  const { goods } = shared;
  const checkout = { ...shared, id: newCheckoutId(), startedAt: Date.now() };
  setDestination(shared.address.country);
  if (goods.kind === "design") {
    await saveCheckout({ ...checkout, goods }, undefined);
  } else {
    if (file === undefined || !equalBytes(await digestOf(client, file), goods.digest)) return goods;
    const size = inMillimetres(await measureModel(fileInputOf(file), readModelInWorker), goods.unit);
    await saveCheckout({ ...checkout, goods: { ...goods, size } }, file);
  }
  return "ready";
}

export function SavedCheckoutPage() {
  const me = useMe();
  const { route } = useLocation();
  const [file, setFile] = useState<File>();
  const load = useRead(async (client) => me && (await restore(client, file)), [file]);

  const next = me === undefined ? signInLink() : valueOfLoad(load) === "ready" && "/checkout";
  useEffect(() => {
    if (next) route(next, true);
  }, [next]);

  const none = (
    <EmptyCard
      icon={ShoppingCart}
      title="You have no saved order"
      actions={<ButtonLink href="/orders">See your orders</ButtonLink>}
    >
      It was already placed or discarded. Money that you have not spent stays in your balance.
    </EmptyCard>
  );

  const chooseFile = (name: string) => (
    <>
      {file && <Notice tone="warning">This is not the file that you chose for the order.</Notice>}
      <DropZone
        label="Model file"
        title={`Choose ${name} again`}
        hint="Your file has not left the device on which you started. You can also finish the order there."
        onFiles={([first]) => setFile(first)}
      />
    </>
  );

  return (
    <Page narrow title="Finish your order">
      <Loaded load={load}>
        {(restored) => {
          if (restored === "none") return none;
          return typeof restored === "object" ? chooseFile(restored.title) : <Loading />;
        }}
      </Loaded>
    </Page>
  );
}
